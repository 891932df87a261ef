package dev.natsbroker.broker.jetstream.journal;

import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.jetstream.blob.BlobFiles;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/** A stream (with its consumers) whose effects go through a {@link CommandLog}. Its lane calls every method. */
public interface JournaledAsset {
    /** The id in its entries; never reused for another asset. */
    long assetId();

    /** Logs changes that were applied but not yet logged. Called before {@link #isDirty} and {@link #checkpoint}. */
    default void logAll() {}

    /** Whether it has changed since its last checkpoint. */
    boolean isDirty();

    /** Whether a checkpoint would release files: on a full disk such assets come first. */
    default boolean freesSpace() {
        return false;
    }

    /** About how much space of removed messages the next checkpoints would free. */
    default long reclaimableBytes() {
        return 0;
    }

    /** About how much more they would free after {@link #requestShrink}. */
    default long excessBytes() {
        return 0;
    }

    /** Has the next checkpoint also rewrite the files that a busy asset leaves alone, because that costs more writes. */
    default void requestShrink() {}

    /** Has the assets with the most excess shrink, until the others have at most {@code allowedBytes} together. Returns whether any has to. */
    static boolean limitExcess(Collection<? extends JournaledAsset> assets, long allowedBytes) {
        record Excess(JournaledAsset asset, long bytes) {}
        List<Excess> ascending = assets.stream()
                .map(asset -> new Excess(asset, asset.excessBytes()))
                .filter(excess -> excess.bytes > 0)
                .sorted(Comparator.comparingLong(Excess::bytes))
                .toList();
        long total = 0;
        for (Excess excess : ascending) {
            total += excess.bytes;
            if (total > allowedBytes) {
                excess.asset.requestShrink();
            }
        }
        return total > allowedBytes;
    }

    /**
     * Captures everything that was applied so far, and returns the work that makes it durable without the journal: syncing files, writing
     * snapshots. The work runs on the sync thread; the asset may change meanwhile.
     *
     * @param position the journal's current position; a snapshot records it, so that a replay can skip what the snapshot contains
     */
    CheckpointWork checkpoint(long position);

    /**
     * Syncs the state that was found at opening: after a kill, the operating system may show changes, especially to directories, that a power
     * loss would still undo. Called during recovery, before the journal is released.
     */
    default void secure() throws IOException {}

    /** Names the files in which the records of the entries that follow are, until the replay ends. */
    default void replayWith(BlobFiles blobs) {}

    /** Replays an entry after a crash. An entry that the asset already contains has no effect. */
    void replay(byte type, byte[] bytes, int offset, int length, long position);

    /**
     * Examines a candidate entry from a damaged range of the journal, in replay order, and applies it if it proves to be intact.
     *
     * @param position its approximate position
     * @param isMissing whether entries are known to be missing there; otherwise it follows the last block, and most likely was never durable
     *     or is from an earlier use of the file
     * @return whether it was intact
     */
    default boolean salvage(byte type, byte[] bytes, int offset, int length, long position, boolean isMissing) {
        return false;
    }

    /**
     * Called at the end of a damaged range in which entries of this asset may have been lost.
     *
     * @param lost the bytes of entries that were not intact, of whichever asset
     * @param unknown how many of those may have belonged to any asset
     */
    default void endSalvage(long lost, long unknown) {}

    /** The writes of one asset for a checkpoint. */
    interface CheckpointWork {
        /**
         * Makes the captured state durable. Called on the sync thread, when the journal is durable up to the checkpoint's position.
         *
         * @throws DiskFullException if there is no space: the checkpoint is abandoned and retried later
         * @throws IOException is fatal for the journal
         */
        void write() throws IOException;

        /** Called on the lane after {@link #write} has succeeded; other assets may have run out of space. */
        default void done() {}

        /** Called on the lane instead of {@link #done} if there was no space. The asset stays dirty; the next checkpoint captures it again. */
        default void abandoned() {}
    }
}
