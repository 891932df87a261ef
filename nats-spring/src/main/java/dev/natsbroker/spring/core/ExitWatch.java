package dev.natsbroker.spring.core;

/**
 * Ends a wait when the JVM is asked to exit. Spring closes a context only after its start, so a start that waits for a server would
 * hold up a SIGTERM for all of its timeout.
 */
final class ExitWatch {
    private ExitWatch() {}

    /** Runs {@code wait}, and calls {@code cancel} if the JVM begins to exit before that returns. */
    static void during(Runnable wait, Runnable cancel) {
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
            // The hooks have started, and nothing is left to remove.
        }
    }
}
