package dev.natsbroker.spring.listener.jetstream;

/**
 * What a listener does when it cannot start consuming, because the server is unavailable, the stream is missing, or the consumer does not match.
 *
 * @since 0.1.0
 */
public enum StartupFailurePolicy {
    /** The exception is propagated, which fails application startup. */
    STOP,

    /** The listener is logged as failed and stays stopped. */
    CONTINUE,

    /** The listener retries in the background until it succeeds. */
    RETRY
}
