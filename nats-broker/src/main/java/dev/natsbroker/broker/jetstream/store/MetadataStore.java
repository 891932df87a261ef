package dev.natsbroker.broker.jetstream.store;

/** What a {@link StreamStore} keeps beside its messages: the ids of the duplicate window, and the note. Called on the stream's lane. */
public interface MetadataStore {
    /**
     * The ids of messages. The stream adds those of the messages that it stores, and forgets them when their time is over; the store keeps
     * them as long, whatever becomes of the messages.
     */
    DedupeTable ids();

    /** Whether {@link #ids} holds all that there are; else those of stored messages may be missing. */
    default boolean hasAllIds() {
        return false;
    }

    /** Logs the id of a message that was skipped, which a crash would otherwise lose. */
    default void logId(byte[] id, int offset, int length, long sequence, long dateNanos) {}

    /** Keeps a few bytes for the stream, in the place of those before: durable when what is stored next is. */
    default void note(byte[] bytes) {}

    /** What {@link #note} has kept, empty if it was never called. */
    default byte[] note() {
        return new byte[0];
    }
}
