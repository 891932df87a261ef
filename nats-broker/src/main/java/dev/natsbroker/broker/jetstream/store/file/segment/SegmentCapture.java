package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import dev.natsbroker.broker.jetstream.store.file.format.CheckpointFile.SegmentEntry;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.jetstream.store.file.format.NewFile;
import dev.natsbroker.broker.jetstream.store.file.format.SequenceSet;
import dev.natsbroker.broker.jetstream.store.file.lsm.IndexMemory;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * The segments' part of a checkpoint: which files to sync, index, erase, compact and delete, and what changes when that is done. Owned by the
 * stream's lane.
 */
public final class SegmentCapture {
    /** An empty newest segment larger than this is replaced by a new one. */
    private static final int EMPTY_MAX = 64 << 10;

    private static final int BACKOFF_TICKS_MIN = 4;
    private static final int BACKOFF_TICKS_MAX = 512;

    private final StoreContext context;
    private final FileStoreOptions options;
    private final IndexMemory memory;
    private final SegmentCompression compression;
    private final Compactions compactions;
    private final Segments segments;
    private final BlobLinks links;
    private final SegmentReader reader;
    private final SegmentWriter writer;
    private final MessageTotals totals;
    private final MessageRemoval removal;

    /** Files that the next checkpoint no longer references. */
    private List<Path> obsolete = new ArrayList<>();

    /** The checksum of the copy of deletions that was written last. */
    private int copied;

    private boolean wasErasurePostponed;

    /** The size of the segments that compactions have made obsolete since the last capture. */
    private long replacedBytes;

    /** The last checkpoint that has dropped a segment. */
    private long droppedAt;

    private boolean isShrinkRequested;

    /** The segments with {@link Segment#backoffTicks}. */
    private final List<Segment> backingOff = new ArrayList<>();

    SegmentCapture(
            StoreContext context,
            FileStoreOptions options,
            IndexMemory memory,
            Segments segments,
            BlobLinks links,
            SegmentReader reader,
            SegmentWriter writer,
            MessageTotals totals,
            MessageRemoval removal,
            BooleanSupplier compresses) {
        this.context = context;
        this.options = options;
        this.memory = memory;
        this.compression = new SegmentCompression(context, options, segments, compresses);
        this.compactions = new Compactions(context, options, memory, segments, compression);
        this.segments = segments;
        this.links = links;
        this.reader = reader;
        this.writer = writer;
        this.totals = totals;
        this.removal = removal;
    }

    /** Flushes the tail, begins the checkpoint, and captures the files to sync. */
    public void begin(SegmentCheckpoint work, long position) throws IOException {
        work.shrinks = isShrinkRequested && plan().isDue();
        boolean maySealEarly = isShrinkRequested;
        isShrinkRequested = false;
        startFreshIfMostlyDead();
        if (work.shrinks && plan().endsNewest()) {
            endNewest(work);
        } else if (maySealEarly && compression.endsNewest()) {
            startFresh();
        }
        writer.flush();
        if (work.shrinks && writer.listsOnly()) {
            links.endFilesAt(totals.last());
        }
        context.progress().beginCheckpoint(position);
        dropDead();
        obsolete.addAll(links.takeUnused());
        captureForces(work);
    }

    public void capture(SegmentCheckpoint work) {
        captureIndexes(work);
        captureDeletions(work);
        captureErasures(work);
        compactions.capture(work, work.shrinks ? plan().groups() : List.of());
    }

    private ShrinkPlan plan() {
        return new ShrinkPlan(context, options, segments, links, writer, droppedAt);
    }

    /** See {@link ShrinkPlan#excessBytes}. */
    public long excessBytes() {
        return plan().excessBytes();
    }

    /** Whether a checkpoint after {@link #requestShrink} has space to free. */
    public boolean canShrink() {
        return !obsolete.isEmpty()
                || segments.all().stream().anyMatch(segment -> segment.needless && isEmpty(segment))
                || plan().isDue()
                || compression.endsNewest()
                || !compression.due().isEmpty();
    }

    /** Has the next checkpoint follow a {@link ShrinkPlan}, if that is due then. */
    public void requestShrink() {
        isShrinkRequested = true;
        context.progress().markDirty();
    }

    private void endNewest(SegmentCheckpoint work) throws DiskFullException {
        if (writer.listsOnly()) {
            writer.flush();
            Segment newest = Objects.requireNonNull(segments.newest());
            work.replaced = segments.filesOf(newest);
            reader.forget(newest);
            writer.shrinkEmpty(newest);
        } else {
            startFresh();
        }
    }

    private void startFresh() throws DiskFullException {
        writer.flush();
        writer.roll(totals.last() + 1);
        writer.noteLast();
    }

    /** See {@link Segments#summaries}. */
    public byte[] summaries() {
        return segments.summaries();
    }

    /** Returns and clears the files that the checkpoint deletes. */
    public List<Path> takeObsolete() {
        List<Path> taken = obsolete;
        obsolete = new ArrayList<>();
        replacedBytes = 0;
        return taken;
    }

    /** Rolls a newest segment that is mostly deleted. On a full disk no append would do that, so it would never be compacted. */
    private void startFreshIfMostlyDead() throws DiskFullException {
        Segment newest = segments.newest();
        if (newest == null) {
            return;
        }
        boolean full = context.log().isFull();
        if (full && totals.messages() == 0 && newest.stored > 0) {
            writer.dropTail();
            writer.roll(totals.last() + 1);
            writer.noteLast();
            return;
        }
        if (newest.length <= EMPTY_MAX || newest.first > totals.last()) { // the new segment needs a different name
            return;
        }
        if (newest.messages == 0 || newest.isMostlyDead() && full) {
            startFresh();
        }
    }

    /** Whether a checkpoint would delete files or start a compaction, or needs space for an erasure, after which the log deletes its files. */
    public boolean wouldFreeSpace() {
        return !obsolete.isEmpty()
                || (removal.hasErasures()
                        && (links.hasAny() || segments.all().stream().anyMatch(each -> each.compressed)))
                || segments.all().stream().anyMatch(Segment::isMostlyDead);
    }

    /** About how much space the next checkpoints would free. */
    public long reclaimableBytes() {
        return replacedBytes
                + segments.all().stream()
                        .filter(this::isReclaimable)
                        .mapToLong(segment -> segment.storedBytes - segment.bytes)
                        .sum();
    }

    private boolean isReclaimable(Segment segment) {
        return !segment.damaged
                && segment.backoffTicks == 0
                && (segment == segments.newest()
                        ? segment.messages == 0 && segment.length > EMPTY_MAX
                        : segment.isMostlyDead());
    }

    private void captureForces(SegmentCheckpoint work) throws IOException {
        work.unforcedBlobs = links.takeUnforced();
        for (Segment segment : segments.all()) {
            if (segment.unforced) {
                work.unforced.put(segment, segments.file(segment).sync());
                segment.pinned = true;
                segment.unforced = false;
            }
        }
    }

    /** Drops the segments that are no longer needed, except the newest, which records the last sequence. */
    private void dropDead() {
        List<Segment> dead = new ArrayList<>();
        boolean oldest = true;
        for (Segment segment : segments.all()) {
            boolean needless = isEmpty(segment) && (oldest || segment.needless);
            if (needless && segment.sealed && segment != segments.newest()) {
                dead.add(segment);
                droppedAt = context.progress().checkpointNumber();
                obsolete.addAll(segments.filesOf(segment));
            } else {
                oldest = false;
            }
        }
        segments.removeAll(dead);
        dead.forEach(reader::forget);
    }

    private boolean isEmpty(Segment segment) {
        boolean mayHoldLost = segment.damaged && !context.hasReplicas();
        return segment.messages == 0 && !mayHoldLost;
    }

    /** Deletes these files with the next checkpoint. */
    public void forget(List<Path> needless) {
        obsolete.addAll(needless);
        if (!needless.isEmpty()) {
            context.progress().markDirty();
        }
    }

    /** On a full disk they wait: one can be larger than the reserve, and publishes may depend on this checkpoint. */
    private void captureIndexes(SegmentCheckpoint work) {
        boolean hasSpace = !context.log().isFull();
        for (Segment segment : segments.all()) {
            if (segment.awaitsCheckpoint) {
                work.unindexed.add(segment);
            } else if (hasSpace
                    && segment.sealed
                    && !segment.indexed
                    && segment.index != null
                    && segment.listed != null) {
                SegmentContents contents = SegmentContents.of(segment, segment.index, segment.listed);
                byte[] index = IndexFile.encode(context.asset(), contents);
                segment.layout = IndexLayout.of(index);
                work.indexFiles.add(new NewFile(context.files().index(segment.first, segment.generation), index));
                work.indexed.add(segment);
            }
        }
    }

    private void captureDeletions(SegmentCheckpoint work) {
        Segment newest = segments.newest();
        if (newest == null || newest.sealed) {
            return;
        }
        boolean mayBeOutdated = copied != 0 || work.shrinks;
        if (writer.listed().isEmpty() && newest.deleted.count() == 0 && !mayBeOutdated) {
            return;
        }
        byte[] copy = DeletionsCopy.encode(context.asset(), newest, writer.listed());
        int checksum = Bytes.getInt(copy, copy.length - FileFrame.TRAILER);
        if (checksum != copied) {
            copied = checksum;
            work.deletionsCopy = new NewFile(context.files().deletions(), copy);
        }
    }

    private void captureErasures(SegmentCheckpoint work) {
        work.takenErasures = removal.takeErasures();
        if (work.takenErasures.count() > 0) {
            work.blobRewrites.addAll(links.erase(withoutLive(work.takenErasures)));
            closeRewritten(work); // some systems cannot replace a file that is open
        }
        for (Segment segment : segments.all()) {
            long next = work.takenErasures.next(segment.first);
            if (next != 0 && next <= segment.last && (segment.stored > segment.messages || segment.damaged)) {
                segment.pinned = true;
                reader.forget(segment); // some systems cannot replace an index file that is open
                segments.closeIfCompressed(segment);
                work.erasures.put(segment, new SegmentErasure(context, memory, segment, work.takenErasures));
            }
        }
    }

    private SequenceSet withoutLive(SequenceSet sequences) {
        SequenceSet removed = new SequenceSet();
        sequences.forEach(1, totals.last(), (from, to) -> {
            long at = from;
            while (at <= to) {
                long live = segments.nextLive(at);
                removed.add(at, live == 0 ? to : Math.min(to, live - 1));
                at = live == 0 || live > to ? to + 1 : segments.nextGap(live);
            }
        });
        return removed;
    }

    /** The segments that the checkpoint file references. */
    public List<SegmentEntry> entries(SegmentCheckpoint work) {
        List<SegmentEntry> entries = new ArrayList<>();
        for (Segment segment : segments.all()) {
            if (segment.written > 0) {
                entries.add(segment.entry(segment.indexed || work.indexed.contains(segment)));
            }
        }
        return entries;
    }

    /** Returns whether all its compactions have succeeded, so that another checkpoint would not just repeat it. */
    public boolean done(SegmentCheckpoint work) {
        forget(work.replaced);

        if (!work.compactions.isEmpty() || !work.unindexed.isEmpty()) {
            context.progress().markDirty();
        }
        work.unindexed.forEach(segment -> segment.awaitsCheckpoint = false);
        work.indexed.forEach(segment -> {
            segment.indexed = true;
            segment.listed = null;
        });
        work.unforced.keySet().forEach(segment -> segment.pinned = false);
        work.erasures.keySet().forEach(segment -> segment.pinned = false);
        work.indexed.forEach(segments::indexWritten);
        work.erasures.keySet().forEach(reader::forget);
        closeRewritten(work);
        work.compactions.forEach(this::install);
        if (work.isErasurePostponed) {
            work.takenErasures.forEach(removal::eraseRemoved);
        }
        if (work.isErasurePostponed && !wasErasurePostponed) {
            context.damage()
                    .mended(
                            "Erased messages are still in " + context.files().messages()
                                    + ", because there is no space to rewrite their files. Free some space, and the erasure continues");
        }
        wasErasurePostponed = work.isErasurePostponed;
        boolean hasSucceeded =
                !work.isErasurePostponed && work.compactions.stream().allMatch(Compaction::hasSucceeded);
        if (hasSucceeded && work.leftBytes >= (long) options.compactionsMax() * options.segmentBytes()) {
            context.log().requestCheckpoint(); // or the compactions would fall behind without a bound
        }
        return hasSucceeded;
    }

    private void closeRewritten(SegmentCheckpoint work) {
        if (!work.blobRewrites.isEmpty()) {
            segments.closeBlobs();
        }
        work.erasures.keySet().forEach(segments::closeIfCompressed);
    }

    private void install(Compaction compaction) {
        Segment segment = compaction.segment;
        compaction.segments.forEach(each -> each.pinned = false);
        if (compaction.problem != null && compaction.isRead) {
            context.damage().mended(compaction.problem + ". It is tried again; check the disk");
        } else if (compaction.problem != null) {
            segment.damaged = true;
            context.damage().report(compaction.problem);
        }
        segment.damaged |= compaction.isDamaged;
        for (long sequence : compaction.damaged) {
            if (segment.isLive(sequence) && segments.all().contains(segment)) {
                removal.lose(segment, sequence, "damaged");
            }
        }
        if (compaction.hasSucceeded()) {
            replaceFiles(compaction);
        } else if (compaction.isUnreadable) {
            backOff(segment);
        }
    }

    /** A bad sector can block the disk for seconds with each attempt. Only the first failure is retried at once. */
    private void backOff(Segment segment) {
        segment.backoffTicks = segment.nextBackoffTicks;
        segment.nextBackoffTicks = Math.min(BACKOFF_TICKS_MAX, Math.max(BACKOFF_TICKS_MIN, 2 * segment.backoffTicks));
        if (segment.backoffTicks > 0) {
            backingOff.add(segment);
        }
    }

    /** To be called every few seconds; returns whether a segment may be compacted again. */
    public boolean tickBackoffs() {
        backingOff.forEach(segment -> segment.backoffTicks--);
        return backingOff.removeIf(segment -> segment.backoffTicks == 0);
    }

    /** Only another checkpoint deletes the old files. */
    private void replaceFiles(Compaction compaction) {
        SegmentContents contents = compaction.result;
        for (Segment segment : compaction.segments) {
            replacedBytes += segment.isMostlyDead() ? segment.storedBytes : 0;
            segment.nextBackoffTicks = 0;
            segment.triedAt = compaction.number();
            segment.needless = contents == null;
            if (contents != null) {
                obsolete.addAll(segments.filesOf(segment));
                reader.forget(segment);
            }
        }
        if (contents != null) {
            Segment first = compaction.segments.get(0);
            List<Segment> merged = compaction.segments.subList(1, compaction.segments.size());
            merged.forEach(first::absorb);
            segments.removeAll(merged);
            segments.replaceFile(first, contents, compaction.number());
            first.compressed = compaction.compresses();
            first.indexed = true;
            first.listed = null;
            first.layout = compaction.layout;
        }
    }

    public void abandoned(SegmentCheckpoint work) {
        work.unforced.keySet().forEach(segment -> {
            segment.pinned = false;
            segment.unforced = true;
        });
        work.compactions.forEach(compaction -> compaction.segments.forEach(each -> each.pinned = false));
        forget(work.replaced);
        work.erasures.keySet().forEach(segment -> segment.pinned = false);
        removal.giveBack(work.takenErasures);
        links.giveBack(work.unforcedBlobs);
        closeRewritten(work);

        copied = 0;
    }
}
