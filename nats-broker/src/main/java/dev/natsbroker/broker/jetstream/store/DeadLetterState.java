package dev.natsbroker.broker.jetstream.store;

import java.util.HashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The part of a {@link ConsumerState} that is about dead letters and their redrive. Owned by the stream's lane. */
public final class DeadLetterState {
    /**
     * Why a consumer has given up on a message.
     *
     * @param id the message id of its dead letter, the same in every attempt to store it
     * @param cause the kind of failure
     * @param message its description, or empty
     */
    public record Failure(String id, String cause, String message) {}

    /** What a consumer knows of a dead letter. */
    public enum Receipt {
        /** Nothing. */
        NONE,
        /** It has failed on that message. */
        WRITTEN,
        /** It has the message again. */
        REDRIVEN,
        /** The redriven message was acknowledged, or has a newer dead letter. */
        SETTLED
    }

    /** Bounds the memory and the snapshot. A single message may be larger. */
    private static final int KEPT_BYTES_MAX = 8 << 20;

    private final PendingMessages pending;
    private final ConsumerEffects effects;
    private final Map<Long, Failure> failures = new TreeMap<>();
    private final Receipts receipts = new Receipts();
    private final Map<Long, KeptMessage> kept = new TreeMap<>();
    private final Set<UUID> redriven = new HashSet<>();
    private long keptBytes;

    /** The messages that release 0.3.0 has stored again for another consumer. */
    private final NavigableSet<Long> excluded = new TreeSet<>();

    private long lastExcluded;

    DeadLetterState(PendingMessages pending, ConsumerEffects effects) {
        this.pending = pending;
        this.effects = effects;
    }

    /** The dead messages by sequence; callers must not modify it. */
    public Map<Long, Failure> failures() {
        return failures;
    }

    /** Records that a pending message is not delivered again, and waits for its dead letter to be stored. */
    public void fail(int entry, Failure failure) {
        effects.dead(pending.sequence(entry), failure);
        applyDead(entry, failure);
    }

    /** Records that the dead letter with this digest was stored, or is settled. */
    public void receipt(UUID digest, boolean isSettled) {
        effects.receipt(digest, isSettled);
        applyReceipt(digest, isSettled);
    }

    Receipt receiptOf(UUID digest) {
        return redriven.contains(digest) ? Receipt.REDRIVEN : receipts.find(digest);
    }

    int receiptCount() {
        return receipts.count();
    }

    /** Drops all older receipts, for lack of heap. This is not logged, because it concerns only this server's copy. */
    public void keepNewestReceipts(int count) {
        receipts.keepNewest(count);
    }

    /** The number of pending messages that are redriven ones. */
    public int redrivenCount() {
        return redriven.size();
    }

    /** Whether a message of this size may be kept. */
    public boolean hasRoomFor(long bytes) {
        return kept.isEmpty() || keptBytes + bytes <= KEPT_BYTES_MAX;
    }

    /** The size of all copies. */
    public long keptBytes() {
        return keptBytes;
    }

    /** Records a copy of a message, for as long as that is pending. */
    public void keep(KeptMessage message) {
        effects.kept(message);
        applyKept(message);
    }

    @Nullable
    KeptMessage kept(long sequence) {
        return kept.isEmpty() ? null : kept.get(sequence);
    }

    void applyKept(KeptMessage message) {
        release(message.sequence());
        kept.put(message.sequence(), message);
        keptBytes += message.bytes().length;
        if (message.deadLetter() != null) {
            redriven.add(message.deadLetter());
        }
    }

    /** A message is about to stop being pending. */
    void settle(int entry) {
        if (pending.isDead(entry)) {
            failures.remove(pending.sequence(entry));
        }
        release(pending.sequence(entry));
    }

    private void release(long sequence) {
        KeptMessage message = kept(sequence);
        if (message != null) {
            kept.remove(sequence);
            keptBytes -= message.bytes().length;
            redriven.remove(message.deadLetter());
        }
    }

    /** No message is pending any more. */
    void clear() {
        failures.clear();
        kept.clear();
        redriven.clear();
        keptBytes = 0;
    }

    boolean isExcluded(long sequence) {
        return sequence <= lastExcluded && excluded.contains(sequence);
    }

    void applyDead(int entry, Failure failure) {
        pending.hold(entry, PendingMessages.DEAD);
        failures.put(pending.sequence(entry), failure);
    }

    void applyReceipt(UUID digest, boolean isSettled) {
        receipts.put(digest, isSettled);
    }

    void applyExcluded(long sequence, long delivered) {
        excluded.headSet(delivered).clear();
        excluded.add(sequence);
        lastExcluded = sequence;
    }

    /** Writes the records that rebuild this state. */
    void writeTo(ConsumerEffects records, long delivered) {
        failures.forEach(records::dead);
        receipts.writeTo(records);
        excluded.tailSet(delivered).forEach(sequence -> records.record(ConsumerEffects.EXCLUDED, sequence));
        kept.values().forEach(records::kept);
    }
}
