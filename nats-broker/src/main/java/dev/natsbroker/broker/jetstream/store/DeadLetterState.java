package dev.natsbroker.broker.jetstream.store;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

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

    /** Bounds the size of a snapshot. Older dead letters cannot be redriven. */
    private static final int RECEIPTS_MAX = 100_000;

    private final PendingMessages pending;
    private final ConsumerEffects effects;
    private final Map<Long, Failure> failures = new TreeMap<>();

    /** The digests of the stored dead letters, oldest first, and whether each was redriven. */
    private final Map<UUID, Boolean> receipts = new LinkedHashMap<>();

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

    /** Records that the dead letter with this digest was stored, or redriven. */
    public void receipt(UUID digest, boolean isRedriven) {
        effects.receipt(digest, isRedriven);
        applyReceipt(digest, isRedriven);
    }

    /** Whether this consumer has written a dead letter with this digest. */
    public boolean hasWritten(UUID digest) {
        return receipts.containsKey(digest);
    }

    /** Whether the dead letter with this digest was redriven. */
    public boolean isRedriven(UUID digest) {
        return receipts.getOrDefault(digest, false);
    }

    boolean isExcluded(long sequence) {
        return sequence <= lastExcluded && excluded.contains(sequence);
    }

    void applyDead(int entry, Failure failure) {
        pending.hold(entry, PendingMessages.DEAD);
        failures.put(pending.sequence(entry), failure);
    }

    void applyReceipt(UUID digest, boolean isRedriven) {
        receipts.put(digest, isRedriven);
        if (receipts.size() > RECEIPTS_MAX) {
            receipts.remove(receipts.keySet().iterator().next());
        }
    }

    void applyExcluded(long sequence, long delivered) {
        excluded.headSet(delivered).clear();
        excluded.add(sequence);
        lastExcluded = sequence;
    }

    /** Writes the records that rebuild this state. */
    void writeTo(ConsumerEffects records, long delivered) {
        failures.forEach(records::dead);
        receipts.forEach(records::receipt);
        excluded.tailSet(delivered).forEach(sequence -> records.record(ConsumerEffects.EXCLUDED, sequence));
    }
}
