package dev.natsbroker.broker.message;

import java.util.Arrays;

/**
 * What another server knows of retries. A retry is a message that is passed on because the chosen queue group member has unsubscribed. Plain
 * subscriptions have got it from the publisher's server, so it is marked as being for its groups only.
 *
 * <p>The protocol has no field for this, so the mark is the first queue name repeated at the end, once for each hop of the retry. Unlike a
 * reserved name, a client cannot forge it. The hops are limited, because members that refuse a message remain announced.
 */
public enum QueueRetry {
    /** It would take a retry for a new message: nats-server. */
    UNKNOWN(1),
    /**
     * It knows the mark, but invites no returns: a hub at which this leaf node may only respond. Its retries count as having made all hops that
     * may lead to such a server, so they cannot circle through it.
     */
    MARKED(6),
    /** It counts the hops, and keeps the mark on all its connections. */
    COUNTED(12);

    private final int hopsMax;

    QueueRetry(int hopsMax) {
        this.hopsMax = hopsMax;
    }

    /** Whether the current message of {@code source} may make a further hop to this server. */
    public boolean allowsHop(MessageSource source) {
        return source.retryHops() < hopsMax;
    }

    /** Marks the queue names with which a retry goes to this server. */
    public void mark(QueueNames queues, int hops) {
        int repetitions = switch (this) {
            case UNKNOWN -> 0;
            case MARKED -> 1;
            case COUNTED -> Math.min(hops, hopsMax);
        };
        for (int i = 0; i < repetitions && queues.count() > 0; i++) {
            queues.add(queues.name(0));
        }
    }

    /** The hops of a retry that has arrived from this server; 0 for any other message. */
    public int hopsOf(QueueNames queues) {
        if (queues.count() < 2 || this == UNKNOWN) {
            return 0;
        }
        int repetitions = 0;
        for (int i = queues.count() - 1; i > 0 && Arrays.equals(queues.name(0), queues.name(i)); i--) {
            repetitions++;
        }
        return this == MARKED && repetitions > 0 ? hopsMax : repetitions;
    }
}
