package dev.natsbroker.broker.jetstream.engine;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Streams of an account whose deletion is not finished: a new stream of the same name waits for it. Owned by the control lane. */
final class StreamDeletions {
    private final Map<String, CompletableFuture<Void>> running = new TreeMap<>();
    private final Executor control;

    /** @param control runs tasks on the control lane; inline if the caller is on it */
    StreamDeletions(Executor control) {
        this.control = control;
    }

    /** Records that {@code deletion} of a stream has begun; the returned future completes after it, when the name is free. */
    CompletableFuture<Void> add(String name, CompletableFuture<Void> deletion) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        running.put(name, done);
        deletion.whenCompleteAsync(
                (nothing, failure) -> {
                    running.remove(name, done);
                    if (failure == null) {
                        done.complete(null);
                    } else {
                        done.completeExceptionally(failure);
                    }
                },
                control);
        return done;
    }

    /** Completes when no stream of this name is being deleted any more, successfully or not. */
    CompletableFuture<Void> ended(String name) {
        return running.getOrDefault(name, CompletableFuture.completedFuture(null));
    }
}
