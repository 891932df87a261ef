package dev.natsbroker.spring.client;

import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One call of a {@link Producer}.
 *
 * @param calledAt on the scheduler's clock
 * @param continuations runs {@code then}; null if that never blocks, and may run on any thread
 */
record PublishCall(
        StreamMessage message, long calledAt, @Nullable Executor continuations, Consumer<PublishOutcome> then) {
    long deadline() {
        return calledAt + message.timeouts().total().toNanos();
    }
}
