package dev.natsbroker.spring.listener;

import dev.natsbroker.spring.listener.method.SubjectPattern;
import dev.natsbroker.spring.support.SendInterceptors;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;

/**
 * The effective settings of a core listener, with all defaults applied.
 *
 * @param subjects the subjects to subscribe to
 * @param queue the queue group, null for none
 * @param sendTo the subjects for return values if a message has no reply subject
 * @param sendInterceptors the interceptors of results and replies
 * @param concurrency maximum number of messages processed concurrently, at least 1
 * @param executor runs the handler; null for the receiving thread, or the listener's own threads if the concurrency is above 1
 * @param timeout the processing timeout per message, null for no limit
 * @param errorHandler handles failures; null to log them and send error replies
 * @param autoStartup whether to start with the application context
 * @param shutdownTimeout maximum time to wait for running handlers when the listener stops
 * @param pendingMessagesMax maximum number of pending messages in memory, 0 for no limit
 * @param pendingBytesMax maximum number of pending bytes in memory, 0 for no limit
 * @param includeExceptionMessage whether error replies reveal the message of an unexpected exception
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public record CoreListenerOptions(
        List<SubjectPattern> subjects,
        @Nullable String queue,
        List<SubjectPattern> sendTo,
        SendInterceptors sendInterceptors,
        int concurrency,
        @Nullable Executor executor,
        @Nullable Duration timeout,
        @Nullable NatsListenerErrorHandler errorHandler,
        boolean autoStartup,
        Duration shutdownTimeout,
        long pendingMessagesMax,
        long pendingBytesMax,
        boolean includeExceptionMessage) {

    /** Validates the options. */
    public CoreListenerOptions {
        Assert.isTrue(concurrency > 0, () -> "concurrency is " + concurrency + ", allowed is 1 or more");
        Assert.isTrue(
                timeout == null || (!timeout.isNegative() && !timeout.isZero()),
                () -> "timeout is " + timeout + ", allowed is more than 0");
        sendTo.forEach(target -> target.requireFilledBy(subjects));
    }
}
