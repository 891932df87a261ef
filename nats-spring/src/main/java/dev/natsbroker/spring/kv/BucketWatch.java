package dev.natsbroker.spring.kv;

/** A watch that runs until it is closed. It survives lost connections: missed changes are delivered after the reconnect. */
public interface BucketWatch extends AutoCloseable {
    /** Stops the watch without waiting for a running callback. */
    @Override
    void close();
}
