package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.model.QueueLimits;
import dev.natsbroker.broker.jetstream.store.IncrementalTask;
import dev.natsbroker.broker.jetstream.store.MissingMessageException;
import dev.natsbroker.broker.jetstream.store.PendingMessages;
import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.stream.check.QueueSpace;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Measures the queue of an MQTT session, and drops its oldest messages while it exceeds a limit. Owned by the lane.
 *
 * <p>A queue that is too long when a limit begins to apply is tolerated, and shrinks by the size of each new message. So neither an upgrade
 * nor a mistaken limit cuts it down at once.
 *
 * <p>The consumer's state has no effect for a gap behind pending messages, so only the cursor passes the messages that are dropped then. If the
 * stream keeps them for another consumer, they are in the queue again after a restart.
 */
final class QueueTrimmer implements IncrementalTask {
    /** The cost of reading and removing a message, in the units of {@link IncrementalTask#step}. */
    private static final int COST = 8;

    /** Enough for a few new messages; more work waits for its turn among the lane's tasks. */
    private static final int AT_ONCE = 16 * COST;

    private static final String STORAGE = "the storage limit of its stream, account or server";

    /** The minimum interval between checks of the age, so that a steady flow of messages expires in batches. */
    private static final long LEAST_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** What a queue has to shrink to once, for want of space. */
    private record Cut(long size, QueueSpace.Unit unit) {}

    private final ConsumerContext context;
    private final ReadableStore store;
    private final PendingCount pendingCount;
    private final QueueDrops drops;
    private final ResettableTimer ageTimer;
    private final StoredMessage message = new StoredMessage();
    private QueueLimits limits;
    private long inheritedTo;

    /** The figures are those of the matching messages from this sequence on. */
    private long from;

    /** The first sequence that is not in the figures. */
    private long end;

    private long messages;
    private long bytes;
    private long toleratedMessages;
    private long toleratedBytes;

    /** Whether the timer is set to when the oldest message is too old, or earlier. */
    private boolean awaitsAge;

    private @Nullable Cut cut;
    private boolean isTrimming;

    QueueTrimmer(ConsumerContext context, PendingCount pendingCount, QueueLimits limits, long inheritedTo) {
        this.context = context;
        this.store = context.store;
        this.pendingCount = pendingCount;
        this.drops = new QueueDrops(context);
        this.ageTimer = new ResettableTimer(context.timers, context.clock, this::ageIsDue);
        this.limits = limits;
        this.inheritedTo = inheritedTo;
    }

    /** Forgets the figures. */
    void restart(QueueLimits newLimits, long newInheritedTo) {
        limits = newLimits;
        inheritedTo = newInheritedTo;
        awaitsAge = false;
        clear();
    }

    private void clear() {
        from = 0;
        end = 0;
        messages = 0;
        bytes = 0;
        toleratedMessages = 0;
        toleratedBytes = 0;
    }

    void trim() {
        if (!isTrimming && step(AT_ONCE) == 0) {
            isTrimming = true;
            context.stream.services().work().begin(this);
        }
    }

    /** The size of the queue; unknown while it is being measured or trimmed. */
    long measure(QueueSpace.Unit unit) {
        trim();
        return isTrimming ? QueueSpace.Queue.UNKNOWN : sizeIn(unit);
    }

    private long sizeIn(QueueSpace.Unit unit) {
        return unit == QueueSpace.Unit.BYTES ? bytes : messages;
    }

    void cutTo(long size, QueueSpace.Unit unit) {
        cut = new Cut(size, unit);
        trim();
    }

    private void ageIsDue() {
        awaitsAge = false;
        trim();
    }

    @Override
    public int step(int work) {
        int left = work;
        boolean wasTrimming = isTrimming;
        isTrimming = false; // also if the store throws
        if (context.isOpen && !context.consumerStore.hasFailed()) {
            boolean outer = store.repeatableReads(true);
            try {
                while (left > 0 && advance()) {
                    left -= COST;
                }
            } catch (MissingMessageException e) {
                ageTimer.in(LEAST_NANOS);
            } finally {
                store.repeatableReads(outer);
            }
            context.state.log(context.consumerStore);
        }
        isTrimming = wasTrimming && left <= 0;
        return Math.max(0, left);
    }

    /** Deals with one message; returns false if nothing is left to do. */
    private boolean advance() {
        if (from < context.cursor.resume()) {
            subtractDelivered();
            return true;
        }
        if (limits.messages() > 0 && messages > Math.max(limits.messages(), toleratedMessages)) {
            return dropOldest("mqtt max_queued_messages");
        }
        if (limits.bytes() > 0 && bytes > Math.max(limits.bytes(), toleratedBytes) && messages > 1) {
            return dropOldest("mqtt max_queued_bytes");
        }
        if (cut != null && sizeIn(cut.unit) > cut.size && messages > 1) {
            return dropOldest(STORAGE);
        }
        cut = null;
        return addNext() || (isOldestTooOld() && dropOldest("mqtt max_queued_age"));
    }

    private void subtractDelivered() {
        long first = context.cursor.resume();
        if (first >= end) {
            clear();
            from = first;
            end = first;
        } else if (read(from, first - 1)) {
            from = message.sequence() + 1;
            subtract(size());
        } else {
            from = first;
        }
    }

    private boolean addNext() {
        long last = context.stream.committed();
        if (!read(end, last)) {
            end = Math.max(end, last + 1);
            return false;
        }
        int sign = message.sequence() <= inheritedTo ? 1 : -1;
        end = message.sequence() + 1;
        messages++;
        bytes += size();
        toleratedMessages += sign;
        toleratedBytes += sign * size();
        return true;
    }

    private void subtract(long size) {
        messages--;
        bytes -= size;
        toleratedMessages = Math.min(toleratedMessages, messages);
        toleratedBytes = Math.min(toleratedBytes, bytes);
    }

    private boolean isOldestTooOld() {
        if (limits.ageSeconds() == 0 || awaitsAge || messages == 0 || !read(from, end - 1)) {
            return false;
        }
        long left = limits.ageNanos() - context.stream.ageOf(message.sequence(), message.timeNanos());
        if (left > 0) {
            awaitsAge = true;
            ageTimer.resetIn(Math.max(LEAST_NANOS, left));
        }
        return left <= 0;
    }

    private boolean dropOldest(String limit) {
        if (!read(from, end - 1)) {
            clear(); // damage has taken messages without notice
            return false;
        }
        pendingCount.value();
        long sequence = message.sequence();
        from = sequence + 1;
        subtract(size());

        pendingCount.delivered();
        context.cursor.resumeAt(from);
        if (context.state.pending().first() == PendingMessages.NONE && !context.cursor.hasList()) {
            context.state.raiseFloor(from);
        }
        context.done(sequence);
        drops.count(limit);
        return true;
    }

    /** Reads the first matching message between two sequences, inclusive. */
    private boolean read(long first, long last) {
        long next = first > last ? 0 : store.nextMatching(context.filter(), first);
        while (next > 0 && next <= last) {
            if (store.read(next, message)) {
                return true;
            }
            next = store.nextMatching(context.filter(), next + 1);
        }
        return false;
    }

    private long size() {
        return store.sizeOf(message.subjectLength(), message.headersLength(), message.payloadLength());
    }

    /** A matching message was removed from the stream. */
    void removed(long sequence, long size) {
        if (sequence >= from && sequence < end) {
            subtract(size);
        }
    }

    ConsumerProgress.@Nullable Drops drops() {
        return drops.figures();
    }

    void stop() {
        ageTimer.cancel();
    }
}
