package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.jetstream.store.file.format.BlockRewrite;
import dev.natsbroker.broker.jetstream.store.file.format.CompressedSegment;
import dev.natsbroker.broker.jetstream.store.file.format.DamagedFileException;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.jetstream.store.file.format.RecordCodec;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentFile;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentScan;
import dev.natsbroker.broker.jetstream.store.file.format.SequenceSet;
import dev.natsbroker.broker.jetstream.store.file.lsm.IndexMemory;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Overwrites deleted messages in a segment, and removes the subjects that only they had from its index file. Captured on the stream's lane, and
 * run on the sync thread once the deletions are durable.
 *
 * <p>A compressed file is replaced by a copy under the same name. Its next generation would not do: the old one would stay until another checkpoint,
 * and the log would no longer have the erasure to repeat after a crash.
 */
final class SegmentErasure {
    /** The columns of the segment's index. */
    private record Rows(int[] offsets, int[] sizes) {
        static Rows copyOf(int[] offsets, int[] sizes, int entries) {
            return new Rows(Arrays.copyOf(offsets, entries), Arrays.copyOf(sizes, entries));
        }
    }

    private interface RecordAction {
        /** @param limit where the next message begins */
        void erase(int entry, int offset, int limit) throws IOException;
    }

    /** A record is at most this much longer than its accounted size. */
    private static final int UNACCOUNTED_BYTES = 2;

    private final StoreContext context;
    private final IndexMemory memory;
    private final long first;
    private final SequenceSet sequences;
    private final Deletions deleted;
    private final int generation;
    private final int written;
    private final boolean isCompressed;
    private final boolean isDamaged;

    /** Null if the index is not in memory. */
    private final @Nullable Rows loadedRows;

    /** @param sequences those to erase; live ones among them are skipped */
    SegmentErasure(StoreContext context, IndexMemory memory, Segment segment, SequenceSet sequences) {
        SegmentIndex index = segment.index;
        this.context = context;
        this.memory = memory;
        this.first = segment.first;
        this.sequences = sequences;
        this.deleted = segment.deleted.copy();
        this.generation = segment.generation;
        this.written = segment.written;
        this.isCompressed = segment.compressed;
        this.isDamaged = segment.damaged;
        this.loadedRows = index == null ? null : Rows.copyOf(index.offsets, index.sizes, index.entries);
    }

    /** If so, it is durable only once the directory is synced. */
    boolean replacesFile() {
        return isCompressed;
    }

    /** Returns false if it {@link #replacesFile} and has to wait for space. */
    boolean run() throws IOException {
        Disk disk = context.disk();
        Path path = context.files().segment(first, generation);
        Path indexPath = context.files().index(first, generation);
        SegmentContents indexed = readIndex(disk, indexPath);
        boolean isErased = true;
        if (disk.exists(path)) { // a missing one is reported when it is read
            Rows rows = rowsIn(disk, path, indexed);
            if (isCompressed) {
                // Without any deleted message, the copy is as small as a compaction would be, which has to wait for it.
                isErased = replaceIfSpace(disk, path, rows, sequences::contains)
                        || (!isDamaged && replaceIfSpace(disk, path, rows, _ -> true));
            } else {
                overwriteAll(disk, path, rows);
            }
        }
        if (indexed != null) {
            removeSubjects(disk, indexPath, indexed);
        }
        return isErased;
    }

    /** An index that cannot be used may still name subjects, so it is deleted. It is rebuilt when it is needed. */
    private @Nullable SegmentContents readIndex(Disk disk, Path path) throws IOException {
        try {
            SegmentContents contents = IndexFile.read(disk, path, context.asset());
            if (contents.first() == first && contents.length() == written) {
                return contents;
            }
        } catch (NoSuchFileException e) {
            return null;
        } catch (DamagedFileException e) {
            // deleted below
        }
        disk.delete(path);
        return null;
    }

    private Rows rowsIn(Disk disk, Path path, @Nullable SegmentContents indexed) throws IOException {
        if (loadedRows != null) {
            return loadedRows;
        }
        SegmentContents contents = indexed;
        if (contents == null) {
            ContentsCollector collector = new ContentsCollector(first);
            SegmentScan.read(disk, path, written).forEach(collector, true);
            contents = collector.contents(generation, written);
        }
        return Rows.copyOf(contents.offsets(), contents.sizes(), contents.entries());
    }

    private void forEachErased(Rows rows, LongPredicate wanted, RecordAction action) throws IOException {
        int[] offsets = rows.offsets();
        int next = written;
        for (int entry = offsets.length - 1; entry >= 0; entry--) {
            if (offsets[entry] != SegmentIndex.NONE) {
                if (deleted.isSet(entry) && wanted.test(first + entry)) {
                    action.erase(entry, offsets[entry], next);
                }
                next = offsets[entry];
            }
        }
    }

    private void overwriteAll(Disk disk, Path path, Rows rows) throws IOException {
        try (DiskFile file = SegmentFile.openExisting(disk, path)) {
            forEachErased(rows, sequences::contains, (_, offset, limit) -> overwrite(file, offset, limit));
            file.force();
        }
    }

    private boolean replaceIfSpace(Disk disk, Path path, Rows rows, LongPredicate wanted) throws IOException {
        try {
            memory.whileHolding(2L * written, () -> {
                byte[] copy = erasedCopy(disk, path, rows, wanted);
                if (copy != null) {
                    FileFrame.replace(disk, path, copy);
                }
            });
            return true;
        } catch (DiskFullException e) {
            return false;
        }
    }

    /** Null if the messages were erased before, or if no block can be found any more. */
    private byte @Nullable [] erasedCopy(Disk disk, Path path, Rows rows, LongPredicate wanted) throws IOException {
        try (SegmentFile file = SegmentFile.openExisting(disk, path)) {
            CompressedSegment blocks = file.compressed();
            if (blocks == null) {
                return null;
            }
            BlockRewrite rewrite = new BlockRewrite(blocks);
            forEachErased(rows, wanted, (entry, offset, limit) -> {
                int lengthMax = Math.min(limit - offset, rows.sizes()[entry] + UNACCOUNTED_BYTES);
                rewrite.put(erasedRecord(file, first + entry, offset, lengthMax), offset);
            });
            return rewrite.hasChanges() ? rewrite.file() : null;
        }
    }

    /** Only zeros if its header is in a damaged block, because the rest of it may be in intact ones. */
    private static byte[] erasedRecord(DiskFile file, long sequence, int offset, int lengthMax) throws IOException {
        byte[] header = new byte[RecordCodec.HEADER];
        file.read(ByteBuffer.wrap(header), offset);
        int length = RecordCodec.length(header, 0);
        if (RecordCodec.sequence(header, 0) != sequence || length < RecordCodec.HEADER || length > lengthMax) {
            return new byte[lengthMax];
        }
        byte[] erased = Arrays.copyOf(header, length);
        new RecordCodec().erase(erased, 0);
        return erased;
    }

    /**
     * Overwrites a record, unless that was done before. The caller syncs the file.
     *
     * @param limit where the next message begins at the latest, which a damaged length must not destroy
     */
    static void overwrite(DiskFile file, int offset, long limit) throws IOException {
        byte[] header = new byte[RecordCodec.HEADER];
        file.read(ByteBuffer.wrap(header), offset);
        int length = RecordCodec.length(header, 0);
        if (length < RecordCodec.HEADER || length > Math.min(limit, file.size()) - offset) {
            return; // damaged: where it ends is unknown
        }
        byte[] found = new byte[length];
        file.read(ByteBuffer.wrap(found), offset);
        byte[] erased = Arrays.copyOf(header, length);
        new RecordCodec().erase(erased, 0);
        if (!Arrays.equals(found, erased)) {
            file.write(ByteBuffer.wrap(erased), offset);
        }
    }

    private void removeSubjects(Disk disk, Path path, SegmentContents indexed) throws IOException {
        SegmentContents kept = indexed.withLiveSubjects(deleted);
        if (kept.subjects().length < indexed.subjects().length) {
            try {
                FileFrame.replace(disk, path, IndexFile.encode(context.asset(), kept));
            } catch (DiskFullException e) {
                disk.delete(path);
            }
            disk.syncDirectory(context.files().messages());
        }
    }
}
