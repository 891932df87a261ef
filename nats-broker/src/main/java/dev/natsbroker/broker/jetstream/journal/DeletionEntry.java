package dev.natsbroker.broker.jetstream.journal;

import java.util.Set;
import java.util.TreeSet;

/**
 * The entry that tells a recovery that an asset was deleted, and is not merely missing. It is empty, and has the complement of the asset's id,
 * which no asset has: so every release skips it.
 */
public final class DeletionEntry {
    private DeletionEntry() {}

    /** Returns the position after the entry. */
    public static long append(CommandLog log, long asset) {
        return log.append(~asset, (byte) 0, new byte[0], 0, 0);
    }

    /** Of the ids of skipped entries, those of assets that were not deleted. */
    public static Set<Long> undeleted(Set<Long> skipped) {
        Set<Long> undeleted = new TreeSet<>(skipped);
        undeleted.removeIf(id -> id < 0 || skipped.contains(~id));
        return undeleted;
    }
}
