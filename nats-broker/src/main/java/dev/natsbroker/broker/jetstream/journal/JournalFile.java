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
 * A file of a journal. The lane owns the fields and writes blocks into the page cache; the sync thread writes the others past it, forces
 * the file, writes zeros ahead, and makes it a spare when the lane has released it.
 */
final class JournalFile {
    private final Disk disk;
    private final DiskFile file;
    /** The same file past the page cache, null if it is not or cannot be opened so. */
    private final @Nullable DiskFile uncached;

    private Path path;
    private FileId id;
    private long capacity;
    private long offset = BlockFormat.FILE_HEADER_BYTES;
    private long endPosition;

    /** Up to where the file has been written before, by blocks or by zeros. */
    private long writtenTo;

    private long zeroingFrom;
    private long zeroingTo;
    private boolean touched;

    /** The sync thread's: whether the file's present name is durable. */
    private boolean nameForced;

    /** The sync thread's: whether something was written past the page cache, or refused. */
    private boolean takesPages;

    private boolean refusesPages;

    /** How long the file was when it became a spare. */
    private long allocated;

    /** @param through whether it is written past the page cache where the disk can do so */
    JournalFile(Disk disk, Path path, FileId id, long capacity, boolean through) throws IOException {
        this.disk = disk;
        this.path = path;
        this.id = id;
        this.capacity = capacity;
        this.file = disk.open(path);
        endWithASector(Long.MAX_VALUE);
        this.uncached = through ? disk.openUncached(path, BlockFormat.PAGE_BYTES) : null;
        this.writtenTo = alignUp(file.size(), true);
    }

    /** Cuts off what an earlier use has left of a sector: its end would be taken for that of a journal that somebody has cut short. */
    private void endWithASector(long most) throws IOException {
        long size = file.size();
        long kept = Math.min(size, most) / BlockFormat.SECTOR_BYTES * BlockFormat.SECTOR_BYTES;
        if (kept < size) {
            file.truncate(kept);
        }
    }

    /** The next offset at which a block, written past the page cache or not, can begin or end. */
    private long alignUp(long at, boolean through) {
        return through && uncached != null ? BlockFormat.pageUp(at) : BlockFormat.alignUp(at);
    }

    /**
     * Begins the file, or begins it again under another identity. Neither header nor name is durable before the first force. Whenever the
     * process ends, a file with the name of one in use has its header.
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
        nameForced = false;
        disk.open(path.resolveSibling(id.name(BlockFormat.BEGUN))).close();
        writtenTo = Math.max(writtenTo, alignUp(BlockFormat.FILE_HEADER_BYTES, true));
    }

    FileId id() {
        return id;
    }

    long capacity() {
        return capacity;
    }

    /** Where the next block goes. */
    long offset() {
        return offset;
    }

    /** The position after the last block. */
    long endPosition() {
        return endPosition;
    }

    /** Up to where the file has been written before. */
    long writtenTo() {
        return writtenTo;
    }

    /**
     * Finds the place for a block, and tells whether there is one.
     *
     * @param through whether it will be written past the page cache
     */
    boolean ensureCapacity(long blockBytes, boolean through) {
        offset = alignUp(offset, through);
        // Zeros are on their way there at this moment and would wipe the block out.
        // The gap costs nothing but space: the reader goes by positions.
        if (offset < zeroingTo && offset + blockBytes > zeroingFrom) {
            offset = zeroingTo;
        }
        return offset + blockBytes <= capacity;
    }

    /** Whether a force that runs, or zeros on their way, are written past the page cache. */
    boolean isWrittenPastCache(boolean forceRuns) {
        return uncached != null && (forceRuns || zeroingTo > 0);
    }

    /** Up to where a block that ends at {@code end} is written into the page cache. */
    long endOfWrite(long end) {
        return uncached != null ? BlockFormat.pageUp(end) : end;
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

    /** The part of a block that there was space for would be taken for damage by the next start. */
    private void forget(long at) throws IOException {
        if (file.size() >= at + BlockFormat.BLOCK_HEADER_BYTES) {
            file.write(ByteBuffer.allocate(BlockFormat.BLOCK_HEADER_BYTES), at);
        }
    }

    /**
     * Writes a block past the page cache, if that is possible.
     *
     * @param wholePages the block with what fills its last page
     * @param length of the block alone
     */
    void writeThrough(ByteBuffer wholePages, long at, int length) throws IOException {
        if (!writePages(wholePages, at)) {
            write(wholePages.limit(length).position(0), at);
        }
    }

    /** On the sync thread: writes past the page cache; false if the file system refuses that, though it has opened the file for it. */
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

    /** The block at {@link #offset} has its place. */
    void advance(long blockBytes, boolean through, long position) {
        offset = alignUp(offset + blockBytes, through);
        writtenTo = Math.max(writtenTo, alignUp(offset, true));
        endPosition = position;
    }

    /** Marks the file for the next force; false if it was. */
    boolean touch() {
        boolean first = !touched;
        touched = true;
        return first;
    }

    void untouch() {
        touched = false;
    }

    /** Takes the mark away if the file holds nothing after {@code position}; whether it was so. */
    boolean untouchIfNeedless(long position) {
        touched &= endPosition > position;
        return !touched;
    }

    /** Plans to write the next chunk with zeros, if there is less than {@code ahead} left before space that was never written. */
    boolean planZeros(long chunk, long ahead) {
        if (zeroingTo > 0 || writtenTo >= capacity || writtenTo - offset >= ahead) {
            return false;
        }
        zeroingFrom = writtenTo;
        zeroingTo = Math.min(alignUp(capacity, true), writtenTo + alignUp(chunk, true));
        return true;
    }

    /** On the sync thread: does what was planned. */
    void writeZeros(ByteBuffer zeros) throws IOException {
        for (long at = zeroingFrom; at < zeroingTo; at += zeros.capacity()) {
            zeros.clear().limit((int) Math.min(zeros.capacity(), zeroingTo - at));
            if (!writePages(zeros, at)) {
                file.write(zeros.position(0), at);
            }
        }
    }

    /** What was planned is over. */
    void zerosDone(boolean written) {
        if (written) {
            writtenTo = Math.max(writtenTo, zeroingTo);
        }
        zeroingFrom = 0;
        zeroingTo = 0;
    }

    /** On the sync thread: makes everything that was written before durable, with the name. */
    void force() throws IOException {
        file.force();
        if (!nameForced) {
            disk.syncDirectory(Objects.requireNonNull(path.getParent()));
            nameForced = true;
        }
    }

    /** On the sync thread: takes the name of a spare, of which no more than {@code most} bytes are kept. */
    void retire(long most) throws IOException {
        endWithASector(most);
        allocated = file.size();
        Path spare = path.resolveSibling(id.name(BlockFormat.SPARE));
        disk.move(path, spare);
        path = spare;
        disk.delete(path.resolveSibling(id.name(BlockFormat.BEGUN)));
    }

    /** The file is a spare: what was to be written may have found no space, or was cut off. */
    void retired() {
        writtenTo = Math.min(writtenTo, alignUp(allocated, true));
    }

    /** On the sync thread, or when it has ended. */
    void close() throws IOException {
        if (uncached != null) {
            uncached.close();
        }
        file.close();
    }

    /** On the sync thread. */
    void delete() throws IOException {
        close();
        disk.delete(path.resolveSibling(id.name(BlockFormat.BEGUN)));
        disk.delete(path);
    }
}
