package dev.natsbroker.broker.message;

import org.jspecify.annotations.Nullable;

/** Takes messages for its subscriptions: a client, a stream, a service of the server. Other servers are {@link LinkSink}s. */
public interface MessageSink {
    /**
     * Takes a copy of {@code message} for {@code subscription}. Called on the thread that owns {@code batch}; must not block.
     * A sink that collects messages calls {@link DeliveryBatch#touch} with the first one of a batch to be flushed at its end.
     *
     * @return whether the message was taken; if not, another member of the queue group is asked
     */
    boolean deliver(Message message, Subscription subscription, DeliveryBatch batch);

    /** Whether messages go to it as they are; if not, they go to another server or account. */
    default boolean isReceiver() {
        return true;
    }

    /** Whether the other servers of a cluster have to know that it listens, because it may get messages that are published there. */
    default boolean isAnnounced() {
        return !isObserver();
    }

    /** Whether it takes requests to a service of another account. */
    default boolean isServiceImport() {
        return false;
    }

    /** Whether it only looks on: it takes nothing, and nobody counts it as somebody who listens. */
    default boolean isObserver() {
        return false;
    }

    /** Whether it is a part of this server, such as a stream or a service, and no client. */
    default boolean isInternal() {
        return false;
    }

    /** The connection that its messages leave by, or null if they stay in this server; asked for traces. */
    default @Nullable TracedConnection traced() {
        return null;
    }

    /** Whether its permissions keep {@code message} from {@code subscription}; asked for traces. */
    default boolean denies(Message message, Subscription subscription) {
        return false;
    }
}
