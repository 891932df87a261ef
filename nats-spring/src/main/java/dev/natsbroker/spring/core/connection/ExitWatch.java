package dev.natsbroker.spring.core.connection;

/**
 * Cancels a wait when the JVM shuts down. Spring closes a context only after it has started, so a startup that waits for a server would delay
 * a SIGTERM for its entire timeout.
 */
public final class ExitWatch {
    private ExitWatch() {}

    /** Runs {@code wait}, and calls {@code cancel} if the JVM begins to exit before that returns. */
    public static void during(Runnable wait, Runnable cancel) {
        Thread hook = new Thread(cancel, "nats-exit-watch");
        try {
            Runtime.getRuntime().addShutdownHook(hook);
        } catch (IllegalStateException alreadyExiting) {
            cancel.run();
        }
        try {
            wait.run();
        } finally {
            remove(hook);
        }
    }

    private static void remove(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException alreadyExiting) {
            // Shutdown is already in progress, so there is no hook to remove.
        }
    }
}
