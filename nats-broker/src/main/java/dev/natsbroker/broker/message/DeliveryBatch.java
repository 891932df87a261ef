package dev.natsbroker.broker.message;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The deliveries of one thread between two flushes. Tracks which receivers have buffered output, so that each is flushed once per read instead
 * of once per message. Owned by that thread.
 */
public final class DeliveryBatch {
    /** With more receivers than this the batch is flushed early, which bounds the memory that a wide fan-out stages. */
    private static final int TOUCHED_MAX = 512;

    private static final int FEW_RECEIVERS = 4;

    private final int index;
    private final Runnable crossLoop;
    private final List<BatchedOutput> touched = new ArrayList<>();
    private final List<BatchedOutput> touchedElsewhere = new ArrayList<>();
    private final Deque<Runnable> afterGate = new ArrayDeque<>();
    private FlushGate gate = new FlushGate();
    private long stallNanos;
    private @Nullable PausableSender sender;
    private long denials;
    private @Nullable String sizeDenial;
    private byte[] subjectSpace = new byte[256];
    private @Nullable SuccessorMarks marks;

    /**
     * Creates the batch of the thread {@code index}; indexes are unique within a broker and start at 0.
     *
     * @param crossLoop wakes the event loops for which a flush has queued output
     */
    public DeliveryBatch(int index, Runnable crossLoop) {
        this.index = index;
        this.crossLoop = crossLoop;
    }

    /** The index of the owner thread. */
    public int index() {
        return index;
    }

    /** Remembers {@code output}, a receiver of this thread, for the next flush. Called once per batch. */
    public void touch(BatchedOutput output) {
        touched.add(output);
    }

    /** Remembers {@code output}, a receiver of another thread, for the next flush. Called once per batch. */
    public void touchElsewhere(BatchedOutput output) {
        touchedElsewhere.add(output);
    }

    /** Whether the flush can wait for more messages: there are few receivers, and all keep up. */
    public boolean mayGrow() {
        return stallNanos == 0
                && touched.size() + touchedElsewhere.size() <= FEW_RECEIVERS
                && keepUp(touched)
                && keepUp(touchedElsewhere);
    }

    private boolean keepUp(List<BatchedOutput> outputs) {
        for (int i = 0; i < outputs.size(); i++) {
            if (!outputs.get(i).keepsUp(this)) {
                return false;
            }
        }
        return true;
    }

    /** Flushes early if too many receivers have buffered output; called between two messages or deliveries. */
    public void flushIfWide() {
        if (touched.size() + touchedElsewhere.size() >= TOUCHED_MAX) {
            flush();
        }
    }

    /**
     * Flushes every touched receiver, those of other threads first, so that a publisher that receives its PONG knows that its messages are in
     * flight to all receivers.
     */
    public void flush() {
        do {
            if (!touchedElsewhere.isEmpty()) {
                flushElsewhere();
            }
            flushAll(touched);
        } while (!touchedElsewhere.isEmpty());
    }

    /** Queues the output for all other threads, and only then lets them have it. */
    private void flushElsewhere() {
        FlushGate next = new FlushGate();
        try {
            flushAll(touchedElsewhere);
        } finally { // a lane would wait at a closed gate for ever
            gate.open();
            gate = next;
            crossLoop.run();
            for (Runnable task = afterGate.poll(); task != null; task = afterGate.poll()) {
                task.run();
            }
        }
    }

    /** The gate of what is being queued for other threads. For a receiver that was {@linkplain #touchElsewhere touched elsewhere}, in its flush. */
    public FlushGate gate() {
        return gate;
    }

    /**
     * Runs {@code wakeUp} once the {@link #gate} is open.
     *
     * @param worksHere whether it does the receiver's work on this thread; it then runs last, so that no other thread waits for it
     */
    public void afterGate(Runnable wakeUp, boolean worksHere) {
        if (worksHere) {
            afterGate.addLast(wakeUp);
        } else {
            afterGate.addFirst(wakeUp);
        }
    }

    /** A flush may touch further receivers (a closing connection announces itself): they are flushed, too. */
    private void flushAll(List<BatchedOutput> outputs) {
        for (int i = 0; i < outputs.size(); i++) {
            outputs.get(i).flush(this);
        }
        outputs.clear();
    }

    /** Records that a consumer's message is denied to the client that it is meant for. */
    public void denied() {
        denials++;
        sizeDenial = null;
    }

    /** Records that a message is too large for a connection to another server. */
    public void deniedForSize(String reason) {
        denials++;
        sizeDenial = reason;
    }

    /** The reason of the last denial if it was for a size, otherwise null. */
    public @Nullable String sizeDenial() {
        return sizeDenial;
    }

    /** The number of denials on this thread. */
    public long denials() {
        return denials;
    }

    /** Requests the publisher to pause for {@code nanos} because a receiver is filling up. */
    public void askToStall(long nanos) {
        stallNanos = Math.max(stallNanos, nanos);
    }

    /** What {@link #takeStallNanos} would return. */
    public long stallNanos() {
        return stallNanos;
    }

    /** The stall time that receivers requested since the last call, 0 if none. */
    public long takeStallNanos() {
        long nanos = stallNanos;
        stallNanos = 0;
        return nanos;
    }

    /** The source of the messages that are being delivered; null if it cannot wait for a full link. */
    public @Nullable PausableSender sender() {
        return sender;
    }

    /** Sets the source of the next messages; returns the previous one, which the caller restores after them. */
    public @Nullable PausableSender sendFor(@Nullable PausableSender next) {
        PausableSender previous = sender;
        sender = next;
        return previous;
    }

    /** The marks of the message that is being delivered, or null. */
    public @Nullable SuccessorMarks marks() {
        return marks;
    }

    /** Sets the marks for one delivery; null after it. */
    public void marks(@Nullable SuccessorMarks ofMessage) {
        marks = ofMessage;
    }

    /** A scratch buffer of at least {@code length} bytes for a receiver-specific subject; valid until the next call. */
    public byte[] subjectSpace(int length) {
        if (subjectSpace.length < length) {
            subjectSpace = new byte[2 * length];
        }
        return subjectSpace;
    }
}
