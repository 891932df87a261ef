package dev.natsbroker.broker.message;

import org.jspecify.annotations.Nullable;

/**
 * The sink for another server. Its subscriptions represent those of the remote server's clients, and it receives a message once, however many
 * subscriptions match.
 */
public interface LinkSink extends MessageSink {
    /** The kind of connection to the remote server. */
    ConnectionKind kind();

    /**
     * Whether messages from {@code source} may use this link at all. For example, a message from a route is never forwarded to another route.
     *
     * @param isForGroup whether the link would serve a queue group rather than plain subscriptions
     */
    boolean takesFrom(MessageSource source, boolean isForGroup);

    /** What the remote server knows of retries. */
    default QueueRetry queueRetry() {
        return QueueRetry.UNKNOWN;
    }

    /** Whether a message from {@code source} may use this link for a queue group that has no member left on its usual way. */
    default boolean takesRetryFrom(MessageSource source) {
        return false;
    }

    /** The hops with which the current message of {@code source} arrives over this link as a retry. */
    default int retryHopsAfter(MessageSource source) {
        return source.retryHops() + 1;
    }

    /** Whether imported messages may use this link, which {@code source} publishes in an account that exports a stream to this link's account. */
    default boolean takesImportsFrom(MessageSource source) {
        return false;
    }

    /** Returns why {@code message} cannot use this link, or null; checked for traces, and before a queue group is assigned to the link. */
    default @Nullable DeliveryDenial denialOf(Message message) {
        return null;
    }

    /** Reports that a consumer's message is withheld, because the link {@linkplain #denies denies} it. */
    default void reportDenial(Message message) {}

    /** Whether {@code message} is too large for the remote server. {@link #forward} reports such a message. */
    default boolean isTooLarge(Message message) {
        return false;
    }

    /** Whether members of {@code queue} on the remote server may receive {@code message}. Called on the thread that owns {@code batch}. */
    default boolean servesQueue(Message message, byte[] queue, DeliveryBatch batch) {
        return true;
    }

    /** The number of nearer links of the same kind; a queue group is served by the nearest link that has members. */
    default int rank() {
        return 0;
    }

    /**
     * Accepts a copy of {@code message} for all subscriptions of the other server. Called on the thread that owns {@code batch}; must not
     * block.
     *
     * @param source where the message comes from
     * @param queues the queue groups that the remote server must deliver to
     * @return whether the message was accepted
     */
    boolean forward(Message message, MessageSource source, QueueNames queues, DeliveryBatch batch);

    @Override
    default boolean isReceiver() {
        return false;
    }

    /** {@inheritDoc} Every server learns the interest behind routes and gateways over its own connections. */
    @Override
    default boolean isAnnounced() {
        return false;
    }

    /** {@inheritDoc} Not used for a link: see {@link #forward}. */
    @Override
    default boolean deliver(Message message, Subscription subscription, DeliveryBatch batch) {
        throw new IllegalStateException("A link receives a message once for all of its subscriptions");
    }
}
