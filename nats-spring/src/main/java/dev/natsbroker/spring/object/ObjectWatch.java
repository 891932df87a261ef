package dev.natsbroker.spring.object;

/**
 * A watch of an object store that runs until it is closed.
 *
 * @since 0.1.0
 */
public interface ObjectWatch extends AutoCloseable {
    /** Stops the watch without waiting for a running callback. */
    @Override
    void close();
}
