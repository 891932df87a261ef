package dev.natsbroker.test;

/**
 * Where a test broker's JetStream stores its streams.
 *
 * @since 0.1.0
 */
public enum JetStreamStore {
    /** JetStream is disabled. */
    NONE,
    /** In the memory of this JVM, even for streams with file storage, so there is no disk I/O. */
    MEMORY,
    /** In a dedicated temporary directory, which is removed with the broker, so its messages are not synced. */
    FOLDER
}
