package dev.natsbroker.spring.object;

/** A watch of an object store that runs until it is closed. */
public interface ObjectWatch extends AutoCloseable {
    /** Stops the watch without waiting for a running callback. */
    @Override
    void close();
}
