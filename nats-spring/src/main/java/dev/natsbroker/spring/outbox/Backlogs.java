package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.outbox.OutboxTable.Entry;
import java.util.List;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.function.LongPredicate;

/**
 * Reads the table batch by batch, so that a row is read once to choose it and once to send it. Owned by the relay's thread.
 *
 * <p>The rows behind a parked or postponed one cannot be sent, and would be read in every pass. So of a key with many such rows only the first is
 * read, until that is due.
 */
final class Backlogs {
    private static final int LONG_BACKLOG = 32;
    /** Each costs two statements in a pass. */
    private static final int HELD_KEYS_MAX = 16;

    private final OutboxTable table;
    private final LongPredicate isInFlight;
    private final NavigableSet<Long> heldKeys = new TreeSet<>();
    /** Lower while the rows are so large that a batch takes only a few. */
    private int limit = Batch.MAX_ROWS;

    /** {@code isInFlight} tells the keys whose rows of an earlier round still await their outcomes. */
    Backlogs(OutboxTable table, LongPredicate isInFlight) {
        this.table = table;
        this.isInFlight = isInFlight;
    }

    boolean isEmpty() {
        return table.entries(Long.MIN_VALUE, Long.MAX_VALUE, 1).isEmpty();
    }

    /** The batch that begins at a key. */
    Batch from(long keyHash) {
        if (heldKeys.contains(keyHash)) {
            if (read(keyHash, keyHash, 1).stream().anyMatch(Entry::isHeld)) {
                return new Batch(List.of(), Batch.keyAfter(keyHash));
            }
            heldKeys.remove(keyHash);
        }
        Long nextHeld = heldKeys.ceiling(keyHash);
        List<Entry> entries = read(keyHash, nextHeld == null ? Long.MAX_VALUE : nextHeld - 1, limit);
        Batch batch = Batch.of(entries, limit);
        rememberHeld(entries);
        limit = limitAfter(entries);
        return batch.nextKeyHash().isEmpty() && nextHeld != null
                ? new Batch(batch.ids(), OptionalLong.of(nextHeld))
                : batch;
    }

    private List<Entry> read(long firstKeyHash, long lastKeyHash, int most) {
        return table.entries(firstKeyHash, lastKeyHash, most).stream()
                .map(entry -> isInFlight.test(entry.keyHash())
                        ? new Entry(entry.id(), entry.keyHash(), entry.bytes(), true)
                        : entry)
                .toList();
    }

    private void rememberHeld(List<Entry> entries) {
        for (int i = 0; i + LONG_BACKLOG < entries.size() && heldKeys.size() < HELD_KEYS_MAX; i++) {
            Entry entry = entries.get(i);
            boolean isFirstOfKey = i == 0 || entries.get(i - 1).keyHash() != entry.keyHash();
            if (isFirstOfKey && entry.isHeld() && entries.get(i + LONG_BACKLOG).keyHash() == entry.keyHash()) {
                heldKeys.add(entry.keyHash());
            }
        }
    }

    private static int limitAfter(List<Entry> entries) {
        long bytes = entries.stream().mapToLong(Entry::bytes).sum();
        return bytes == 0
                ? Batch.MAX_ROWS
                : (int) Math.max(1, Math.min(Batch.MAX_ROWS, (long) Batch.MAX_BYTES * entries.size() / bytes));
    }
}
