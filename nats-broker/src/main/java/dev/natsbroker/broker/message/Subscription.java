package dev.natsbroker.broker.message;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/**
 * A receiver's interest in a subject.
 *
 * <p>Made and removed by the receiver's thread; the delivery count is advanced by the publishers' threads, each of which may
 * deliver at the same time.
 */
public final class Subscription {
    private static final VarHandle DELIVERED;

    static {
        try {
            DELIVERED = MethodHandles.lookup().findVarHandle(Subscription.class, "delivered", long.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private final MessageSink sink;
    private final byte[] subject;
    private final byte @Nullable [] queue;
    private final byte[] sid;
    private final byte @Nullable [] origin;
    private final boolean ofReceiver;
    private volatile int weight = 1;
    private volatile long deliveredMax;
    private volatile boolean closed;
    private @Nullable Object indexEntry;

    @SuppressWarnings("UnusedVariable") // through DELIVERED
    private long delivered;

    /** Deliveries by the receiver's own thread, which need no atomic operation while there is no limit. */
    private long deliveredByOwner;

    /** An interest of {@code sink} in {@code subject}, as a member of {@code queue} if given, named {@code sid} by the client. */
    public Subscription(MessageSink sink, byte[] subject, byte @Nullable [] queue, byte[] sid) {
        this(sink, subject, queue, sid, null);
    }

    /** The same for a leaf node of the cluster {@code origin}, wherever in this cluster it is connected. */
    public Subscription(
            MessageSink sink, byte[] subject, byte @Nullable [] queue, byte[] sid, byte @Nullable [] origin) {
        this.sink = sink;
        this.subject = subject;
        this.queue = queue;
        this.sid = sid;
        this.origin = origin;
        this.ofReceiver = sink.isReceiver();
    }

    /** Who receives. */
    public MessageSink sink() {
        return sink;
    }

    /** The subject, with wildcards; not to be changed. */
    public byte[] subject() {
        return subject;
    }

    /** The queue group; not to be changed. */
    public byte @Nullable [] queue() {
        return queue;
    }

    /** The client's name for this subscription; not to be changed. */
    public byte[] sid() {
        return sid;
    }

    /** The cluster of the leaf node that listens, or null if it is no leaf node; not to be changed. */
    public byte @Nullable [] origin() {
        return origin;
    }

    /** Whether its sink is a receiver in this account, not the way to another server or account. */
    public boolean isOfReceiver() {
        return ofReceiver;
    }

    /** For how many members of the queue group it stands: more than one only for another server. */
    public int weight() {
        return weight;
    }

    /** Sets for how many members of the queue group it stands. */
    public void weight(int members) {
        this.weight = members;
    }

    /** Whether it was removed; publishers that still see it in a cached match skip it. */
    public boolean isClosed() {
        return closed;
    }

    /** Marks it removed. */
    public void close() {
        closed = true;
    }

    /** How many messages were delivered since SUB. Other threads than the receiver's see a recent value. */
    public long delivered() {
        return (long) DELIVERED.getOpaque(this) + deliveredByOwner;
    }

    /** The number of messages after which it ends, 0 for no limit. */
    public long deliveredMax() {
        return deliveredMax;
    }

    /** Sets the number of messages, counted from SUB, after which it ends; 0 for no limit. */
    public void deliveredMax(long max) {
        long own = deliveredByOwner;
        deliveredByOwner = 0;
        DELIVERED.getAndAdd(this, own);
        this.deliveredMax = max;
    }

    /**
     * Counts one delivery.
     *
     * @param byOwner whether the calling thread is the receiver's
     * @return a positive number, which is that of this delivery if there is a limit; -1 if the limit was reached before
     */
    public long countDelivery(boolean byOwner) {
        long max = deliveredMax;
        if (byOwner && max == 0) {
            return ++deliveredByOwner;
        }
        long number = (long) DELIVERED.getAndAdd(this, 1L) + 1;
        if (max > 0 && number > max) {
            DELIVERED.getAndAdd(this, -1L);
            return -1;
        }
        return number;
    }

    /** What the index needs to remove it again. */
    public @Nullable Object indexEntry() {
        return indexEntry;
    }

    /** Set by the index. */
    public void indexEntry(@Nullable Object entry) {
        this.indexEntry = entry;
    }
}
