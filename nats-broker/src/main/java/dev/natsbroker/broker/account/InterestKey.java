package dev.natsbroker.broker.account;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The key by which subscriptions are aggregated, so that another server need not know each of them. Immutable. */
public final class InterestKey {
    private final byte[] subject;
    private final byte @Nullable [] queue;
    private final byte @Nullable [] origin;
    private final int hash;

    /**
     * Creates a key.
     *
     * @param subject the subject as subscribed to, with its wildcards; not to be modified
     * @param queue the queue group, or null for plain subscriptions; not to be modified
     * @param origin the cluster of the subscribing leaf node, or null if the subscriber is not a leaf node; not to be modified
     */
    public InterestKey(byte[] subject, byte @Nullable [] queue, byte @Nullable [] origin) {
        this.subject = subject;
        this.queue = queue;
        this.origin = origin;
        this.hash = 31 * (31 * Arrays.hashCode(subject) + Arrays.hashCode(queue)) + Arrays.hashCode(origin);
    }

    /** The subject as subscribed to, with its wildcards; not to be modified. */
    public byte[] subject() {
        return subject;
    }

    /** The queue group, or null for plain subscriptions; not to be modified. */
    public byte @Nullable [] queue() {
        return queue;
    }

    /** The cluster of the subscribing leaf node, or null if the subscriber is not a leaf node; not to be modified. */
    public byte @Nullable [] origin() {
        return origin;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof InterestKey key
                && hash == key.hash
                && Arrays.equals(subject, key.subject)
                && Arrays.equals(queue, key.queue)
                && Arrays.equals(origin, key.origin);
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
