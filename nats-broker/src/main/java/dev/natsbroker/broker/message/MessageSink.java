package dev.natsbroker.broker.message;

import org.jspecify.annotations.Nullable;

/** Receives messages for its subscriptions: a client, a stream, a service of the server. Other servers are {@link LinkSink}s. */
public interface MessageSink {
    /**
     * Accepts a copy of {@code message} for {@code subscription}. Called on the thread that owns {@code batch}; must not block. A sink that
     * buffers messages calls {@link DeliveryBatch#touch} for the first message of a batch, so that it is flushed at the end.
     *
     * @return whether the message was accepted; if not, it is offered to another member of the queue group
     */
    boolean deliver(Message message, Subscription subscription, DeliveryBatch batch);

    /**
     * How many bytes a reader of a stream may send to {@code subscription} before it asks again; any positive number admits one message. Only
     * a client of this server sets a limit. Called on the thread that owns {@code batch}.
     *
     * @param onRoom if there is no room, runs once when there is some again, on any thread; must not block
     */
    default long room(Subscription subscription, DeliveryBatch batch, @Nullable Runnable onRoom) {
        return Long.MAX_VALUE;
    }

    /** Whether this sink is the final receiver, rather than a link to another server or account. */
    default boolean isReceiver() {
        return true;
    }

    /** Whether its interest is announced to the other servers of the cluster, because it may receive messages published there. */
    default boolean isAnnounced() {
        return !isObserver();
    }

    /** Whether this sink forwards requests to a service of another account. */
    default boolean isServiceImport() {
        return false;
    }

    /** Whether this sink only observes: it accepts no messages, and does not count as interest. */
    default boolean isObserver() {
        return false;
    }

    /** Whether this sink is an internal component, such as a stream or a service, rather than a client. */
    default boolean isInternal() {
        return false;
    }

    /** The connection on which its messages are sent, or null if they stay in this server; used for traces. */
    default @Nullable TracedConnection traced() {
        return null;
    }

    /** Whether its permissions deny {@code message} for {@code subscription}. */
    default boolean denies(Message message, Subscription subscription) {
        return false;
    }
}
