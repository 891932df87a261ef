package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.jetstream.store.file.format.CheckpointFile;
import dev.natsbroker.broker.jetstream.store.file.format.CheckpointFile.SegmentEntry;
import dev.natsbroker.broker.jetstream.store.file.format.CompressedSegment;
import dev.natsbroker.broker.jetstream.store.file.format.DamagedFileException;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.jetstream.store.file.format.FoundFiles;
import dev.natsbroker.broker.jetstream.store.file.format.Inventory;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentFile;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentHeader;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentScan;
import dev.natsbroker.broker.jetstream.store.file.format.SequenceRanges;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles.SegmentName;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Restores a stream to its last checkpoint. The checkpoint file lists the valid files and their lengths; sealed segments are loaded from their
 * index files, and the newest is scanned. Without a usable checkpoint file, all segments are scanned as far as they are valid, and the journal
 * is replayed from its beginning.
 *
 * <p>Proceeds from the newest segment to the oldest, because newer segments record the deletions in older ones. Used by one thread, once.
 */
public final class StoreRecovery {
    private final StoreContext context;
    private final FileMessages messages;
    private final SegmentLosses losses;
    private final Disk disk;
    private final TableLoader loader;

    /** All segments that should be there, oldest first. */
    private final List<Segment> expected = new ArrayList<>();

    /** The deletions that lost segments had listed; the next segment must list them again. */
    private final SequenceRanges orphaned = new SequenceRanges();

    private long highestNumber;
    private boolean complete = true;
    private boolean isAnyShort;

    public StoreRecovery(StoreContext context, FileMessages messages) {
        this.context = context;
        this.messages = messages;
        this.losses = new SegmentLosses(context, messages);
        this.disk = context.disk();
        this.loader = new TableLoader(messages.subjects());
    }

    /** Loads the segments that {@code checkpoint} references, or all if there is none. */
    public void load(@Nullable CheckpointFile checkpoint, FoundFiles found) throws IOException {
        OrphanFiles leftovers = new OrphanFiles(context, messages.suffix(), found);
        leftovers.removeUnfinished();
        List<SegmentEntry> entries = checkpoint != null ? checkpoint.segments() : entriesOfFiles();
        complete = checkpoint != null;
        if (checkpoint != null) {
            leftovers.removeUnnamed(checkpoint);
            messages.totals().advanceTo(checkpoint.last(), checkpoint.lastTime());
            context.progress().continueAfter(checkpoint.number());
        }
        Map<Long, SegmentSummary> summaries =
                SegmentSummary.decode(messages.subjects().open(found, checkpoint));
        entries.forEach(entry -> expected.add(expect(entry, summaries.get(entry.first()))));
        leftovers.mendMissing(expected);
        for (int i = entries.size() - 1; i >= 0; i--) {
            SegmentSummary summary = i == entries.size() - 1
                    ? null
                    : summaries.get(entries.get(i).first());
            if (summary == null || !loadSummary(expected.get(i), entries.get(i), summary)) {
                load(entries.get(i), i);
            }
        }
        messages.segments().all().forEach(this::measure);
        messages.links().endLoading(Math.max(messages.totals().last(), lastLoaded()));
        leftovers.removeUnlinked(messages.segments(), messages.links(), isAnyShort && !context.hasReplicas());
        finish();
        messages.subjects().endLoading();
        losses.forgetReplaced();
        if (found.messages().contains(context.files().postponedErasure())) {
            messages.removal().eraseRemoved(1, messages.totals().last());
        }
    }

    private void measure(Segment segment) {
        highestNumber = Math.max(highestNumber, segment.compactedAt);
        if (segment.indexed) {
            segment.layout = IndexLayout.readIfPossible(disk, context.files().index(segment.first, segment.generation));
        }
    }

    private long lastLoaded() {
        Segment newest = messages.segments().newest();
        return newest == null ? 0 : newest.last;
    }

    /** See {@link OrphanFiles#cutAfter}. */
    public void cutAfter(FoundFiles found, Inventory.@Nullable Extent end) throws IOException {
        new OrphanFiles(context, messages.suffix(), found).cutAfter(end);
    }

    /** The last checkpoint, or null if there is no valid one. */
    public @Nullable CheckpointFile readCheckpoint() throws IOException {
        try {
            return CheckpointFile.read(disk, context.files().checkpoint(), context.asset());
        } catch (DamagedFileException | NoSuchFileException e) {
            context.damage()
                    .mended("The checkpoint file cannot be used (" + e.getMessage()
                            + "): all segments are read, and the whole journal is replayed");
            return null;
        }
    }

    /** The segments in the directory, each in its highest generation, without those that a compaction has merged into an earlier one. */
    private List<SegmentEntry> entriesOfFiles() throws IOException {
        TreeMap<Long, Integer> found = new TreeMap<>();
        for (Path path : disk.list(context.files().messages())) {
            SegmentName name = StreamFiles.segmentName(path);
            if (name != null) {
                Integer other = found.get(name.first());
                found.merge(name.first(), name.generation(), Math::max);
                if (other != null) { // it would bring deleted messages back once the later generation is dropped
                    forget(new Segment(name.first(), Math.min(other, name.generation())));
                }
            }
        }
        List<SegmentEntry> entries = new ArrayList<>();
        long covered = 0;
        for (Map.Entry<Long, Integer> each : found.entrySet()) {
            Segment segment = new Segment(each.getKey(), each.getValue());
            if (segment.first <= covered) {
                forget(segment);
            } else {
                entries.add(new SegmentEntry(
                        segment.first, segment.last, 0, segment.generation, Integer.MAX_VALUE, true, false, false));
                covered = segment.generation == 0 ? 0 : lastMessageOf(segment);
            }
        }
        return entries;
    }

    private void forget(Segment replaced) {
        messages.capture().forget(messages.segments().filesOf(replaced));
    }

    private long lastMessageOf(Segment segment) throws IOException {
        ContentsCollector collector = new ContentsCollector(segment.first);
        SegmentScan.read(disk, messages.segments().path(segment), Integer.MAX_VALUE)
                .forEach(collector, false);
        return segment.first + collector.contents(segment.generation, 0).entries() - 1;
    }

    /** The deletions of a summary are applied even if it is not used: the segments that list them may not be read. */
    private static Segment expect(SegmentEntry entry, @Nullable SegmentSummary summary) {
        Segment segment = new Segment(entry.first(), entry.generation());
        segment.sealed = entry.sealed();
        segment.length = entry.length();
        segment.written = entry.length();
        segment.indexed = entry.indexed();
        if (summary != null) {
            segment.deleted.restore(summary.deleted());
        }
        return segment;
    }

    /** Loads a sealed segment without reading its index; returns false if anything about it is unexpected. */
    private boolean loadSummary(Segment segment, SegmentEntry entry, SegmentSummary summary) throws IOException {
        Path path = messages.segments().path(segment);
        if (!segment.indexed
                || !summary.fits(segment, entry.last())
                || context.damage().sequences().count() > 0) {
            return false;
        }
        try (SegmentFile file = SegmentFile.openExisting(disk, path)) {
            SegmentHeader header = SegmentHeader.read(file, path);
            if (header == null || !context.owns(header.asset()) || !file.holds(segment.written)) {
                return false;
            }
            checkCompression(segment, file, entry);
            file.mendExtents();
            segment.compactedAt = header.compactedAt();
            messages.links().found(segment, file);
        } catch (NoSuchFileException | DamagedFileException e) {
            return false;
        }
        segment.last = entry.last();
        segment.lastTime = entry.lastTime();
        summary.count(segment);
        messages.totals().restored(segment.messages, segment.bytes);
        messages.segments().addOldest(segment);
        return true;
    }

    private void load(SegmentEntry entry, int number) throws IOException {
        Segment segment = expected.get(number);
        boolean newest = number == expected.size() - 1;
        SegmentContents contents;
        try (SegmentFile file =
                SegmentFile.openExisting(disk, messages.segments().path(segment))) {
            contents = contentsOf(segment, file, entry, newest);
            messages.links().found(segment, file);
        } catch (NoSuchFileException | DamagedFileException e) {
            isAnyShort = true;
            FileFrame.putAside(disk, messages.segments().path(segment));
            lose(segment, entry, newest, String.valueOf(e.getMessage()));
            return;
        }
        segment.last = Math.max(contents.last(), entry.last());
        if (!newest) {
            segment.last = Math.min(segment.last, expected.get(number + 1).first - 1);
        }
        segment.lastTime = Math.max(contents.lastTime(), entry.lastTime());
        contents.deletes().forEach(this::markDeleted);
        if (segment.indexed && contents.lacksNames(segment.deleted)) { // the index is newer than the checkpoint
            segment.indexed = false;
            contents = scan(
                    segment, entry, SegmentScan.read(disk, messages.segments().path(segment), segment.written));
        }
        losses.note(segment);
        segment.awaitsCheckpoint = context.hasReplicas() && entry.indexed() && !segment.indexed && segment.damaged;
        losses.leaveOutKnown(segment, contents);
        contents.count(segment, loader);
        messages.totals().restored(segment.messages, segment.bytes);
        messages.segments().addOldest(segment);
        if (newest && (!complete || !segment.sealed)) {
            // records after a damaged range go into a new file
            segment.sealed = segment.damaged || segment.compressed;
        }
        if (newest || !segment.indexed) {
            segment.listed = contents.deletes();
            messages.segments().attach(segment, contents.index());
        }
    }

    private void lose(Segment segment, SegmentEntry entry, boolean newest, String reason) throws IOException {
        segment.length = entry.length(); // the index describes the segment before the damage
        SegmentContents index = indexOf(segment);
        SequenceRanges deletes = index != null ? index.deletes() : newest ? copyOfDeletions() : new SequenceRanges();
        deletes.forEach(this::markDeleted);
        deletes.forEach(orphaned::add);
        losses.all(segment, entry, index, reason);
    }

    /** A replica queries the others instead: the backup cannot distinguish a missing message from a deleted one. */
    private SequenceRanges copyOfDeletions() throws IOException {
        return context.hasReplicas()
                ? new SequenceRanges()
                : DeletionsCopy.read(disk, context.files().deletions());
    }

    private SegmentContents contentsOf(Segment segment, SegmentFile file, SegmentEntry entry, boolean newest)
            throws IOException {
        Path path = messages.segments().path(segment);
        SegmentHeader header = SegmentHeader.read(file, path);
        if (header != null && !context.owns(header.asset())) {
            throw new DamagedFileException(path + " belongs to stream number " + header.asset());
        }
        checkCompression(segment, file, entry);
        file.mendExtents();
        long size = file.size();
        boolean whole = header != null && (!complete || file.holds(segment.written));
        isAnyShort |= complete && size < segment.written;
        if (complete && newest && !segment.sealed) {
            cutAtCheckpoint(segment, file, entry);
        }
        segment.compactedAt =
                header == null ? 0 : header.compactedAt(); // at worst, lists of deletions are kept for longer
        SegmentContents indexed = segment.indexed ? readableIndexOf(segment) : null;
        if (indexed != null && whole) {
            return indexed;
        }
        losses.expect(indexed);
        segment.indexed = false;
        SegmentContents found = scan(segment, entry, SegmentScan.read(file, segment.written));
        if (header == null) {
            mendHeader(segment, file, found);
        }
        if (indexed != null) { // a list of deletions may be damaged, too
            indexed.deletes().forEach(found.deletes()::add);
        } else if (newest && losses.isAny()) {
            copyOfDeletions().forEach(found.deletes()::add);
        }
        return found;
    }

    private void checkCompression(Segment segment, SegmentFile file, SegmentEntry entry) throws IOException {
        Path path = messages.segments().path(segment);
        CompressedSegment blocks = file.compressed();
        segment.compressed = blocks != null;
        if (complete && segment.compressed != entry.compressed()) {
            throw new DamagedFileException("The start and the end of " + path + " are damaged");
        }
        if (blocks != null && blocks.mendTable()) {
            context.damage().mended("The table of blocks in " + path + " was damaged and is rewritten");
        }
    }

    private @Nullable SegmentContents readableIndexOf(Segment segment) throws IOException {
        try {
            return indexOf(segment);
        } catch (IOException e) {
            messages.segments().requireIntactWithoutIndex(segment, e);
            return null;
        }
    }

    /** After a power loss, the inline file may be longer although the extents are not. */
    private void cutAtCheckpoint(Segment newest, SegmentFile file, SegmentEntry entry) throws IOException {
        boolean isLonger = file.size() > newest.written;
        if (isLonger) {
            messages.suffix().keepEnd(file, newest.written, entry.last() + 1);
        }
        if (isLonger || file.hasExtents()) {
            file.truncate(newest.written);
        }
    }

    /** Repairs a header, whose fields are all known from elsewhere; only a file without any record may be a foreign one. */
    private void mendHeader(Segment segment, DiskFile file, SegmentContents found) throws IOException {
        Path path = messages.segments().path(segment);
        if (found.entries() == 0 && found.deletes().isEmpty()) {
            throw new DamagedFileException("The start of " + path + " is damaged, and no record can be read");
        }
        byte[] header = new byte[SegmentHeader.SIZE];
        new SegmentHeader(context.asset(), segment.first, segment.generation, 0).put(header, 0);
        file.write(ByteBuffer.wrap(header), 0);
        file.force();
        context.damage().mended("The header of " + path + " was damaged and is rewritten");
    }

    /** The contents of the segment's index file, or null if there is no matching one: it is derived data. */
    private @Nullable SegmentContents indexOf(Segment segment) throws IOException {
        try {
            SegmentContents contents =
                    IndexFile.read(disk, context.files().index(segment.first, segment.generation), context.asset());
            return contents.fits(segment) ? contents : null;
        } catch (DamagedFileException | NoSuchFileException e) {
            return null;
        }
    }

    private SegmentContents scan(Segment segment, SegmentEntry entry, SegmentScan scan) {
        ContentsCollector collector = new ContentsCollector(segment.first);
        int end = scan.forEach(collector, complete);
        if (complete && scan.length() < segment.written) {
            collector.damaged(scan.length(), segment.written - scan.length(), -1);
        }
        segment.length = complete ? Math.min(segment.written, scan.length()) : end;
        segment.written = segment.length;
        highestNumber = Math.max(highestNumber, collector.highestNumber());
        if (collector.streamLast() > messages.totals().last()) {
            messages.totals().advanceTo(collector.streamLast(), collector.streamLastTime());
        }
        losses.found(collector.damage(entry.last()), scan);
        return collector.contents(segment.generation, segment.length);
    }

    /** Marks a range as deleted in the segments that it overlaps, none of which is newer than the segment that lists it. */
    private void markDeleted(long from, long to) {
        for (int i = numberOf(from); i < expected.size() && expected.get(i).first <= to; i++) {
            Segment segment = expected.get(i);
            long next = i + 1 < expected.size() ? expected.get(i + 1).first : Long.MAX_VALUE;
            long start = Math.max(from, segment.first);
            long end = Math.min(Math.min(to, next - 1), segment.first + SegmentHeader.SPAN_MAX);
            if (start <= end) {
                segment.deleted.set((int) (start - segment.first), (int) (end - segment.first));
            }
        }
    }

    /** The last segment that starts at or before {@code sequence}, or the first. */
    private int numberOf(long sequence) {
        int low = 0;
        int high = expected.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (expected.get(middle).first <= sequence) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    private void finish() throws IOException {
        if (!complete) {
            context.progress().continueAfter(highestNumber);
        }
        Segment newest = messages.segments().newest();
        if (newest != null) {
            messages.totals()
                    .advanceTo(
                            Math.max(messages.totals().last(), newest.last),
                            messages.totals().lastTime() == 0
                                    ? newest.lastTime
                                    : messages.totals().lastTime());
            SequenceRanges listed = newest.listed;
            messages.writer().resume(newest, listed == null ? new SequenceRanges() : listed);
            if (!complete && !newest.sealed) {
                messages.segments().file(newest).truncate(newest.written);
            }
        }
        if (newest != null && newest.sealed && newest.first > messages.totals().last()) {
            messages.writer().replaceEmpty(newest);
            orphaned.forEach(messages.writer()::deleted);
        } else if (newest != null && (!orphaned.isEmpty() || newest.compressed)) {
            // A compressed one is the newest only if the later ones are lost, and cannot even take deletions.
            if (newest.sealed) {
                messages.writer().roll(messages.totals().last() + 1);
                messages.writer().noteLast();
            }
            orphaned.forEach(messages.writer()::deleted);
        }
        messages.totals().findFirst();
    }
}
