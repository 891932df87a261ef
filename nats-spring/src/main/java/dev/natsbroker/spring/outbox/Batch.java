package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.outbox.OutboxTable.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * The rows of one round, and the key at which the next batch begins.
 *
 * <p>Batches go through the keys in turn, and a key that does not fit continues only in the next pass. So neither a busy key nor a blocked one
 * takes more than one batch of a pass, however many rows it has. No position outlasts a pass: ids are drawn before the commit, so a cursor on
 * them would skip rows.
 *
 * @param nextKeyHash empty at the end of the pass
 */
record Batch(List<Long> ids, OptionalLong nextKeyHash) {
    static final int MAX_ROWS = 500;
    static final int MAX_BYTES = 8 * 1024 * 1024;

    /** Chooses from up to {@code limit} entries in the order of key and id. */
    static Batch of(List<Entry> entries, int limit) {
        List<Long> ids = new ArrayList<>();
        long bytes = 0;
        Entry held = null;
        for (Entry entry : entries) {
            if (entry.isHeld()) {
                held = entry;
            }
            if (held == null || held.keyHash() != entry.keyHash()) {
                ids.add(entry.id());
                bytes += entry.bytes();
            }
            if (bytes >= MAX_BYTES) {
                return new Batch(ids, keyAfter(entry.keyHash()));
            }
        }
        return new Batch(
                ids,
                entries.size() < limit
                        ? OptionalLong.empty()
                        : keyAfter(entries.get(limit - 1).keyHash()));
    }

    static OptionalLong keyAfter(long keyHash) {
        return keyHash == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(keyHash + 1);
    }
}
