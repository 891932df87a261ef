package dev.natsbroker.broker.jetstream.store;

/** The data that a {@link StreamStore} holds beside its messages: the ids of the duplicate window, the producers, and the note. Called on the stream's lane. */
public interface MetadataStore {
    /**
     * The message ids of the duplicate window. The stream adds the id of each stored message and evicts it when it expires; the store persists
     * it until then, even if the message is removed.
     */
    MessageIdTable ids();

    /** The producers, which are exactly as durable as the messages. */
    ProducerTable producers();

    /** Whether {@link #ids} is complete; otherwise it may lack ids of stored messages. */
    default boolean hasAllIds() {
        return false;
    }

    /** Records that the stream has added the ids of all stored messages. */
    default void markAllIdsRead() {}

    /** Logs the id of a message that was skipped, which a crash would otherwise lose. */
    default void logId(byte[] id, int offset, int length, long sequence, long dateNanos) {}

    /** Replaces the stream's note, a few bytes that become durable with the next stored message. */
    default void note(byte[] bytes) {}

    /** The last note that was set; empty if none. */
    default byte[] note() {
        return new byte[0];
    }
}
