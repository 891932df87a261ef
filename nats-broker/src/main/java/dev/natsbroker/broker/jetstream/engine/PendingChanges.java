package dev.natsbroker.broker.jetstream.engine;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Changes of an account's streams that are decided but not durable yet. Owned by the control lane. */
final class PendingChanges {
    private final Set<CompletableFuture<?>> pending = new HashSet<>();
    private final Map<String, CompletableFuture<Void>> deletions = new TreeMap<>();
    private final Executor control;

    /** @param control runs tasks on the control lane; inline if the caller is on it */
    PendingChanges(Executor control) {
        this.control = control;
    }

    /** Tracks a change until it is durable or has failed. */
    <T> CompletableFuture<T> add(CompletableFuture<T> change) {
        if (!change.isDone()) {
            pending.add(change);
            change.whenCompleteAsync((done, failure) -> pending.remove(change), control);
        }
        return change;
    }

    /** Completes on the control lane when the currently pending changes are durable or have failed; immediately if there are none. */
    CompletableFuture<Boolean> settled() {
        if (pending.isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        return CompletableFuture.allOf(pending.toArray(CompletableFuture[]::new))
                .handleAsync((done, failure) -> failure == null, control);
    }

    /** Tracks the deletion of a stream; the returned future completes after it, when the name is free. */
    CompletableFuture<Void> addDeletion(String name, CompletableFuture<Void> deletion) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        deletions.put(name, done);
        deletion.whenCompleteAsync(
                (nothing, failure) -> {
                    deletions.remove(name, done);
                    if (failure == null) {
                        done.complete(null);
                    } else {
                        done.completeExceptionally(failure);
                    }
                },
                control);
        return add(done);
    }

    /** Completes when no stream of this name is being deleted any more, successfully or not: a new stream waits for that. */
    CompletableFuture<Void> deletionOf(String name) {
        return deletions.getOrDefault(name, CompletableFuture.completedFuture(null));
    }
}
