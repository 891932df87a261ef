package dev.natsbroker.broker.jetstream.journal;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The findings of a recovery.
 *
 * @param entries the number of entries replayed to assets
 * @param skippedEntries the number skipped because their asset does not exist
 * @param skippedAssets the position of the last skipped entry, by asset id
 * @param damages ranges that were once durable and could not be read
 * @param mended damage that caused no loss: one line for each
 * @param tornBlocks the number of incomplete blocks: the last write before a power loss, or damage
 * @param cutBytes bytes of intact entries that were dropped because they follow an unsynced gap; they were never acknowledged to a client
 * @param foreignFiles files that the journal did not create; they were left untouched
 */
public record RecoveryReport(
        long entries,
        long skippedEntries,
        Map<Long, Long> skippedAssets,
        List<Damage> damages,
        List<String> mended,
        int tornBlocks,
        long cutBytes,
        List<Path> foreignFiles) {
    /** Makes the collections unmodifiable. */
    public RecoveryReport {
        skippedAssets = Map.copyOf(skippedAssets);
        damages = List.copyOf(damages);
        mended = List.copyOf(mended);
        foreignFiles = List.copyOf(foreignFiles);
    }

    /**
     * A range of the journal that was durable but cannot be read in full; individual entries may have been salvaged.
     *
     * @param lane the directory
     * @param from the position where the gap begins
     * @param to the position where it ends
     * @param description for the log
     */
    public record Damage(Path lane, long from, long to, String description) {
        /** How many bytes of entries are lost. */
        public long bytes() {
            return to - from;
        }

        /** Returns a copy with an extended description. */
        Damage with(String more) {
            return new Damage(lane, from, to, description + more);
        }
    }
}
