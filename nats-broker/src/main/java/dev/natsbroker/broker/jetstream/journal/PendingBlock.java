package dev.natsbroker.broker.jetstream.journal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Entries that were appended but not yet placed in a file. They are placed as a block that the next sync writes, or that is written
 * immediately. Owned by the lane.
 */
final class PendingBlock {
    private final JournalFiles files;
    private final GroupCommit group;
    private final Preallocation preallocation;
    private BlockWriter block;
    /** The entries before {@link #block} that a running {@link FullDiskCheckpoint} is to replace. */
    private @Nullable BlockWriter cutOff;

    private boolean fileFull;
    private long position;

    PendingBlock(JournalFiles files, GroupCommit group, Preallocation preallocation, long position) {
        this.files = files;
        this.group = group;
        this.preallocation = preallocation;
        this.block = group.nextBlock();
        this.position = position;
    }

    /** The position after the last entry. */
    long position() {
        return position;
    }

    boolean isEmpty() {
        return block.isEmpty() && cutOff == null;
    }

    /** Separates the entries so far from those that follow. */
    void cut() {
        BlockWriter next = group.nextBlock();
        cutOff = block;
        block = next;
    }

    /** Undoes {@link #cut}; false if the entries are too many to keep in memory. */
    boolean rejoin() {
        BlockWriter first = cutOff;
        if (first == null) {
            return true;
        }
        if (!first.addAll(block)) {
            return false;
        }
        group.reuse(new ArrayList<>(List.of(block)));
        block = first;
        cutOff = null;
        return true;
    }

    /** Discards the entries before the cut, which a checkpoint has made durable. */
    void dropCut() {
        BlockWriter needless = cutOff;
        cutOff = null;
        if (needless != null) {
            group.reuse(new ArrayList<>(List.of(needless)));
        }
    }

    /** Whether an entry fits without {@link #growFor}. */
    boolean fits(int length) {
        return block.fits(length);
    }

    /** Grows the buffer; false if too much is already buffered. */
    boolean growFor(int length) {
        return block.growFor(length);
    }

    /** See {@link BlockWriter#extendFor}. */
    boolean extendFor(int length) {
        return block.extendFor(length);
    }

    /** Adds an entry, which has to fit; returns the position after it. */
    long add(long asset, byte type, byte[] bytes, int offset, int length) {
        block.add(asset, type, bytes, offset, length);
        position += BlockFormat.ENTRY_HEADER_BYTES + length;
        return position;
    }

    /** Whether a file has filled up since the last call. */
    boolean hasFilledAFile() {
        boolean was = fileFull;
        fileFull = false;
        return was;
    }

    /** Hands the entries to the next sync, which writes them with direct I/O. */
    void passOn() throws IOException {
        if (!block.isEmpty()) {
            BlockWriter next = group.nextBlock(); // first: there may be no memory for it
            JournalFile file;
            try {
                file = place(true);
            } catch (IOException e) {
                group.giveBack(next);
                throw e;
            }
            group.add(block, file, position);
            advance(file, true);
            block = next;
        }
    }

    /** Writes the entries now, into the page cache. */
    void write() throws IOException {
        if (!block.isEmpty()) {
            JournalFile file = place(false);
            block.write();
            group.written(file, position);
            advance(file, false);
            block = group.after(block);
        }
    }

    private JournalFile place(boolean through) throws IOException {
        JournalFile file = fileFor(block.blockBytes(), through);
        block.place(file, group.placed(), group.forced());
        return file;
    }

    private JournalFile fileFor(int bytes, boolean through) throws IOException {
        JournalFile current = files.current();
        if (current != null && !files.isErased(current)) {
            if (current.ensureCapacity(bytes, through)) {
                return current;
            }
            fileFull = true;
        }
        JournalFile next = files.next(bytes, group.placed());
        next.ensureCapacity(bytes, through);
        return next;
    }

    private void advance(JournalFile file, boolean through) {
        file.advance(block.blockBytes(), through, position);
        preallocation.keep(file);
    }
}
