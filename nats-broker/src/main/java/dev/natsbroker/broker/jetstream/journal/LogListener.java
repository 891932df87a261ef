package dev.natsbroker.broker.jetstream.journal;

/** Receives the events of a {@link SharedLog}, on its lane. Must not call {@link SharedLog#commit}. */
public interface LogListener {
    /**
     * Everything up to {@code position} is durable now. May be called from within
     * {@link SharedLog#commit}.
     */
    void durable(long position);

    /**
     * The log takes nothing more until the server is restarted, and what is not durable yet will not become so: the state of the device is
     * unknown. Called once.
     */
    void failed(JournalFailedException failure);

    /** The disk has become full, so that messages are refused, or has space again. */
    default void full(boolean full) {}
}
