package dev.natsbroker.broker.message;

import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The way from a part of the server to the subscribers of one account: replies, deliveries, advisories. Owned by the thread that
 * it was made for, which flushes what was published at the end of its batch of work.
 */
public interface Publisher {
    /** Delivers {@code message}; returns how many receivers took it. */
    int publish(OutboundMessage message);

    /**
     * Delivers a message to this server's clients that subscribe to {@code subject} outside of queue groups, and to nothing that might act on it:
     * no service, no other server, no other account. It is made only if there is such a client.
     */
    default void showToClients(byte[] subject, Supplier<OutboundMessage> message) {}

    /** Whether anybody listens to {@code subject}. */
    boolean hasInterest(byte[] subject, int offset, int length);

    /** Whether a member of queue group {@code queue} listens to {@code subject}. */
    boolean hasInterest(byte[] subject, byte[] queue);

    /**
     * Whether somebody has subscribed to this very subject, without a wildcard: in queue group {@code queue}, or in none if that is null.
     * Behind a gateway a wildcard counts too.
     */
    boolean hasLiteralInterest(byte[] subject, byte @Nullable [] queue);

    /**
     * Tells from now on whether the requester in another account still listens, for whom {@code reply} stands in this one. Null if it stands for
     * nobody on this server. The result is owned by the same thread.
     */
    default @Nullable BooleanSupplier interestBehind(byte[] reply) {
        return null;
    }

    /** The pause that slow receivers asked for since the last call, 0 if none. */
    long takeStallNanos();
}
