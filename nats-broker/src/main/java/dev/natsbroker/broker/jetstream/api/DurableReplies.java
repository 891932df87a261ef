package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.stream.Stream;
import java.util.concurrent.CompletableFuture;

/** Delays responses until changes are durable. */
final class DurableReplies {
    private DurableReplies() {}

    /** Completes with {@code value} once all changes of the stream so far are durable. Called on its lane. */
    static <T> CompletableFuture<T> after(Stream stream, T value) {
        return stream.operations().whenDurable(value);
    }
}
