package dev.natsbroker.spring.listener;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the lifecycle operations that handlers request on their own container and cannot wait for, in order and on other threads. Thread-safe. */
final class OwnRequests {
    private static final Logger log = LoggerFactory.getLogger(OwnRequests.class);

    private final String id;
    private final Executor threads;
    private volatile CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    OwnRequests(String id, Executor threads) {
        this.threads = threads;
        this.id = id;
    }

    boolean isIdle() {
        return last.isDone();
    }

    void add(Runnable action) {
        last = last.thenRunAsync(() -> run(action), threads);
    }

    private void run(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException e) {
            log.error("Listener '{}' failed to perform a lifecycle operation that its handler requested", id, e);
        }
    }
}
