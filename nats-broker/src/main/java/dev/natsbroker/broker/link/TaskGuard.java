package dev.natsbroker.broker.link;

import dev.natsbroker.broker.lane.GuardedTask;
import java.util.function.Consumer;

/** Reports the failures of an event loop's tasks. Netty only logs them, or keeps them in a future that nobody reads. Thread-safe. */
final class TaskGuard {
    private volatile Consumer<Throwable> onFailure = failure -> {};

    void reportTo(Consumer<Throwable> listener) {
        onFailure = listener;
    }

    GuardedTask around(Runnable task) {
        if (task instanceof GuardedTask guarded) {
            return guarded;
        }
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                onFailure.accept(e);
                throw e;
            }
        };
    }
}
