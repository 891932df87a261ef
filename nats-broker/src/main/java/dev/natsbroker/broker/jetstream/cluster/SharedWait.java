package dev.natsbroker.broker.jetstream.cluster;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The streams of a group change their leader together, and share a wait that starts after they have asked for it. Owned by its executor. */
final class SharedWait {
    private final Executor owner;
    private final Supplier<CompletableFuture<Void>> waiting;
    private CompletableFuture<Void> current = CompletableFuture.completedFuture(null);
    private @Nullable CompletableFuture<Void> next;

    /** @param waiting begins a wait, which never fails */
    SharedWait(Executor owner, Supplier<CompletableFuture<Void>> waiting) {
        this.owner = owner;
        this.waiting = waiting;
    }

    CompletableFuture<Void> next() {
        if (next == null) {
            next = current.thenComposeAsync(
                    previous -> {
                        next = null;
                        current = waiting.get();
                        return current;
                    },
                    owner);
        }
        return next;
    }
}
