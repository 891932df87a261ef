package dev.natsbroker.spring.client;

/** Ends the start if a library lacks something that the starter uses, but that the library does not promise. */
public final class Internals {
    private Internals() {}

    /** Tries what the starter assumes, and throws if that does not hold. */
    public interface Check {
        void run() throws Exception;
    }

    /**
     * Runs the check. Call this from the constructor of the bean that needs the library, so that an absent library is not loaded.
     *
     * @param library its Maven group and artifact
     * @throws IllegalStateException if the check fails in any way
     */
    public static void require(String library, Check check) {
        try {
            check.run();
        } catch (Exception | LinkageError e) {
            // Not as the cause, for which Spring Boot would print its own analysis instead.
            IllegalStateException failure = new IllegalStateException(
                    "The NATS starter relies on internals of " + library
                            + ", which differ in this application's version: " + e
                            + ". Use the version that this release of the starter was built with, or upgrade the starter");
            failure.addSuppressed(e);
            throw failure;
        }
    }
}
