package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.jetstream.store.file.format.CheckpointFile.SegmentEntry;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentFile;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentScan;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles;
import dev.natsbroker.broker.jetstream.store.file.lsm.IndexMemory;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import dev.natsbroker.broker.runtime.HeapPlan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The segments of a stream in the order of their sequences, with the files and indexes that are open. Owned by the stream's lane. */
public final class Segments {
    /** The memory charged for an open file, which limits their number. */
    private static final long FILE_COST = 256 << 10;

    /** A segment's own file, its extents, its inline file and one blob file. */
    private static final int FILES_WITH_BLOBS = 4;

    /** The subjects of a segment stay in memory if there are no more than this. */
    private static final int RESIDENT_SUBJECTS = 512;

    /** The indexes of one stream take only this part of their limit while all streams together have too much. */
    private static final int CROWDED_PART = 8;

    /** A smaller index is not worth a segment. */
    private static final long SEALED_COST_MIN = 256 << 10;

    /** Smaller changes are not reported, so that lanes rarely write to the shared counter. */
    private static final long REPORT_STEP = 16 << 10;

    private final IndexMemory memory;
    private final long newestCostMax = HeapPlan.indexesOfOneStream() / 2;
    private final StoreContext context;

    private final long indexBytesMax;
    private final List<Segment> list = new ArrayList<>();

    /** The last of the list, which each append needs several times. */
    private @Nullable Segment newest;

    private long loadedBytes;
    private long reportedBytes;
    private long clock;
    private int latest;
    private boolean isLarge;

    Segments(StoreContext context, long indexBytesMax, IndexMemory memory) {
        this.memory = memory;
        this.context = context;

        this.indexBytesMax = Math.min(indexBytesMax, HeapPlan.indexesOfOneStream());
    }

    int size() {
        return list.size();
    }

    Segment get(int number) {
        return list.get(number);
    }

    List<Segment> all() {
        return list;
    }

    /** The segment being written, or null if there is none. */
    @Nullable
    Segment newest() {
        return newest;
    }

    private void listChanged() {
        newest = list.isEmpty() ? null : list.get(list.size() - 1);
        latest = 0;
    }

    void add(Segment segment) {
        list.add(segment);
        listChanged();
    }

    void addOldest(Segment segment) {
        list.add(0, segment);
        listChanged();
    }

    /** Adds a segment between others. */
    void insert(Segment segment) {
        list.add(numberOf(segment.first), segment);
        listChanged();
    }

    /** Switches a segment to another generation of its file, which omits what was deleted at checkpoint {@code compactedAt}. */
    void replaceFile(Segment segment, SegmentContents contents, long compactedAt) {
        release(segment);
        segment.blobs = Map.of();
        segment.compressed = false;
        segment.layout = IndexLayout.UNKNOWN;
        segment.generation = contents.generation();
        segment.compactedAt = compactedAt;
        segment.last = contents.last();
        segment.lastTime = contents.lastTime();
        segment.length = contents.length();
        segment.written = contents.length();
        segment.subjectHashes = null;
        segment.countStored(contents);
    }

    /** Removes segments from the list and releases their resources. */
    void removeAll(List<Segment> dead) {
        list.removeAll(dead);
        listChanged();
        dead.forEach(this::release);
    }

    /** The number of the first segment whose last sequence is not below {@code sequence}; {@link #size} if there is none. */
    int numberOf(long sequence) {
        if (latest < list.size() && isAt(latest, sequence)) {
            return latest;
        }
        int low = 0;
        int high = list.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (list.get(middle).last < sequence) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        latest = low;
        return low;
    }

    private boolean isAt(int number, long sequence) {
        return list.get(number).last >= sequence && (number == 0 || list.get(number - 1).last < sequence);
    }

    /** The segment with a live message of that sequence, or null. */
    @Nullable
    Segment live(long sequence) {
        int number = numberOf(sequence);
        if (number == list.size()) {
            return null;
        }
        Segment segment = list.get(number);
        return segment.isLive(sequence) ? segment : null;
    }

    Path path(Segment segment) {
        return context.files().segment(segment.first, segment.generation);
    }

    /** The file that has the byte at {@code offset} of a segment, as far as is known without a read. */
    Path pathAt(Segment segment, int offset) {
        return segment.file == null ? path(segment) : segment.file.pathAt(offset);
    }

    /** See {@link SegmentFile#placeOf}. */
    String placeOf(Segment segment, int offset, int length) {

        try (SegmentFile file = SegmentFile.openExisting(context.disk(), path(segment))) {
            return file.placeOf(offset, length);
        } catch (IOException e) {
            return offset + " of " + path(segment);
        }
    }

    /** The files of a segment's present generation, but for the blob files, which others may share. */
    List<Path> filesOf(Segment segment) {
        List<Path> files =
                new ArrayList<>(List.of(path(segment), context.files().index(segment.first, segment.generation)));
        if (!segment.blobs.isEmpty()) {
            files.addAll(StreamFiles.companionsOf(path(segment)));
        }
        return files;
    }

    /** The path of an open file that leads to it no longer, or null. */
    public @Nullable Path displacedFile() {
        for (Segment segment : list) {
            DiskFile file = segment.file;
            boolean mayBeReplaced = segment.compressed && segment.pinned; // by an erasure
            if (file != null && !mayBeReplaced && !file.isAt(path(segment))) {
                return path(segment);
            }
        }
        return null;
    }

    /** The segment's file, opened if necessary. */
    SegmentFile file(Segment segment) throws IOException {
        SegmentFile file = segment.file;
        if (file == null) {
            file = segment.written == 0
                    ? SegmentFile.open(context.disk(), path(segment))
                    : SegmentFile.openExisting(context.disk(), path(segment));
            segment.file = file;
        }
        segment.used = ++clock;
        return file;
    }

    /** The segment's index, loaded if necessary. */
    private SegmentIndex index(Segment segment) throws IOException {
        SegmentIndex index = segment.index;
        if (index == null) {
            index = load(segment).index();
            segment.pointReads = 0;
            segment.used = ++clock;
            attach(segment, index);
        }
        segment.used = ++clock;
        return index;
    }

    /** Gives a segment its index, and counts it in the budget. */
    void attach(Segment segment, SegmentIndex index) {
        segment.index = index;
        if (segment.sealed) {
            segment.cost = index.cost() + FILE_COST * (segment.blobs.isEmpty() ? 1 : FILES_WITH_BLOBS);
            loadedBytes += segment.cost;
            remember(segment, index);
            evict(segment);
        }
        report();
    }

    /** Counts the index of a segment that has become sealed. */
    void sealed(Segment segment) {
        SegmentIndex index = segment.index;
        if (index != null) {
            index.trim();
            attach(segment, index);
        }
    }

    /** From now on, only the indexes of segments that are read stay in memory. */
    public void markLarge() {
        isLarge = true;
    }

    /** Called when a sealed segment has got its index file. */
    void indexWritten(Segment segment) {
        if ((isLarge || memory.hasTooManySegmentBytes()) && isEvictable(segment)) {
            release(segment);
        }
    }

    private static void remember(Segment segment, SegmentIndex index) {
        if (index.names.size() <= RESIDENT_SUBJECTS) {
            segment.subjectHashes = index.names.hashes();
        }
    }

    private SegmentContents load(Segment segment) throws IOException {
        if (segment.indexed) {
            try {
                SegmentContents contents = IndexFile.read(
                        context.disk(), context.files().index(segment.first, segment.generation), context.asset());
                if (contents.fits(segment) && !contents.lacksNames(segment.deleted)) {
                    return contents;
                }
            } catch (IOException e) {
                // derived data, which can be rebuilt from the segment
                if (!context.isDamage(e)) {
                    requireIntactWithoutIndex(segment, e);
                }
                segment.indexed = false;
            }
        }
        SegmentContents contents = scan(segment).contents(segment.generation, segment.length);
        segment.listed = contents.deletes();
        return contents;
    }

    /** Only an intact segment replaces its index file, which may be readable again later, and alone knows what damaged records held. */
    void requireIntactWithoutIndex(Segment segment, IOException failure) throws IOException {
        ContentsCollector collector = new ContentsCollector(segment.first);
        SegmentScan scan = SegmentScan.read(context.disk(), path(segment), segment.written);
        scan.forEach(collector, true);
        if (scan.length() < segment.written || !collector.damage(segment.last).isEmpty()) {
            throw failure;
        }
        context.readErrors().note(context.files().index(segment.first, segment.generation), failure);
        context.progress().markDirty();
    }

    /** Reads a segment's file as far as it is written. */
    ContentsCollector scan(Segment segment) throws IOException {
        ContentsCollector collector = new ContentsCollector(segment.first);
        SegmentScan.read(context.disk(), path(segment), segment.written).forEach(collector, true);
        return collector;
    }

    /** Whether the newest segment has to be sealed early, because only then can its index leave the heap. */
    boolean isNewestIndexFull() {
        report();
        long cost = newestCost();
        return cost > SEALED_COST_MIN && (cost > newestCostMax || memory.hasTooManySegmentBytes());
    }

    private long newestCost() {
        SegmentIndex index = newest == null || newest.sealed ? null : newest.index;
        return index == null ? 0 : index.cost();
    }

    private void report() {
        long change = loadedBytes + newestCost() - reportedBytes;
        if (Math.abs(change) >= REPORT_STEP) {
            reportedBytes += change;
            memory.addSegmentBytes(change);
        }
    }

    private void evict(Segment keep) {
        report();
        while (loadedBytes > (memory.hasTooManySegmentBytes() ? indexBytesMax / CROWDED_PART : indexBytesMax)) {
            Segment oldest = null;
            for (Segment segment : list) {
                if (isEvictable(segment) && segment != keep && (oldest == null || segment.used < oldest.used)) {
                    oldest = segment;
                }
            }
            if (oldest == null) {
                return;
            }
            release(oldest);
        }
    }

    private static boolean isEvictable(Segment segment) {
        return segment.index != null && segment.sealed && segment.indexed && !segment.pinned;
    }

    private void release(Segment segment) {
        dropIndex(segment);
        closeFile(segment);
    }

    /** Evicts the index; it is loaded again when it is needed. */
    private void dropIndex(Segment segment) {
        if (segment.index != null && segment.sealed) {
            loadedBytes -= segment.cost;
        }
        segment.index = null;
        report();
    }

    /** Closes the file of a segment that was read without its index. */
    void closeIfUnused(Segment segment) {
        if (segment.index == null && !segment.pinned) {
            closeFile(segment);
        }
    }

    /** Closes the open blob files, whose names a checkpoint gives to other files. */
    void closeBlobs() {
        for (Segment segment : list) {
            try {
                if (segment.file != null) {
                    segment.file.closeBlob();
                }
            } catch (IOException e) {
                // it was only read
            }
        }
    }

    /** Closes the file of a compressed segment, whose name an erasure gives to another file. */
    void closeIfCompressed(Segment segment) {
        if (segment.compressed) {
            closeFile(segment);
        }
    }

    private void closeFile(Segment segment) {
        DiskFile file = segment.file;
        segment.file = null;
        if (file != null) {
            try {
                file.close();
            } catch (IOException e) {
                // all data that matters is synced, or is in the journal
                segment.used = 0;
            }
        }
    }

    /** Releases idle segments: cold segments need no memory and no open file. */
    public void releaseAll() {
        list.forEach(segment -> {
            if (segment.sealed && segment.indexed && !segment.pinned) {
                release(segment);
            }
        });
    }

    /** Drops all segments after their files were deleted; every later lookup misses. */
    public void forgetAll() {
        close();
        list.clear();
        listChanged();
    }

    public void close() {
        list.forEach(this::closeFile);
        list.forEach(segment -> segment.index = null);
        memory.addSegmentBytes(-reportedBytes);
        reportedBytes = 0;
        loadedBytes = 0;
    }

    /** The segment's index; null if its files are gone, which is reported as damage. */
    @Nullable
    SegmentIndex indexOf(Segment segment) {
        SegmentIndex index = segment.index;
        if (index != null && !segment.sealed) {
            return index;
        }
        try {
            return index(segment);
        } catch (IOException e) {
            context.requireDamage(
                    segment.indexed ? context.files().index(segment.first, segment.generation) : path(segment), e);
            segment.damaged = true;
            context.damage().report("Cannot read " + path(segment) + ": " + e);
            if (context.hasReplicas()) { // reopening the store determines which messages are missing
                throw context.health().failWith(e);
            }
            return null;
        }
    }

    /** The index of a segment that is about to change. The store fails if it cannot be read. */
    SegmentIndex indexForChange(Segment segment) {
        SegmentIndex index = indexOf(segment);
        if (index == null) {
            throw context.health()
                    .failWith(new IOException("Cannot remove from " + path(segment) + ", which cannot be read"));
        }
        return index;
    }

    /** The first live sequence at or after {@code from}, or 0. */
    public long nextLive(long from) {
        for (int i = numberOf(from); i < list.size(); i++) {
            long found = list.get(i).nextLive(from);
            if (found != 0) {
                return found;
            }
        }
        return 0;
    }

    /** The last live sequence at or before {@code upTo}, or 0. */
    long previousLive(long upTo) {
        int start = Math.min(numberOf(upTo), list.size() - 1);
        for (int i = start; i >= 0; i--) {
            long found = list.get(i).first > upTo ? 0 : list.get(i).previousLive(upTo);
            if (found != 0) {
                return found;
            }
        }
        return 0;
    }

    /** The first sequence after a live one that is not live; last + 1 if there is none. */
    public long nextGap(long live) {
        long sequence = live;
        for (int i = numberOf(live); i < list.size(); i++) {
            Segment segment = list.get(i);
            if (segment.first > sequence) {
                return sequence;
            }
            int entries = segment.entries();
            int gap = segment.deleted.nextSet((int) (sequence - segment.first), entries);
            sequence = segment.first + gap;
            if (gap < entries) {
                return sequence;
            }
        }
        return sequence;
    }

    /** Whether there is a message with this sequence. */
    public boolean has(long sequence) {
        return live(sequence) != null;
    }

    /** The newest segment as far as it is written; all zeros if there is none. */
    public SegmentEntry newestEntry() {
        return newest == null ? new SegmentEntry(0, 0, 0, 0, 0, false, false, false) : newest.entry(newest.indexed);
    }

    /** The summaries of all segments; none if one is damaged, because its missing messages would look deleted. */
    public byte[] summaries() {
        return list.stream().anyMatch(each -> each.damaged) ? new byte[0] : SegmentSummary.encode(list);
    }

    /** The segments for an export. Only those whose files are final count as indexed. */
    public List<SegmentEntry> exportEntries() {
        return list.stream()
                .filter(each -> each.written > 0)
                .map(each -> each.entry(each.sealed && each.indexed && !each.unforced && each != newest()))
                .toList();
    }
}
