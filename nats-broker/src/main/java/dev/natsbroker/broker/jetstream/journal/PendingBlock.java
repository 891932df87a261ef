package dev.natsbroker.broker.jetstream.journal;

import dev.natsbroker.broker.jetstream.blob.StubWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Entries that were appended but not yet placed in a file. They are placed as a block that the next sync writes, or that is written
 * immediately. Owned by the lane.
 */
final class PendingBlock {
    /** After a stub, this many blocks preallocate nothing: a sync that grows a blob file gains nothing from it, and the zeros are bytes too. */
    private static final int BLOCKS_WITHOUT_ZEROS = 64;

    private final JournalFiles files;
    private final GroupCommit group;
    private final Preallocation preallocation;
    private final JournalBudget.Share share;
    private final StubWriter stubs;
    private int blocksUntilZeros;
    private BlockWriter block;
    /** The entries before {@link #block} that a running {@link FullDiskCheckpoint} is to replace. */
    private @Nullable BlockWriter cutOff;

    private boolean fileFull;
    private long position;

    PendingBlock(
            JournalFiles files,
            GroupCommit group,
            Preallocation preallocation,
            JournalBudget.Share share,
            long position) {
        this.files = files;
        this.group = group;
        this.preallocation = preallocation;
        this.share = share;
        this.stubs = new StubWriter(files.blobs(), 0);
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
            BlockWriter stub = stubOfBlock();
            BlockWriter other = stub == null ? group.nextBlock() : stub;
            BlockWriter stored = stub == null ? block : stub;
            JournalFile file;
            try {
                file = place(stored, true);
            } catch (IOException e) {
                group.giveBack(other);
                throw e;
            }
            group.add(stored, file, position);
            advance(stored, file, true);
            if (stub == null) {
                block = other;
            } else {
                block.clear();
            }
        }
    }

    /** Writes the entries now, into the page cache. */
    void write() throws IOException {
        if (!block.isEmpty()) {
            BlockWriter stub = stubOfBlock();
            BlockWriter stored = stub == null ? block : stub;
            try {
                JournalFile file = place(stored, false);
                stored.write();
                group.written(file, position);
                advance(stored, file, false);
            } finally {
                if (stub != null) {
                    group.giveBack(stub);
                }
            }
            block.clear();
        }
    }

    /** Moves the large records to blob files; null if there are none. The block stays as it is, because it may yet have to wait for space. */
    private @Nullable BlockWriter stubOfBlock() throws IOException {
        files.endBlobsIfErased();
        int length = stubs.isWorthScanning(block.entryBytes(), block.longestEntry())
                ? stubs.move(position, block.entries(), true, true)
                : 0;
        if (length == 0) {
            return null;
        }
        BlockWriter stub = group.nextBlock();
        stub.putStubOf(block, stubs, length);
        return stub;
    }

    private JournalFile place(BlockWriter stored, boolean through) throws IOException {
        JournalFile file = fileFor(stored.blockBytes(), through);
        stored.place(file, group.placed(), group.forced());
        return file;
    }

    private JournalFile fileFor(int bytes, boolean through) throws IOException {
        JournalFile current = files.current();
        if (current != null && files.takesBlocks(current)) {
            if (current.ensureCapacity(bytes, through)) {
                return current;
            }
            fileFull = true;
            share.filledFile();
        }
        JournalFile next = files.next(bytes, group.placed());
        next.ensureCapacity(bytes, through);
        return next;
    }

    private void advance(BlockWriter stored, JournalFile file, boolean through) {
        long before = file.usedBytes();
        file.advance(stored, through, position);
        share.placed(file.usedBytes() - before);
        blocksUntilZeros = stored.isStub() ? BLOCKS_WITHOUT_ZEROS : Math.max(0, blocksUntilZeros - 1);
        if (blocksUntilZeros == 0) {
            preallocation.keep(file);
        }
    }
}
