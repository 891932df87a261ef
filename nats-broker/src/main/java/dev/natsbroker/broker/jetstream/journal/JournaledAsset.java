package dev.natsbroker.broker.jetstream.journal;

import dev.natsbroker.broker.disk.DiskFullException;
import java.io.IOException;

/** A stream (with its consumers) whose effects go through a {@link CommandLog}. Its lane calls every method. */
public interface JournaledAsset {
    /** The number of its entries; never used again for another asset. */
    long assetId();

    /** Logs what was applied already and is still to be logged: called before {@link #isDirty} and {@link #checkpoint}. */
    default void logAll() {}

    /** Whether it has changed since its last checkpoint. */
    boolean isDirty();

    /** Whether a checkpoint would release files: on a full disk such assets come first. */
    default boolean freesSpace() {
        return false;
    }

    /**
     * Captures everything that was applied so far, and returns the work that makes it durable without the journal: forcing files,
     * writing snapshots. The work runs on the sync thread; the asset may change meanwhile.
     *
     * @param position the journal's position now; a snapshot notes it, so that a replay knows what it holds already
     */
    CheckpointWork checkpoint(long position);

    /**
     * Makes durable what was found when it was opened: after a kill the operating system may show changes, above all of names, that a loss
     * of power would still undo. Called in a recovery, before the journal is released.
     */
    default void secure() throws IOException {}

    /** Applies an entry again after a crash. An entry that the asset holds already changes nothing. */
    void replay(byte type, byte[] bytes, int offset, int length, long position);

    /**
     * Looks at what may be an entry in a damaged piece of the journal, between entries that are replayed, and applies it if it proves to be
     * intact.
     *
     * @param position about where it stood
     * @param isMissing whether something shows that entries are missing there; otherwise it came after the last block, and most likely was
     *     never durable, or is from an older use of the file
     * @return whether it was intact
     */
    default boolean salvage(byte type, byte[] bytes, int offset, int length, long position, boolean isMissing) {
        return false;
    }

    /**
     * A damaged piece of the journal is over, with which entries of this asset may be lost.
     *
     * @param lost how many bytes of entries were not intact, whosever they were
     * @param unknown how many of them may have been of any asset
     */
    default void endSalvage(long lost, long unknown) {}

    /** What has to be written for a checkpoint. */
    interface CheckpointWork {
        /**
         * Makes it durable. Called on the sync thread, when the journal is durable up to the checkpoint's position.
         *
         * @throws DiskFullException if there is no space: it is abandoned, and another one made later
         * @throws IOException is fatal for the journal
         */
        void write() throws IOException;

        /** Called on the lane after {@link #write} has succeeded; that of other assets may have found no space. */
        default void done() {}

        /**
         * Called on the lane instead of {@link #done} if there was no space. The asset stays dirty; the next checkpoint asks it again.
         */
        default void abandoned() {}
    }
}
