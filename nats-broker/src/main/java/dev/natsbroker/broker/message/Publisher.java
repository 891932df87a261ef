package dev.natsbroker.broker.message;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes a server component's replies, deliveries and advisories to the subscribers of one account. Owned by the thread that it was created
 * for, which flushes the published messages at the end of its batch of work.
 */
public interface Publisher {
    /** Delivers {@code message}; returns how many receivers accepted it. */
    int publish(OutboundMessage message);

    /**
     * Delivers a message to this server's clients that subscribe to {@code subject} outside of queue groups, and to nothing that might act on
     * it: no service, no other server, no other account. The message is built only if there is such a client.
     */
    default void showToClients(byte[] subject, Supplier<OutboundMessage> message) {}

    /**
     * Opens a pack to {@code subject}; returns null if the messages have to be published singly. The pack is sent before anything else that
     * this thread publishes, and the caller sends it at the latest before it returns to its thread.
     *
     * @param ackPrefix the consumer's ack subject up to its numbers
     */
    default @Nullable PackWriter openPack(byte[] subject, byte[] ackPrefix, long bytesMax) {
        return null;
    }

    /**
     * How many bytes a reader of a stream may publish to {@code subject} before it asks again: see {@link MessageSink#room}. Without room it
     * waits for {@code onRoom}, which is to be the same object each time.
     */
    default long room(byte[] subject, Runnable onRoom) {
        return Long.MAX_VALUE;
    }

    /** Whether {@code subject} has a subscriber. */
    boolean hasInterest(byte[] subject, int offset, int length);

    /** Like {@link #hasInterest(byte[], int, int)}, without the partitioned streams that have the subject. */
    default boolean hasInterestBesidePartitions(byte[] subject, int offset, int length) {
        return hasInterest(subject, offset, length);
    }

    /** Whether a member of queue group {@code queue} subscribes to {@code subject}. */
    boolean hasInterest(byte[] subject, byte[] queue);

    /**
     * Whether there is a literal subscription to exactly this subject, in queue group {@code queue}, or outside any group if that is null.
     * Behind a gateway, a wildcard subscription also counts.
     */
    boolean hasLiteralInterest(byte[] subject, byte @Nullable [] queue);

    /**
     * Returns the requester in another account that the reply subject of {@code request} represents. Null if there is none, or if it is
     * unknown. The result is owned by the same thread.
     */
    default @Nullable Requester requesterOf(Message request) {
        return null;
    }

    /** Grows whenever this server denies a receiver a message of this thread, for its permissions or for the size. */
    long denials();

    /** The reason of the last denial if the message was too large for a connection to another server, otherwise null. */
    @Nullable
    String sizeDenial();

    /** The stall time that slow receivers requested since the last call, 0 if none. */
    long takeStallNanos();

    /** See {@link DeliveryBatch#sendFor}. */
    @Nullable
    PausableSender sendFor(@Nullable PausableSender sender);
}
