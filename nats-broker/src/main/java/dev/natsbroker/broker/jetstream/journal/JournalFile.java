package dev.natsbroker.broker.jetstream.journal;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.DiskFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A file of a journal. The lane owns the fields and writes some blocks into the page cache. The sync thread writes the others with direct I/O,
 * syncs the file, preallocates zeros, and turns it into a spare once the lane has released it.
 */
final class JournalFile {
    private final Disk disk;
    private final DiskFile file;
    private final int pageBytes;

    /** No use of this file has held an entry before this position. */
    private final long firstPosition;

    /** The same file opened for direct I/O; null if it is not or cannot be. */
    private final @Nullable DiskFile uncached;

    private Path path;
    private FileId id;
    private long capacity;
    private long offset = BlockFormat.FILE_HEADER_BYTES;
    private long endPosition;

    /** The offset up to which the file has ever been written, with blocks or zeros. */
    private long writtenTo;

    /** What its blocks have left in blob files. It counts against the capacity, because a recovery has to replay it. */
    private long bytesInBlobs;

    private long zeroingFrom;
    private long zeroingTo;
    private boolean touched;
    private boolean isEnded;

    /** Owned by the sync thread: whether the file's current name is durable. */
    private boolean nameForced;

    /** Owned by the sync thread: whether a direct write has succeeded, or was rejected. */
    private boolean takesPages;

    private boolean refusesPages;

    /** The length of the file when it became a spare. */
    private long allocated;

    /** @param through whether to use direct I/O where the disk supports it */
    JournalFile(Disk disk, Path path, FileId id, long capacity, long firstPosition, boolean through)
            throws IOException {
        this.disk = disk;
        this.firstPosition = firstPosition;
        this.path = path;
        this.id = id;
        this.capacity = capacity;
        this.pageBytes = BlockFormat.pageBytes(disk);
        this.file = disk.open(path);
        this.uncached = through ? disk.openUncached(path, pageBytes) : null;
    }

    /** Cuts off a partial sector left by an earlier use, which would look like a journal that was truncated. */
    private void endWithASector(long most) throws IOException {
        long size = file.size();
        long kept = Math.min(size, most) / BlockFormat.SECTOR_BYTES * BlockFormat.SECTOR_BYTES;
        if (kept < size) {
            file.truncate(kept);
        }
    }

    /** The next offset at which a block can begin or end, depending on whether it uses direct I/O. */
    private long alignUp(long at, boolean through) {
        return through && uncached != null ? BlockFormat.pageUp(at, pageBytes) : BlockFormat.alignUp(at);
    }

    /**
     * Starts the file, or restarts it with a new identity. Neither header nor name is durable before the first sync. Whenever the process
     * dies, a file that is named as in use has its header.
     */
    void begin(FileId next, long nextCapacity) throws IOException {
        file.write(next.header(), 0);
        Path nextPath = path.resolveSibling(next.name(BlockFormat.IN_USE));
        if (!nextPath.equals(path)) {
            disk.move(path, nextPath);
        }
        path = nextPath;
        id = next;
        capacity = nextCapacity;
        offset = BlockFormat.FILE_HEADER_BYTES;
        bytesInBlobs = 0;
        isEnded = false;
        nameForced = false;
        disk.open(path.resolveSibling(id.name(BlockFormat.BEGUN))).close();
        writtenTo = Math.max(writtenTo, alignUp(BlockFormat.FILE_HEADER_BYTES, true));
    }

    FileId id() {
        return id;
    }

    boolean isInPlace() {
        return file.isAt(path);
    }

    long capacity() {
        return capacity;
    }

    /** The offset up to which the file has ever been written. */
    long writtenTo() {
        return writtenTo;
    }

    /** How much of its capacity is used. */
    long usedBytes() {
        return offset + bytesInBlobs;
    }

    /** The space that it takes, with what its blocks have in blob files. */
    long spaceBytes() {
        return writtenTo + bytesInBlobs;
    }

    /** Whether it takes no more blocks, although it is not full. */
    boolean isEnded() {
        return isEnded;
    }

    void end() {
        isEnded = true;
    }

    /** Whether it may hold entries before {@code position}, if only as the remains of an earlier use. */
    boolean mayHoldEntriesBefore(long position) {
        return firstPosition < position;
    }

    /** The offset of the next block. */
    long offset() {
        return offset;
    }

    /** The position after the last block. */
    long endPosition() {
        return endPosition;
    }

    /**
     * Finds the offset for a block; returns whether it fits.
     *
     * @param through whether it will be written with direct I/O
     */
    boolean ensureCapacity(long blockBytes, boolean through) {
        offset = alignUp(offset, through);
        // Zeros are being written there and would overwrite the block. The gap only costs space: the reader follows
        // positions.
        if (offset < zeroingTo && offset + blockBytes > zeroingFrom) {
            offset = zeroingTo;
        }
        return usedBytes() + blockBytes <= capacity;
    }

    /** Whether a running sync or preallocation is writing with direct I/O. */
    boolean isWrittenPastCache(boolean forceRuns) {
        return uncached != null && (forceRuns || zeroingTo > 0);
    }

    /** The end of the buffered write of a block that ends at {@code end}. */
    long endOfWrite(long end) {
        return uncached != null ? BlockFormat.pageUp(end, pageBytes) : end;
    }

    /** Writes a block into the page cache. */
    void write(ByteBuffer block, long at) throws IOException {
        try {
            file.write(block, at);
        } catch (DiskFullException e) {
            forget(at);
            throw e;
        }
    }

    /** Invalidates a block that was only partly written for lack of space, which the next start would take for damage. */
    private void forget(long at) throws IOException {
        if (file.size() >= at + BlockFormat.BLOCK_HEADER_BYTES) {
            file.write(ByteBuffer.allocate(BlockFormat.BLOCK_HEADER_BYTES), at);
        }
    }

    /**
     * Writes a block with direct I/O, if possible.
     *
     * @param wholePages the block, padded to whole pages
     * @param length the length without padding
     */
    void writeThrough(ByteBuffer wholePages, long at, int length) throws IOException {
        if (!writePages(wholePages, at)) {
            write(wholePages.limit(length).position(0), at);
        }
    }

    /** On the sync thread: writes with direct I/O; false if the file system rejects the write although it accepted the open option. */
    private boolean writePages(ByteBuffer pages, long at) throws IOException {
        if (uncached == null || refusesPages) {
            return false;
        }
        try {
            uncached.write(pages, at);
            takesPages = true;
        } catch (DiskFullException e) {
            forget(at);
            throw e;
        } catch (IOException e) {
            if (takesPages) {
                throw e;
            }
            refusesPages = true;
        }
        return takesPages;
    }

    /** Advances past the block that was placed at {@link #offset}. */
    void advance(BlockWriter block, boolean through, long position) {
        offset = alignUp(offset + block.blockBytes(), through);
        bytesInBlobs += BlockFormat.BLOCK_HEADER_BYTES + block.entryBytes() - block.blockBytes();
        writtenTo = Math.max(writtenTo, alignUp(offset, true));
        endPosition = position;
    }

    /** Marks the file for the next sync; false if it was already marked. */
    boolean touch() {
        boolean first = !touched;
        touched = true;
        return first;
    }

    void untouch() {
        touched = false;
    }

    /** Clears the mark if the file holds nothing after {@code position}; returns whether that is the case. */
    boolean untouchIfNeedless(long position) {
        touched &= endPosition > position;
        return !touched;
    }

    /** Plans to zero the next chunk if less than {@code ahead} of preallocated space is left. */
    boolean planZeros(long chunk, long ahead) {
        if (zeroingTo > 0 || writtenTo >= capacity || writtenTo - offset >= ahead) {
            return false;
        }
        zeroingFrom = writtenTo;
        zeroingTo = Math.min(alignUp(capacity, true), writtenTo + alignUp(chunk, true));
        return true;
    }

    /** On the sync thread: writes the planned zeros. */
    void writeZeros(ByteBuffer zeros) throws IOException {
        for (long at = zeroingFrom; at < zeroingTo; at += zeros.capacity()) {
            zeros.clear().limit((int) Math.min(zeros.capacity(), zeroingTo - at));
            if (!writePages(zeros, at)) {
                file.write(zeros.position(0), at);
            }
        }
    }

    /** Called when the planned zeroing has finished. */
    void zerosDone(boolean written) {
        if (written) {
            writtenTo = Math.max(writtenTo, zeroingTo);
        }
        zeroingFrom = 0;
        zeroingTo = 0;
    }

    /** On the sync thread: makes all earlier writes and the file name durable. */
    void force() throws IOException {
        file.force();
        if (!nameForced) {
            disk.syncDirectory(Objects.requireNonNull(path.getParent()));
            nameForced = true;
        }
    }

    /** On the sync thread: renames the file to a spare, keeping at most {@code most} bytes. Returns false if it cannot be renamed. */
    boolean retire(long most) throws IOException {
        endWithASector(most);
        allocated = file.size();
        Path spare = path.resolveSibling(id.name(BlockFormat.SPARE));
        try {
            disk.delete(path.resolveSibling(id.name(BlockFormat.BEGUN)));
            disk.move(path, spare);
        } catch (IOException e) {
            return false;
        }
        path = spare;
        return true;
    }

    /** Called once the file is a spare: planned writes may have run out of space, or been truncated. */
    void retired() {
        writtenTo = Math.min(writtenTo, alignUp(allocated, true));
        bytesInBlobs = 0;
    }

    /** On the sync thread, or after it has terminated. */
    void close() throws IOException {
        if (uncached != null) {
            uncached.close();
        }
        file.close();
    }

    /** On the sync thread. */
    void delete() throws IOException {
        close();
        disk.discard(path.resolveSibling(id.name(BlockFormat.BEGUN)), path);
    }
}
