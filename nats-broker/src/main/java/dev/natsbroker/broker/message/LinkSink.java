package dev.natsbroker.broker.message;

import org.jspecify.annotations.Nullable;

/**
 * The way to another server. Its subscriptions stand for those of the other server's clients, so that it takes a message once, whatever
 * the number of subscriptions that match.
 */
public interface LinkSink extends MessageSink {
    /** What kind of server is at the other end. */
    ConnectionKind kind();

    /**
     * Whether messages of {@code source} may go this way at all. For example, what comes from a route never goes on to another route.
     *
     * @param directed whether the source asks for a queue group that only this link can serve
     */
    boolean takesFrom(MessageSource source, boolean directed);

    /** The same for messages that {@code source} publishes in another account, whose stream this link's account imports. */
    default boolean takesImportsFrom(MessageSource source) {
        return false;
    }

    /** What would keep {@code message} from going this way, or null; asked for traces, and before a queue group is left to it. */
    default @Nullable DeliveryDenial denialOf(Message message) {
        return null;
    }

    /** Whether members of {@code queue} at the other server may have {@code message}. Called on the thread that owns {@code batch}. */
    default boolean servesQueue(Message message, byte[] queue, DeliveryBatch batch) {
        return true;
    }

    /** How many ways of the same kind are shorter: a queue group is served by the nearest one that has it. */
    default int rank() {
        return 0;
    }

    /**
     * Takes a copy of {@code message} for all subscriptions of the other server. Called on the thread that owns {@code batch}; must not
     * block.
     *
     * @param source where the message comes from
     * @param queues the queue groups that the other server has to serve
     * @return whether the message was taken
     */
    boolean forward(Message message, MessageSource source, QueueNames queues, DeliveryBatch batch);

    @Override
    default boolean isReceiver() {
        return false;
    }

    /** {@inheritDoc} What routes and gateways lead to is known to all servers by connections of their own. */
    @Override
    default boolean isAnnounced() {
        return false;
    }

    /** {@inheritDoc} Not used for a link: see {@link #forward}. */
    @Override
    default boolean deliver(Message message, Subscription subscription, DeliveryBatch batch) {
        throw new IllegalStateException("A link takes a message once for all of its subscriptions");
    }
}
