package dev.natsbroker.broker.conformance;

import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.runtime.Await;
import java.util.concurrent.CompletableFuture;

/** Keeps an event loop in one task until it is closed. */
public final class HeldLoop implements AutoCloseable {
    private final CompletableFuture<Boolean> begun = new CompletableFuture<>();
    private final CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();

    public HeldLoop(LoopContext loop) {
        loop.execute(() -> {
            begun.complete(true);
            mayEnd.join();
        });
        Await.until("event loop " + loop.index() + " is held", begun::isDone);
    }

    @Override
    public void close() {
        mayEnd.complete(true);
    }
}
