package dev.natsbroker.broker.jetstream.store;

/**
 * State that is persisted as a snapshot plus subsequent effects, such as a consumer's. Owned by the lane; applying the same effects to the
 * same snapshot always gives the same state.
 */
public interface DurableState {
    /** Serializes the whole state in a versioned format. */
    byte[] snapshot();

    /** A snapshot for another replica of the stream. It adds state that matters only while the cluster runs. */
    default byte[] transferSnapshot() {
        return snapshot();
    }

    /**
     * Logs the changes since the last call, if any; a snapshot already contains them.
     *
     * @return whether there were changes
     */
    default boolean log(ConsumerStore store) {
        return false;
    }

    /**
     * Restores the state from a snapshot.
     *
     * @throws IllegalArgumentException if the bytes are not a snapshot of a known version; the state is unchanged then
     */
    void restore(byte[] snapshot);

    /**
     * Applies one effect.
     *
     * @throws IllegalArgumentException if the bytes are not a valid effect
     */
    void apply(byte[] effect, int offset, int length);

    /** Sets the listener to run whenever {@link #log} gets something to log, so that a checkpoint need not ask every state. */
    default void onUnlogged(Runnable listener) {}
}
