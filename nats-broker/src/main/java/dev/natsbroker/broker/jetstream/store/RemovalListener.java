package dev.natsbroker.broker.jetstream.store;

/** Is notified of messages that are removed from a store, for any reason. Called on the lane, within the removing call. */
public interface RemovalListener {

    /** A no-op listener, for a store that no stream uses. */
    RemovalListener NOBODY = new RemovalListener() {
        @Override
        public void removed(long sequence, byte[] subject, int subjectOffset, int subjectLength, long bytes) {}

        @Override
        public void purged(byte[] filter, long fromSequence, long toSequence) {}
    };
    /**
     * Called when one message was removed. The subject's bytes are valid during the call only.
     *
     * @param sequence its stream sequence
     * @param bytes its accounted size
     */
    void removed(long sequence, byte[] subject, int subjectOffset, int subjectLength, long bytes);

    /**
     * Called after a purge has removed everything that {@code filter} matched between the two sequences (inclusive), except messages that were
     * already removed.
     *
     * @param filter the subjects that were purged; {@code ">"} for all
     */
    void purged(byte[] filter, long fromSequence, long toSequence);
}
