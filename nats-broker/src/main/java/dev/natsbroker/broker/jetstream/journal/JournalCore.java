package dev.natsbroker.broker.jetstream.journal;

import org.jspecify.annotations.Nullable;

/** What the parts of a {@link Journal} need of it. On the lane, but for {@link #failFromSync}. */
interface JournalCore {
    Journal.Setup setup();

    default JournalOptions options() {
        return setup().options();
    }

    default JournalExecutor lane() {
        return setup().lane();
    }

    default SyncExecutor sync() {
        return setup().sync();
    }

    boolean hasFailed();

    boolean isClosing();

    /** Whether there is no space at the moment. */
    boolean isFull();

    @Nullable
    JournalFile currentFile();

    /** Whether there are files before the current one: a checkpoint releases them. */
    boolean hasOlderFiles();

    /** Lets the device have what was appended, unless a force runs. */
    void requestForce();

    /** Whether the last force found no space for all that it had to write. */
    boolean lacksSpace();

    /** A force has found no space for what it had to write. */
    void foundNoSpace();

    /** The position after the last entry. */
    long position();

    /** Up to where the device has everything. */
    long forced();

    /** The device has everything up to {@code position}. */
    void onForced(long position);

    /** Has what was appended written, unless it lacks space: see {@link Journal#commit}. */
    void commit();

    /** The same, and begins a checkpoint. */
    void checkpoint();

    /** A checkpoint has ended: with success, or because there was no space. */
    void checkpointDone(boolean success);

    /** Something that a close waits for has ended. */
    void stepEnded();

    /** Makes a checkpoint in the place of what the journal has no space for; false if a force or another one has to end first. */
    boolean standIn();

    /**
     * Such a checkpoint has ended.
     *
     * @param position everything up to here is durable without the journal
     * @param all whether that is everything that the checkpoint was to hold
     */
    void covered(long position, boolean all);

    /** Tries again, after a while, what found no space. */
    void retryLater();

    /** Something has failed for good; {@code what} says which part of the journal. */
    void fail(String what, Throwable cause);

    /** On the sync thread: {@code what} has failed; throws on what is no exception. */
    void failFromSync(String what, Throwable cause);
}
