package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.outbox.OutboxTable.Entry;
import dev.natsbroker.spring.outbox.table.Scope;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * Reads the table batch by batch, so that a row is read once to choose it and once to send it. Owned by the relay's thread.
 *
 * <p>Rows that a round does not get to would be read in every pass. So a key with many such rows is read by itself: only its first row while
 * that is parked or postponed, and otherwise as many as its last round has sent, or twice as many if that were all.
 */
final class Backlogs {
    private static final int LONG_BACKLOG = 32;
    /** Each costs two statements in a pass. */
    private static final int SLOW_KEYS_MAX = 16;
    /** So many fit into a batch even if they have the default maximum size. */
    private static final int FIRST_LIMIT = 8;

    private final OutboxTable table;
    private final Supplier<Scope> scope;
    private final LongPredicate mustWait;
    /** The keys that are read by themselves, and how many rows of each. */
    private final NavigableMap<Long, Integer> slowKeys = new TreeMap<>();
    /** As many rows as a batch takes, if they are as large as the last ones. */
    private int limit = FIRST_LIMIT;

    /** {@code mustWait} tells the keys that are known to be held, or whose rows of an earlier round still await their outcomes. */
    Backlogs(OutboxTable table, Supplier<Scope> scope, LongPredicate mustWait) {
        this.table = table;
        this.scope = scope;
        this.mustWait = mustWait;
    }

    /** The batch that begins at a key. */
    Batch from(long keyHash) {
        Integer ownLimit = slowKeys.get(keyHash);
        if (ownLimit != null) {
            return new Batch(
                    mustWait.test(keyHash) ? List.of() : dueRowsOf(keyHash, ownLimit), Batch.keyAfter(keyHash));
        }
        Long nextSlow = slowKeys.ceilingKey(keyHash);
        List<Entry> entries = read(keyHash, nextSlow == null ? Long.MAX_VALUE : nextSlow - 1, limit);
        Batch batch = Batch.of(entries, limit);
        rememberHeld(entries);
        adaptLimit(entries);
        return batch.nextKeyHash().isEmpty() && nextSlow != null
                ? new Batch(batch.ids(), OptionalLong.of(nextSlow))
                : batch;
    }

    private List<Long> dueRowsOf(long keyHash, int most) {
        List<Entry> entries = read(keyHash, keyHash, most);
        List<Long> due = Batch.of(entries, most).ids();
        if (due.isEmpty() && !entries.isEmpty()) {
            slowKeys.put(keyHash, 1);
            return due;
        }
        adaptLimit(entries);
        if (entries.size() < most || most >= limit) {
            slowKeys.remove(keyHash);
        } else {
            slowKeys.put(keyHash, Math.min(limit, 2 * most));
        }
        return due;
    }

    /** Keys that share a batch with many others stay together, because a batch for each would make them wait for each other. */
    void noteUnfinished(Batch batch, List<Round.Unfinished> keys) {
        for (Round.Unfinished key : keys) {
            if (slowKeys.containsKey(key.hash())) {
                if (key.sent() < key.rows()) {
                    slowKeys.put(key.hash(), Math.max(1, key.sent()));
                }
            } else if (key.rows() >= FIRST_LIMIT && 2 * key.rows() > batch.ids().size()) {
                remember(key.hash(), Math.max(1, key.sent()));
            }
        }
    }

    private List<Entry> read(long firstKeyHash, long lastKeyHash, int most) {
        return table.entries(scope.get(), firstKeyHash, lastKeyHash, most).stream()
                .map(entry -> mustWait.test(entry.keyHash())
                        ? new Entry(entry.id(), entry.keyHash(), entry.bytes(), true)
                        : entry)
                .toList();
    }

    private void rememberHeld(List<Entry> entries) {
        int behind = Math.min(LONG_BACKLOG, limit - 1);
        for (int i = 0; i + behind < entries.size(); i++) {
            Entry entry = entries.get(i);
            boolean isFirstOfKey = i == 0 || entries.get(i - 1).keyHash() != entry.keyHash();
            if (isFirstOfKey && entry.isHeld() && entries.get(i + behind).keyHash() == entry.keyHash()) {
                remember(entry.keyHash(), 1);
            }
        }
    }

    private void remember(long keyHash, int ownLimit) {
        if (slowKeys.size() < SLOW_KEYS_MAX) {
            slowKeys.put(keyHash, ownLimit);
        }
    }

    private void adaptLimit(List<Entry> entries) {
        if (!entries.isEmpty()) {
            long bytes = Math.max(1, entries.stream().mapToLong(Entry::bytes).sum());
            limit = (int) Math.max(1, Math.min(Batch.MAX_ROWS, (long) Batch.MAX_BYTES * entries.size() / bytes));
        }
    }
}
