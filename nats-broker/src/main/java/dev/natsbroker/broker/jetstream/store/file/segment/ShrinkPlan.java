package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.jetstream.store.file.format.BlobName;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentHeader;
import dev.natsbroker.broker.jetstream.store.file.format.SequenceRanges;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * What has to be rewritten so that a stream's files take less than twice what it stores. An ordinary checkpoint only compacts sealed segments
 * that are mostly deleted, which is cheap under load. This also counts the newest segment, indexes, lists of deletions, unused parts of blob
 * files and partly filled blocks. Made and used on the stream's lane, between two changes.
 */
final class ShrinkPlan {

    /** A stream may take this multiple of what it stores. The rest up to 2 is for encryption and its other files. */
    private static final double STREAM_FACTOR = 1.7;

    /** Lower, so that a stream that has shrunk does not exceed its limit again at once. */
    private static final double SEGMENT_FACTOR = 1.5;

    /** A rewrite has to free one nth of a segment's space. */
    private static final int GAIN_PART = 16;

    /** About what a deleted range takes in a record, or in the copy of the deletions. */
    private static final int LISTED_RANGE_BYTES = 4;

    /** The loaded index has an entry for each sequence, also where there is no message. */
    private static final int MERGED_SPAN_MAX = SegmentHeader.SPAN_MAX / 2;

    private final StoreContext context;
    private final FileStoreOptions options;
    private final Segments segments;
    private final SegmentWriter writer;
    private final Map<BlobName, Long> unreferenced;

    /** Adjacent sealed segments, each list of which becomes one. */
    private final List<List<Segment>> groups = new ArrayList<>();

    private final boolean exceedsLimit;
    private boolean endsNewest;
    private long gain;
    private long ordinaryGain;

    /** The latest segments that are small enough to be merged. */
    private List<Segment> run = List.of();

    private long runBytes;
    private boolean isRunPlanned;

    /** @param droppedAt the last checkpoint that has dropped a segment */
    ShrinkPlan(
            StoreContext context,
            FileStoreOptions options,
            Segments segments,
            BlobLinks links,
            SegmentWriter writer,
            long droppedAt) {
        this.options = options;
        this.segments = segments;
        this.writer = writer;
        this.unreferenced = links.unreferencedBytes();
        this.context = context;
        double excess = 0;
        long olderChangedAt = Math.max(0, droppedAt - 1);
        for (Segment segment : segments.all()) {
            if (segment.damaged || segment.needless || segment.backoffTicks > 0) {
                run = List.of();
            } else {
                excess += spaceOf(segment) + options.segmentOverheadBytes() - STREAM_FACTOR * segment.bytes;
                consider(segment, segment.stored > segment.messages || segment.triedAt <= olderChangedAt);
            }
            olderChangedAt = Math.max(olderChangedAt, segment.compactedAt);
        }
        this.exceedsLimit = excess > options.slackBytes();
    }

    /** Whether a sequence that is in no segment is known to be removed, rather than lost or yet to be repaired. */
    static boolean isIntact(StoreContext context) {
        return context.missing().isEmpty() && context.damage().sequences().count() == 0;
    }

    /** Whether the stream takes too much, and enough of that can be freed. */
    boolean isDue() {
        return exceedsLimit && gain >= options.gainBytesMin();
    }

    /** About what it frees that an ordinary checkpoint would not. */
    long excessBytes() {
        return isDue() ? gain - ordinaryGain : 0;
    }

    /** Whether the newest segment has to be sealed, or replaced if it only lists deletions. */
    boolean endsNewest() {
        return endsNewest;
    }

    List<List<Segment>> groups() {
        return groups;
    }

    /** @param hasChanged false if a compaction would write the same again */
    private void consider(Segment segment, boolean hasChanged) {
        long space = spaceOf(segment);
        long freed = hasChanged && space > SEGMENT_FACTOR * segment.bytes ? gainOf(segment) : 0;
        boolean isWasteful = freed * GAIN_PART > space;
        if (segment == segments.newest()) {
            endsNewest = isWasteful && freed >= options.gainBytesMin();
            gain += endsNewest ? freed : 0;
            return;
        }
        gain += isWasteful ? freed : 0;
        ordinaryGain += isWasteful && Compaction.isWorthwhile(segment) ? freed : 0;
        if (continuesRun(segment)) {
            gain += options.segmentOverheadBytes();
        } else {
            run = new ArrayList<>();
            runBytes = 0;
            isRunPlanned = false;
        }
        run.add(segment);
        runBytes += segment.bytes;
        if (!isRunPlanned && (isWasteful || run.size() > 1)) {
            isRunPlanned = true;
            groups.add(run);
        }
    }

    private boolean continuesRun(Segment segment) {
        return !run.isEmpty()
                && isIntactBetween(run.get(0).first, segment.last)
                && runBytes + segment.bytes <= options.mergedBytesMax()
                && segment.last - run.get(0).first < MERGED_SPAN_MAX;
    }

    /** A merged segment shows each sequence of its range that it lacks as removed. */
    private boolean isIntactBetween(long first, long last) {
        long lost = context.damage().sequences().next(first);
        return context.missing().isEmpty() && (lost == 0 || lost > last);
    }

    private long spaceOf(Segment segment) {
        long copied = segment == segments.newest()
                ? LISTED_RANGE_BYTES * (long) writer.listed().size()
                : 0;
        return segment.length + segment.layout.fileBytes() + unreferencedBytesOf(segment) + copied;
    }

    private long unreferencedBytesOf(Segment segment) {
        return segment.blobs.keySet().stream()
                .mapToLong(name -> Math.max(0, unreferenced.getOrDefault(name, 0L)))
                .sum();
    }

    /** Only a compaction finds out which lists of a sealed segment are still needed, so all count. */
    private long gainOf(Segment segment) {
        if (segment == segments.newest() && writer.listsOnly()) {
            SequenceRanges needed = writer.neededDeletions();
            long kept = (long) SegmentWriter.EMPTY_LENGTH_MAX + needed.encode(new byte[needed.encodedMax()], 0);
            return isIntact(context) && segment.length > 2 * kept ? segment.length - kept : 0;
        }
        IndexLayout index = segment.layout;
        long rows = index.isSparse() || IndexLayout.prefersSparse(index.rows(), segment.messages, segment.liveLength())
                ? index.rowBytes() - IndexLayout.SPARSE_ROW_BYTES * segment.messages
                : 0;
        return segment.length
                - segment.liveLength()
                + rows
                + (long) IndexLayout.RANGE_BYTES * index.ranges()
                + unreferencedBytesOf(segment);
    }
}
