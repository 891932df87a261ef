package dev.natsbroker.broker.jetstream.engine;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Changes of an account's streams that are decided but not durable yet. Owned by the control lane. */
final class PendingChanges {
    private final Set<CompletableFuture<?>> pending = new HashSet<>();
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
}
