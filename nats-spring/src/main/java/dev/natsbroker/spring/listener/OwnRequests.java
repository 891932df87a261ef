package dev.natsbroker.spring.listener;

import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the lifecycle operations that handlers request on their own container and cannot wait for, in order and on other threads. Thread-safe. */
final class OwnRequests {
    private static final Logger log = LoggerFactory.getLogger(OwnRequests.class);

    private final String id;
    private volatile CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    OwnRequests(String id) {
        this.id = id;
    }

    boolean isIdle() {
        return last.isDone();
    }

    void add(Runnable action) {
        last = last.thenRunAsync(() -> run(action), this::onThread);
    }

    private void onThread(Runnable task) {
        new Thread(task, "nats-own-" + id).start();
    }

    private void run(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException e) {
            log.error("Listener '{}' failed to perform a lifecycle operation that its handler requested", id, e);
        }
    }
}
