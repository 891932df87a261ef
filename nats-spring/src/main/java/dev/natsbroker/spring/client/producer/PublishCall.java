package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.client.StreamMessage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One call of a {@link Producer}.
 *
 * @param calledAt on the scheduler's clock
 * @param continuations runs {@code then}; null if that never blocks, and may run on any thread
 * @param future the future that {@code then} completes, if a thread that waits for it may run {@code then} instead
 */
record PublishCall(
        StreamMessage message,
        long calledAt,
        @Nullable Executor continuations,
        @Nullable AwaitedFuture<?> future,
        Consumer<PublishOutcome> then) {
    PublishCall(StreamMessage message, long calledAt, @Nullable Executor continuations, Consumer<PublishOutcome> then) {
        this(message, calledAt, continuations, null, then);
    }

    long deadline() {
        return calledAt + message.timeouts().total().toNanos();
    }
}
