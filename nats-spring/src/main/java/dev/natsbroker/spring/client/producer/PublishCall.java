package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.client.AgentTrace;
import dev.natsbroker.spring.client.StreamMessage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One call of a {@link Producer}.
 *
 * @param calledAt on the scheduler's clock
 * @param continuations runs {@code then}; null if that never blocks, and may run on any thread
 * @param policy null if the message neither pauses its key nor has a publisher whose keys may be paused
 * @param trace the caller's, since the thread of another call may send the message or report its outcome
 */
record PublishCall(
        StreamMessage message,
        long calledAt,
        @Nullable Executor continuations,
        @Nullable KeyPolicy policy,
        Consumer<PublishOutcome> then,
        AgentTrace trace) {
    PublishCall(
            StreamMessage message,
            long calledAt,
            @Nullable Executor continuations,
            @Nullable KeyPolicy policy,
            Consumer<PublishOutcome> then) {
        this(message, calledAt, continuations, policy, then, AgentTrace.current());
    }

    PublishCall(StreamMessage message, long calledAt, @Nullable Executor continuations, Consumer<PublishOutcome> then) {
        this(message, calledAt, continuations, null, then);
    }

    long deadline() {
        return calledAt + message.timeouts().total().toNanos();
    }
}
