package dev.natsbroker.broker.message;

import dev.natsbroker.broker.subject.Subjects;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/**
 * A receiver's interest in a subject.
 *
 * <p>Created and removed by the receiver's thread; the delivery count is advanced by the publishers' threads, which may deliver concurrently.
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
    private byte[] subject;
    private byte @Nullable [] queue;
    private final byte[] sid;
    private final byte @Nullable [] origin;
    private final boolean ofReceiver;
    private volatile int weight = 1;
    private volatile long deliveredMax;
    private volatile boolean closed;
    private @Nullable Object indexEntry;
    private int heapBytes;
    private boolean withdrawn;
    private volatile boolean readsConsumer;

    @SuppressWarnings("UnusedVariable") // accessed through DELIVERED
    private long delivered;

    /** Deliveries by the receiver's own thread, which need no atomic operation while there is no limit. */
    private long deliveredByOwner;

    /** Creates a subscription of {@code sink} to {@code subject}, in the group {@code queue} if given, with the client's ID {@code sid}. */
    public Subscription(MessageSink sink, byte[] subject, byte @Nullable [] queue, byte[] sid) {
        this(sink, subject, queue, sid, null);
    }

    /** Creates a subscription for a leaf node of the cluster {@code origin}, which may be connected to any server of this cluster. */
    public Subscription(
            MessageSink sink, byte[] subject, byte @Nullable [] queue, byte[] sid, byte @Nullable [] origin) {
        this.sink = sink;
        this.subject = subject;
        this.queue = queue;
        this.sid = sid;
        this.origin = origin;
        this.ofReceiver = sink.isReceiver();
    }

    /** The receiver. */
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

    /** Replaces its arrays with the equal ones of the index. Other threads may see either. */
    public void share(byte[] equalSubject, byte @Nullable [] equalQueue) {
        this.subject = equalSubject;
        this.queue = equalQueue;
    }

    /** The client's ID for this subscription; not to be changed. */
    public byte[] sid() {
        return sid;
    }

    /** The {@linkplain Origins origin} of the subscribing leaf node, or null if the subscriber is not a leaf node; not to be changed. */
    public byte @Nullable [] origin() {
        return origin;
    }

    /** Whether its sink is a receiver in this account, not a link to another server or account. */
    public boolean isOfReceiver() {
        return ofReceiver;
    }

    /** The number of queue group members that it represents; more than one only for a remote server. */
    public int weight() {
        return weight;
    }

    /** Sets the number of queue group members that it represents. */
    public void weight(int members) {
        this.weight = members;
    }

    /** Whether it was removed; publishers that still see it in a cached match skip it. */
    public boolean isClosed() {
        return closed;
    }

    /** Whether it has received a consumer's message as its {@linkplain #isAddressee addressee}. */
    public boolean readsConsumer() {
        return readsConsumer && isAddressee();
    }

    /** Called with each delivery that has a reply subject. */
    public void noteReplyOf(Message message) {
        if (!readsConsumer && message.awaitsAck()) {
            readsConsumer = true;
        }
    }

    /** Whether other servers were told that it has ended, although it still receives. */
    public boolean isWithdrawn() {
        return withdrawn;
    }

    /** Set by the index. */
    public void markWithdrawn() {
        withdrawn = true;
    }

    /** Marks it removed. */
    public void close() {
        closed = true;
    }

    /** How many messages were delivered since SUB. Threads other than the receiver's may see a slightly stale value. */
    public long delivered() {
        return (long) DELIVERED.getOpaque(this) + deliveredByOwner;
    }

    /** The auto-unsubscribe limit, 0 for none. */
    public long deliveredMax() {
        return deliveredMax;
    }

    /** Sets the auto-unsubscribe limit, counted from SUB; 0 for none. */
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
     * @return a positive number, which is the ordinal of this delivery if there is a limit; -1 if the limit was already reached
     */
    public long countDelivery(boolean byOwner) {
        if (byOwner && deliveredMax == 0) {
            return ++deliveredByOwner;
        }
        long number = (long) DELIVERED.getAndAdd(this, 1L) + 1;
        long max = deliveredMax; // read last: whoever sets a limit later sees this delivery
        if (max > 0 && number > max) {
            DELIVERED.getAndAdd(this, -1L);
            return -1;
        }
        return number;
    }

    /** Counts deliveries that were accepted while there was no limit. Returns how many exceed one that was set since; -1 if none is reached. */
    public long countAccepted(int count) {
        long total = (long) DELIVERED.getAndAdd(this, (long) count) + count;
        long max = deliveredMax;
        return max > 0 && total >= max ? Math.min(count, total - max) : -1;
    }

    /** The handle with which the index removes it. */
    public @Nullable Object indexEntry() {
        return indexEntry;
    }

    /** Set by the index. */
    public void indexEntry(@Nullable Object entry) {
        this.indexEntry = entry;
    }

    /**
     * Whether a consumer's message is meant for this subscription. One such as {@code >} or {@code _INBOX.>} only watches, and what it is denied
     * says nothing about the client that has asked for the message.
     */
    public boolean isAddressee() {
        int first = Subjects.tokenEnd(subject, 0, subject.length);
        boolean isAllBelowFirst = subject.length == first + 2 && subject[first + 1] == '>';
        return Subjects.isLiteral(subject, 0, first) && !isAllBelowFirst;
    }

    /** Whether {@code message} is a consumer's, and should go to another member of the queue group if one has {@linkplain MessageSink#room room}. */
    public boolean lacksRoomFor(Message message, DeliveryBatch batch) {
        return message.awaitsAck() && sink.room(this, batch, null) <= 0;
    }

    /** What it has added to the share of its connection. */
    public int heapBytes() {
        return heapBytes;
    }

    /** Set by the receiver's thread. */
    public void heapBytes(int bytes) {
        this.heapBytes = bytes;
    }
}
