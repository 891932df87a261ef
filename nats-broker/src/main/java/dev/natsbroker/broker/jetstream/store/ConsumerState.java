package dev.natsbroker.broker.jetstream.store;

import static dev.natsbroker.broker.jetstream.store.ConsumerEffects.ACKED;
import static dev.natsbroker.broker.jetstream.store.ConsumerEffects.ACKED_ALL;
import static dev.natsbroker.broker.jetstream.store.ConsumerEffects.AGAIN;
import static dev.natsbroker.broker.jetstream.store.ConsumerEffects.CEILING;
import static dev.natsbroker.broker.jetstream.store.ConsumerEffects.CLOCK_SET;
import static dev.natsbroker.broker.jetstream.store.ConsumerEffects.DELIVERED;
import static dev.natsbroker.broker.jetstream.store.ConsumerEffects.DONE;
import static dev.natsbroker.broker.jetstream.store.ConsumerEffects.EXHAUSTED;
import static dev.natsbroker.broker.jetstream.store.ConsumerEffects.FLOOR;
import static dev.natsbroker.broker.jetstream.store.ConsumerEffects.PROGRESS;
import static dev.natsbroker.broker.jetstream.store.ConsumerEffects.START;

import dev.natsbroker.broker.jetstream.model.MissCause;
import dev.natsbroker.broker.jetstream.model.MissCount;
import java.util.Collection;
import java.util.EnumMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a consumer: which messages are delivered, acknowledged and pending. Owned by the stream's lane.
 *
 * <p>A live consumer calls the event methods ({@link #deliver}, {@link #ack}…), which change the state and buffer the effect, and logs the
 * effect with {@link #log} at the end of its round. After a crash {@link #apply} makes the same changes from the logged effects. This class
 * reads no clock and no configuration.
 */
public final class ConsumerState implements DurableState {
    private final PendingMessages pending = new PendingMessages();
    private final ConsumerEffects effects = new ConsumerEffects();
    private final Map<MissCause, MissCount> missed = new EnumMap<>(MissCause.class);
    private long deliveredConsumer;
    private long deliveredStream;
    private long floorConsumer;
    private long floorStream;
    private long skipUntil;
    private long lastDeliveryNanos;
    private long lastAckNanos;
    private @Nullable DeadLetterState deadLetters;
    private @Nullable IntConsumer onSettled;

    /** The consumer sequence of the last delivery, 0 if there was none. */
    public long deliveredConsumer() {
        return deliveredConsumer;
    }

    /** The highest stream sequence that was delivered; before the first delivery one less than the consumer's start sequence. */
    public long deliveredStream() {
        return deliveredStream;
    }

    /** The consumer sequence up to which everything is acknowledged. */
    public long floorConsumer() {
        return floorConsumer;
    }

    /** The stream sequence up to which everything is acknowledged. */
    public long floorStream() {
        return floorStream;
    }

    /** The stream sequence up to which nothing will be redelivered: every message is acknowledged or exhausted. */
    public long settledStream() {
        return pending.pendingCount() == 0 ? deliveredStream : Math.max(floorStream, pending.firstSequence() - 1);
    }

    /** Up to this sequence only the last message of each subject is delivered; 0 if that does not apply. */
    public long skipUntil() {
        return skipUntil;
    }

    /** The time of the last delivery, since the epoch; 0 if unknown. Effects and a {@link #transferSnapshot} carry it; a checkpoint does not. */
    public long lastDeliveryNanos() {
        return lastDeliveryNanos;
    }

    /** Like {@link #lastDeliveryNanos}, for the last ack. */
    public long lastAckNanos() {
        return lastAckNanos;
    }

    /** The delivered messages that are pending or exhausted. */
    public PendingMessages pending() {
        return pending;
    }

    /** Whether it may hold deferred messages and dead letters, for which its snapshot has another version. */
    public boolean isExtended() {
        return deadLetters != null;
    }

    /** Makes it {@linkplain #isExtended extended} for good, and returns the state of its dead letters. */
    public DeadLetterState extended() {
        if (deadLetters == null) {
            effects.record(ConsumerEffects.EXTENDED, 0);
        }
        return applyExtended();
    }

    private DeadLetterState applyExtended() {
        if (deadLetters == null) {
            deadLetters = new DeadLetterState(pending, effects);
        }
        return deadLetters;
    }

    /** Sets who is told of each entry that is about to stop being pending, other than by {@link #start}. */
    public void onSettled(@Nullable IntConsumer listener) {
        onSettled = listener;
    }

    /** Records that a message is delivered later, with the delivery count that it has now; returns its entry. */
    public int defer(long sequence) {
        extended();
        effects.record(ConsumerEffects.DEFERRED, sequence);
        return applyDeferred(sequence);
    }

    /** Records the delivery of a deferred message. */
    public void release(int entry, long time) {
        effects.time(time);
        effects.record(ConsumerEffects.RELEASED, pending.sequence(entry));
        applyReleased(entry, time);
    }

    /** What it knows of the dead letter with this digest. */
    public DeadLetterState.Receipt receiptOf(UUID digest) {
        return deadLetters == null ? DeadLetterState.Receipt.NONE : deadLetters.receiptOf(digest);
    }

    /** The number of dead letters that it recognizes. */
    public int receiptCount() {
        return deadLetters == null ? 0 : deadLetters.receiptCount();
    }

    /** Its own copy of a pending message, or null. */
    public @Nullable KeptMessage kept(long sequence) {
        return deadLetters == null ? null : deadLetters.kept(sequence);
    }

    /** Whether release 0.3.0 has stored this message again for another consumer, so that this one does not deliver it. */
    public boolean isExcluded(long sequence) {
        return deadLetters != null && deadLetters.isExcluded(sequence);
    }

    /** The messages that it has missed since it was created, by cause; callers must not modify them. */
    public Collection<MissCount> missed() {
        return missed.values();
    }

    /** Records the new total of a cause. */
    public void missed(MissCount total) {
        effects.missed(total);
        applyMissed(total);
    }

    void applyMissed(MissCount total) {
        missed.put(total.cause(), total);
    }

    /** Starts or restarts at a stream sequence. */
    public void start(long firstSequence, long skipListEnd) {
        effects.record(START, firstSequence, skipListEnd);
        applyStart(firstSequence, skipListEnd);
    }

    /**
     * Records the first delivery of a message.
     *
     * @param isAcked whether an acknowledgement is expected
     */
    public void deliver(long sequence, long time, boolean isAcked) {
        effects.time(time);
        effects.run(isAcked ? DELIVERED : DONE, sequence, false);
        applyDelivered(sequence, 1, time, isAcked);
    }

    /** The same for up to 65,536 consecutive messages that are to be acknowledged, without an entry for each. */
    public void deliverRun(long first, int count, long time) {
        effects.time(time);
        effects.run(DELIVERED, first, count, false);
        applyDelivered(first, count, time, true);
    }

    /**
     * Acknowledges the messages from {@code from} up to {@code to}, or to the end of their run if that comes first.
     *
     * @return their number; 0 if the first one is in no run, or must be acknowledged by its entry
     */
    public long ackRun(long from, long to) {
        long count = countInRun(from, to);
        if (count > 0) {
            effects.run(ACKED, from, count, pending.exhaustedCount() == 0);
            applyAckedRun(from, count);
        }
        return count;
    }

    private long countInRun(long from, long to) {
        int run = pending.runs.find(from);
        if (run == PendingRuns.NONE || (from > pending.runs.first(run) && !pending.runs.hasRoomFor(0))) {
            return 0;
        }
        return Math.min(to, pending.runs.last(run)) - from + 1;
    }

    /** Records the redelivery of a pending message. */
    public void deliverAgain(int entry, long time) {
        effects.time(time);
        effects.record(AGAIN, pending.sequence(entry));
        applyAgain(entry, time);
    }

    /** Records that a message needs no further delivery: it was acknowledged, terminated or removed from the stream. */
    public void ack(int entry) {
        long sequence = pending.sequence(entry);
        // While there are exhausted messages, the floor depends on the order of the acks.
        effects.run(ACKED, sequence, pending.exhaustedCount() == 0);
        applyAcked(entry);
    }

    /** Acknowledges all messages up to {@code sequence}. */
    public void ackAll(long sequence, long consumerSequence) {
        effects.record(ACKED_ALL, sequence, consumerSequence);
        applyAckedAll(sequence, consumerSequence);
    }

    /** Records that the acks since the last call arrived at {@code time}. */
    public void ackedAt(long time) {
        effects.timeOfAcks(time);
        lastAckNanos = time;
    }

    /** Delays the redelivery of a pending message until {@code due}, and removes it from its list. */
    public void delay(int entry, long due) {
        effects.delayed(pending.sequence(entry), due);
        pending.delay(entry, due);
    }

    /** Restarts the ack wait of a pending message. */
    public void progress(int entry, long time) {
        effects.time(time);
        effects.record(PROGRESS, pending.sequence(entry));
        pending.progress(entry, time);
    }

    /**
     * Records that a pending message has reached {@code max_deliver}. This is not an ack: the floor stays until all later messages are
     * acknowledged.
     */
    public void exhaust(int entry) {
        effects.record(EXHAUSTED, pending.sequence(entry));
        applyExhausted(entry);
    }

    /**
     * Shifts the timestamps of pending messages after the wall clock was stepped forward by {@code movedNanos}, so that the elapsed part of an
     * ack wait or delay is preserved. Delivery times are capped at {@code latest}.
     */
    public void clockSet(long movedNanos, long latest) {
        if (pending.pendingCount() > 0) {
            effects.clockSet(movedNanos, latest);
            pending.clockSet(movedNanos, latest);
        }
    }

    /** Records that the stream no longer holds anything before {@code firstSequence}. */
    public void raiseFloor(long firstSequence) {
        if (firstSequence > 0 && firstSequence - 1 > floorStream) {
            effects.record(FLOOR, firstSequence);
            applyFloor(firstSequence);
        }
    }

    /** Records that the stream ends at {@code lastSequence} although more was delivered: it has lost messages and will reuse their sequences. */
    public void lowerCeiling(long lastSequence) {
        effects.record(CEILING, lastSequence);
        applyCeiling(lastSequence);
    }

    @Override
    public void onUnlogged(Runnable listener) {
        effects.onFirstRecord(listener);
    }

    @Override
    public boolean log(ConsumerStore store) {
        if (effects.isEmpty()) {
            return false;
        }
        effects.moveTo(store);
        return true;
    }

    @Override
    public void apply(byte[] effect, int offset, int length) {
        Varints.Reader in = new Varints.Reader(effect, offset, length);
        long time = 0;
        boolean hasUntimedAcks = false;
        while (in.hasMore()) {
            int kind = in.readByte();
            if (kind == ConsumerEffects.TIME) {
                time = in.readLong();
                lastAckNanos = hasUntimedAcks ? time : lastAckNanos;
                hasUntimedAcks = false;
            } else if (kind == CLOCK_SET) {
                pending.clockSet(in.readLong(), in.readLong());
            } else {
                applyRecord(kind, in, time);
                hasUntimedAcks |= kind == ACKED || kind == ACKED_ALL;
            }
        }
    }

    private void applyRecord(int kind, Varints.Reader in, long time) {
        long sequence = in.read();
        switch (kind) {
            case START -> applyStart(sequence, in.read());
            case DELIVERED, DONE -> applyDelivered(sequence, runLength(sequence, in.read()), time, kind == DELIVERED);
            case ACKED -> applyAcked(sequence, sequence + runLength(sequence, in.read()) - 1);
            case ACKED_ALL -> applyAckedAll(sequence, in.read());
            case AGAIN -> applyAgain(pendingEntryOf(sequence), time);
            case ConsumerEffects.DELAYED -> pending.delay(pendingEntryOf(sequence), in.readLong());
            case PROGRESS -> pending.progress(pendingEntryOf(sequence), time);
            case EXHAUSTED -> applyExhausted(pendingEntryOf(sequence));
            case FLOOR -> applyFloor(sequence);
            case CEILING -> applyCeiling(sequence);
            case ConsumerEffects.EXTENDED -> applyExtended();
            case ConsumerEffects.DEFERRED -> applyDeferred(sequence);
            case ConsumerEffects.RELEASED -> applyReleased(pendingEntryOf(sequence), time);
            case ConsumerEffects.DEAD -> applyExtended().applyDead(pendingEntryOf(sequence), failureOf(in));
            case ConsumerEffects.RECEIPT ->
                applyExtended().applyReceipt(new UUID(in.readLong(), in.readLong()), sequence == 1);
            case ConsumerEffects.EXCLUDED -> applyExtended().applyExcluded(sequence, deliveredStream);
            case ConsumerEffects.KEPT -> {
                pendingEntryOf(sequence);
                applyExtended().applyKept(ConsumerEffects.readKept(sequence, in));
            }
            case ConsumerEffects.MISSED -> applyMissed(ConsumerEffects.readMissed(sequence, in));
            default -> throw new IllegalArgumentException("Unknown effect " + kind);
        }
    }

    private static int runLength(long sequence, long count) {
        if (count < 1 || count > ConsumerEffects.RUN_MAX || sequence + count < 0) {
            throw new IllegalArgumentException("A run of " + count + " at " + sequence);
        }
        return (int) count;
    }

    private int entryOf(long sequence) {
        int entry = pending.find(sequence);
        if (entry == PendingMessages.NONE) {
            throw new IllegalArgumentException("Message " + sequence + " is not pending");
        }
        return entry;
    }

    private int pendingEntryOf(long sequence) {
        int entry = entryOf(sequence);
        if (!pending.isPending(entry)) {
            throw new IllegalArgumentException("Message " + sequence + " is exhausted");
        }
        return entry;
    }

    private void applyStart(long firstSequence, long skipListEnd) {
        pending.clear();
        if (deadLetters != null) {
            deadLetters.clear();
        }
        deliveredConsumer = 0;
        deliveredStream = Math.max(0, firstSequence - 1);
        floorConsumer = 0;
        floorStream = deliveredStream;
        skipUntil = skipListEnd;
        lastDeliveryNanos = 0;
        lastAckNanos = 0;
    }

    private void applyDelivered(long sequence, int count, long time, boolean isAcked) {
        if (sequence <= deliveredStream) {
            throw new IllegalArgumentException(
                    "Message " + sequence + " is delivered for the first time after " + deliveredStream);
        }
        if (isAcked) {
            pending.addDelivered(sequence, count, deliveredConsumer + 1, time);
        }
        deliveredConsumer += count;
        deliveredStream = sequence + count - 1;
        lastDeliveryNanos = time;
        if (!isAcked) {
            floorConsumer = deliveredConsumer;
            floorStream = deliveredStream;
        }
    }

    private static DeadLetterState.Failure failureOf(Varints.Reader in) {
        return new DeadLetterState.Failure(in.readText(), in.readText(), in.readText());
    }

    private int applyDeferred(long sequence) {
        boolean isNew = pending.find(sequence) == PendingMessages.NONE; // a snapshot has added its entries
        int entry = isNew ? pending.add(sequence, deliveredConsumer + 1, 0, 1) : pendingEntryOf(sequence);
        pending.hold(entry, PendingMessages.DEFERRED);
        deliveredStream = Math.max(deliveredStream, sequence);
        floorStream = Math.min(floorStream, sequence - 1);
        return entry;
    }

    private void applyReleased(int entry, long time) {
        deliveredConsumer++;
        lastDeliveryNanos = time;
        pending.progress(entry, time);
    }

    private void applyExhausted(int entry) {
        settle(entry);
        pending.exhaust(entry);
    }

    private void remove(int entry) {
        settle(entry);
        pending.remove(entry);
    }

    private void settle(int entry) {
        if (deadLetters != null) {
            deadLetters.settle(entry);
        }
        if (onSettled != null && pending.isPending(entry)) {
            onSettled.accept(entry);
        }
    }

    private void applyAgain(int entry, long time) {
        deliveredConsumer++;
        lastDeliveryNanos = time;
        pending.redeliver(entry, time);
    }

    private void applyAcked(long from, long to) {
        for (long sequence = from; sequence <= to; ) {
            long count = countInRun(sequence, to);
            if (count > 0) {
                applyAckedRun(sequence, count);
                sequence += count;
            } else {
                applyAcked(entryOf(sequence++));
            }
        }
    }

    private void applyAcked(int entry) {
        boolean wasFirst = pending.isPending(entry) && pending.sequence(entry) == pending.firstSequence();
        boolean followsExhausted = followsExhausted(pending.consumerSequence(entry));
        remove(entry);
        afterAck(wasFirst, followsExhausted);
    }

    /** A run has no gap in its consumer sequences, so its first message decides for all. */
    private void applyAckedRun(long from, long count) {
        int run = pending.runs.find(from);
        boolean wasFirst = from == pending.firstSequence();
        boolean followsExhausted = followsExhausted(pending.runs.consumerSequence(run, from));
        pending.runs.remove(run, from, from + count - 1);
        afterAck(wasFirst, followsExhausted);
    }

    private boolean followsExhausted(long consumerSequence) {
        return pending.exhaustedCount() > 0 && consumerSequence > floorConsumer + 1;
    }

    private void afterAck(boolean wasFirst, boolean followsExhausted) {
        // As in nats-server, the floor passes exhausted messages only when nothing is pending.
        boolean moves =
                pending.pendingCount() == 0 ? wasFirst || pending.exhaustedCount() == 0 : wasFirst && !followsExhausted;
        if (moves) {
            moveFloor();
        }
    }

    /** The floor is below the first pending message, or equals the delivered sequence. */
    private void moveFloor() {
        if (pending.pendingCount() == 0) {
            floorConsumer = deliveredConsumer;
            floorStream = deliveredStream;
        } else {
            floorConsumer = Math.max(floorConsumer, pending.firstConsumerSequence() - 1);
            floorStream = Math.max(floorStream, pending.firstSequence() - 1);
        }
    }

    private void applyAckedAll(long sequence, long consumerSequence) {
        for (int entry = pending.first();
                entry != PendingMessages.NONE && pending.sequence(entry) <= sequence;
                entry = pending.first()) {
            remove(entry);
        }
        pending.removeExhausted(sequence);
        floorConsumer = Math.max(floorConsumer, Math.min(consumerSequence, deliveredConsumer));
        floorStream = Math.max(floorStream, Math.min(sequence, deliveredStream));
    }

    private void applyFloor(long firstSequence) {
        int next;
        for (int entry = pending.first();
                entry != PendingMessages.NONE && pending.sequence(entry) < firstSequence;
                entry = next) {
            next = pending.next(entry);
            if (kept(pending.sequence(entry)) == null) {
                remove(entry);
            }
        }
        pending.removeExhausted(firstSequence - 1);
        deliveredStream = Math.max(deliveredStream, firstSequence - 1);
        moveFloor();
    }

    private void applyCeiling(long lastSequence) {
        for (int entry = pending.limit() - 1; entry >= 0; entry--) {
            if (entry < pending.limit() && pending.isUsed(entry) && pending.sequence(entry) > lastSequence) {
                remove(entry);
            }
        }
        deliveredStream = Math.min(deliveredStream, lastSequence);
        floorStream = Math.min(floorStream, lastSequence);
        if (pending.pendingCount() == 0) {
            moveFloor();
        }
    }

    @Override
    public byte[] snapshot() {
        return ConsumerSnapshot.write(this, false, missed());
    }

    @Override
    public byte[] transferSnapshot() {
        return ConsumerSnapshot.write(this, true, missed());
    }

    @Override
    public void restore(byte[] snapshot) {
        ConsumerSnapshot read = ConsumerSnapshot.read(snapshot);
        deliveredConsumer = read.deliveredConsumer;
        deliveredStream = read.deliveredStream;
        floorConsumer = read.floorConsumer;
        floorStream = read.floorStream;
        skipUntil = read.skipUntil;
        if (read.hasTimes) {
            lastDeliveryNanos = read.lastDeliveryNanos;
            lastAckNanos = read.lastAckNanos;
        }
        effects.clear();
        read.fill(pending);
        deadLetters = null;
        missed.clear();
        apply(read.extension, 0, read.extension.length);
    }
}
