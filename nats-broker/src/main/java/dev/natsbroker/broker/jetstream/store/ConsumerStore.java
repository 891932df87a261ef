package dev.natsbroker.broker.jetstream.store;

/** Logs the effects of one consumer. Owned by the lane of its stream. */
public interface ConsumerStore {
    /** Logs an effect that the consumer's {@link DurableState} is about to apply. Copies the bytes. */
    void log(byte[] effect, int offset, int length);

    /** Replaces the consumer's configuration, given as opaque bytes. */
    void update(byte[] meta);

    /** The journal position after the last change; 0 if nothing is persisted. */
    long position();

    /** Deletes the consumer's persistent state. */
    void delete();

    /** Has the next checkpoint write the state again, although no effect was logged. */
    default void rewrite() {}

    /** Whether the store has failed, so that nothing can be logged until the server restarts. */
    default boolean hasFailed() {
        return false;
    }

    /** A store that persists nothing, for in-memory consumers. */
    ConsumerStore NONE = new ConsumerStore() {
        @Override
        public void log(byte[] effect, int offset, int length) {}

        @Override
        public void update(byte[] meta) {}

        @Override
        public long position() {
            return 0;
        }

        @Override
        public void delete() {}
    };
}
