package dev.natsbroker.spring.core;

/**
 * Setup work that must run on a connection before the application uses it; see {@link NatsConnectionFactory#prepare()}.
 *
 * @since 0.2.0
 */
@FunctionalInterface
public interface Preparation {
    /**
     * Runs the work on the current thread, which gets the connection without waiting. Other callers stop waiting once the work completes or
     * fails.
     */
    void run(Runnable work);
}
