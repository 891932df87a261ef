package dev.natsbroker.broker.lane;

import dev.natsbroker.broker.message.BatchedOutput;
import dev.natsbroker.broker.message.DeferredSink;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.PerThreadSlots;
import dev.natsbroker.broker.message.StreamOutcome;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.message.SuccessorMarks;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.HeapAllowance;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.runtime.HeapPlan;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.subject.Subjects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Passes messages from publishing threads to a lane. Each thread fills its own {@link MessageBatch}, which is submitted to the lane when the
 * thread flushes: one task for all messages of one read.
 *
 * <p>Thread-safe.
 */
public final class LaneIntake implements BatchedOutput {
    /** Publishers stall briefly when this many bytes are pending, for all lanes of the group together. */
    private static final long STALL_BYTES = 16L << 20;

    private static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** How long publishers stall while the lane's downstream cannot keep up. */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** The longest stall for the number or the size of pending messages. It grows from half of their limit on. */
    private static final long FULL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** A read with less for the lane, such as some acks on a route, is not stalled for the size of the queue. */
    private static final int BULK_BYTES = 32 << 10;

    /** For an intake that shares nothing: two batches of the largest size that is reused. */
    private static final long KEPT_BYTES_ALONE = 3 << 20;

    private final Lane lane;
    private final IntakeGroup group;
    private final int numberInGroup;
    private final ServerLog log;
    private final PerThreadSlots<BatchPool> batchPools;
    private final AtomicLong waitingBytes = new AtomicLong();
    private final AtomicLong waitingMessages = new AtomicLong();
    private final HeapAllowance allowance = new HeapAllowance(HeapPlan.WAITING_PUBLISHES, waitingBytes::get);
    private final long waitingBytesMax;
    private final long waitingMessagesMax;
    private final BiConsumer<LaneReceiver, Throwable> onFailure;
    private final UnaryOperator<LaneReceiver> interceptor;
    private volatile boolean slow;

    /**
     * Creates the intake of {@code lane}.
     *
     * @param waitingMessagesMax the number of pending messages beyond which further ones are rejected
     * @param waitingBytesMax the same limit in bytes
     * @param onFailure is notified, on the lane, of receivers that threw
     */
    public LaneIntake(
            Lane lane,
            ServerLog log,
            long waitingMessagesMax,
            long waitingBytesMax,
            BiConsumer<LaneReceiver, Throwable> onFailure) {
        this(lane, log, waitingMessagesMax, waitingBytesMax, onFailure, UnaryOperator.identity(), groupOfOne());
    }

    /** Creates an intake of {@code group}, whose {@code interceptor} returns the replacement of each receiver. */
    public LaneIntake(
            Lane lane,
            ServerLog log,
            long waitingMessagesMax,
            long waitingBytesMax,
            BiConsumer<LaneReceiver, Throwable> onFailure,
            UnaryOperator<LaneReceiver> interceptor,
            IntakeGroup group) {
        this.lane = lane;
        this.log = log;
        this.batchPools = new PerThreadSlots<>(() -> new BatchPool(this));
        this.waitingMessagesMax = waitingMessagesMax;
        this.waitingBytesMax = waitingBytesMax;
        this.onFailure = onFailure;
        this.interceptor = interceptor;
        this.group = group;
        this.numberInGroup = group.add(this, waitingBytes::get);
    }

    /** The group for an intake that shares its limits with no other. */
    public static IntakeGroup groupOfOne() {
        return new IntakeGroup(1, KEPT_BYTES_ALONE);
    }

    /** Makes it share the heap with the other uses of {@code budget}. Without room, publishers stall: a rejection could lose a message. */
    public void countIn(HeapBudget budget) {
        allowance.countIn(budget);
    }

    /** Stalls publishers longer while the lane's downstream (a disk) cannot keep up, regardless of the backlog. Thread-safe. */
    public void slowDown(boolean newSlow) {
        if (slow != newSlow) {
            slow = newSlow;
        }
    }

    /** Returns a sink for subscriptions that delivers to {@code receiver} on the lane. */
    public MessageSink sinkOf(LaneReceiver receiver) {
        return new ReceiverSink(receiver, true);
    }

    /** Like {@link #sinkOf}, for local clients only: the interest is not propagated to other servers. */
    public MessageSink localSinkOf(LaneReceiver receiver) {
        return new ReceiverSink(receiver, false);
    }

    @Override
    public void flush(DeliveryBatch batch) {
        MessageBatch messageBatch = batchPools.at(batch.index()).close();
        if (messageBatch != null) {
            stallForBytes(waitingBytes.getAndAdd(messageBatch.bytes()), batch);
            waitingMessages.addAndGet(messageBatch.count());
            messageBatch.submit(lane, batch);
        }
    }

    /** Keeps the queues of all lanes together short. A lane on the publisher's own loop has none. */
    private void stallForBytes(long bytes, DeliveryBatch batch) {
        if (group.waiting().isExceeded(numberInGroup, bytes, waitingBytesMax)) {
            batch.askToStall(SLOW_NANOS);
        } else if (group.waiting().isExceeded(numberInGroup, bytes, STALL_BYTES)) {
            batch.askToStall(STALL_NANOS);
        }
    }

    private static long stallBeyondHalf(long amount, long limit) {
        return (long) (FULL_NANOS * ((double) Math.min(2 * amount - limit, limit) / Math.max(1, limit)));
    }

    private void add(LaneReceiver receiver, Message message, boolean isAdmitted, DeliveryBatch batch) {
        BatchPool batchPool = batchPools.at(batch.index());
        if (batchPool.isClear()) {
            batch.touchElsewhere(this);
        }
        MessageBatch messageBatch = batchPool.open();
        long queued = waitingBytes.get();
        long bytes = queued + messageBatch.bytes();
        if (slow || !allowance.allows(bytes)) {
            batch.askToStall(SLOW_NANOS);
        } else if (bytes > STALL_BYTES) {
            batch.askToStall(STALL_NANOS);
        }
        long messages = waitingMessages.get() + messageBatch.count();
        if (messages > waitingMessagesMax / 2 && !message.hasReply()) { // its publisher would not learn of a rejection
            batch.askToStall(stallBeyondHalf(messages, waitingMessagesMax));
        }
        if (queued > waitingBytesMax / 2
                && !message.hasReply()
                && messageBatch.bytes() + message.bodyLength() > BULK_BYTES) {
            batch.askToStall(stallBeyondHalf(queued, waitingBytesMax));
        }
        boolean reject =
                !isAdmitted || bytes + message.bodyLength() > waitingBytesMax || messages >= waitingMessagesMax;
        messageBatch.add(receiver, message, reject);
    }

    /** Called on the lane. */
    void hand(LaneReceiver receiver, Message message, boolean refused) {
        try {
            if (!refused) {
                receiver.receive(message);
            } else if (!receiver.refused(message)) {
                String text = "Dropped a message on " + Subjects.quote(message.subjectText()) + ": the queue of " + lane
                        + " is full";
                log.refused(Level.WARN, RefusalCause.REQUEST_DROPPED.of(text));
            }
        } catch (RuntimeException | Error e) {
            onFailure.accept(receiver, e);
        }
    }

    IntakeGroup group() {
        return group;
    }

    /** Any thread. */
    void dropSpares() {
        batchPools.forEach(BatchPool::dropSpares);
    }

    /** Called on the lane. */
    void emptied(int bytes, int messages) {
        waitingBytes.addAndGet(-bytes);
        waitingMessages.addAndGet(-messages);
    }

    private final class ReceiverSink implements DeferredSink {
        private final LaneReceiver original;
        private final LaneReceiver receiver;
        private final boolean isAnnounced;

        ReceiverSink(LaneReceiver receiver, boolean isAnnounced) {
            this.original = receiver;
            this.receiver = interceptor.apply(receiver);
            this.isAnnounced = isAnnounced;
        }

        @Override
        public boolean isAnnounced() {
            return isAnnounced;
        }

        @Override
        public boolean deliver(Message message, Subscription subscription, DeliveryBatch batch) {
            if (subscription.isClosed()) {
                return false;
            }
            add(receiverIn(batch), message, original.admit(message), batch);
            return true;
        }

        @Override
        public void deliverTraced(
                Message message, DeliveryBatch batch, boolean isOnly, Consumer<@Nullable StreamOutcome> outcome) {
            add(
                    new TracedReceiver(original, isOnly ? null : receiverIn(batch), outcome),
                    message,
                    isOnly || original.admit(message),
                    batch);
        }

        private LaneReceiver receiverIn(DeliveryBatch batch) {
            SuccessorMarks marks = batch.marks();
            return marks == null ? receiver : interceptor.apply(original.forMarked(marks));
        }

        @Override
        public boolean isInternal() {
            return true;
        }
    }

    /**
     * Receives one traced message on a lane, and reports its outcome to the trace.
     *
     * @param asked predicts the outcome
     * @param taker receives the message; null if it is only traced
     */
    private record TracedReceiver(
            LaneReceiver asked, @Nullable LaneReceiver taker, Consumer<@Nullable StreamOutcome> outcome)
            implements LaneReceiver {
        @Override
        public void receive(Message message) {
            StreamOutcome foreseen = null;
            try {
                foreseen = asked.foresee(message);
            } finally { // a store that cannot be read still has to reject the message
                outcome.accept(foreseen);
                if (taker != null) {
                    taker.receive(message);
                }
            }
        }

        @Override
        public boolean refused(Message message) {
            outcome.accept(null);
            return taker != null && taker.refused(message);
        }
    }
}
