package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.jetstream.store.file.lsm.IndexMemory;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** Chooses the compactions of a checkpoint. Used on the stream's lane. */
record Compactions(
        StoreContext context,
        FileStoreOptions options,
        IndexMemory memory,
        Segments segments,
        SegmentCompression compression) {

    /** Limits the files of one checkpoint: a compaction counts as at least one nth of a segment. */
    private static final int LEAST_PART = 8;

    /** @param planned those of a {@link ShrinkPlan} */
    void capture(SegmentCheckpoint work, List<List<Segment>> planned) {
        long bytesLeft = (long) options.compactionsMax() * options.segmentBytes();
        List<List<Segment>> wanted = wanted(planned);
        List<Segment> uncompressed = compression.due();
        addCompressions(wanted, uncompressed);
        int blockBytes = !wanted.isEmpty() && compression.isOn() ? options.blockBytes() : Compaction.UNCOMPRESSED;
        for (List<Segment> group : wanted) {
            if (group.stream().anyMatch(each -> each.backoffTicks > 0 || work.erasures.containsKey(each))) {
                continue;
            }
            if (bytesLeft > 0) {
                bytesLeft -= Math.max(
                        options.segmentBytes() / LEAST_PART,
                        group.stream().mapToLong(each -> each.length).sum());
                group.forEach(each -> each.pinned = true);
                work.compactions.add(new Compaction(
                        context,
                        memory,
                        group,
                        context.progress().checkpointNumber(),
                        before(group.get(0)),
                        blockBytes));
            } else {
                work.leftBytes += group.stream()
                        .mapToLong(each -> each.length - each.liveLength())
                        .sum();
            }
        }
        work.leftBytes += uncompressed.stream()
                .filter(each -> !each.pinned)
                .mapToLong(Segment::liveLength)
                .sum();
    }

    /** They come last, because only the other compactions keep the stream within its limit of space. */
    private static void addCompressions(List<List<Segment>> wanted, List<Segment> uncompressed) {
        Set<Segment> compacted = new HashSet<>();
        wanted.forEach(compacted::addAll);
        uncompressed.stream().filter(each -> !compacted.contains(each)).forEach(each -> wanted.add(List.of(each)));
    }

    private List<List<Segment>> wanted(List<List<Segment>> planned) {
        Map<Segment, List<Segment>> groupOf = new HashMap<>();
        planned.forEach(group -> group.forEach(segment -> groupOf.put(segment, group)));
        List<List<Segment>> wanted = new ArrayList<>();
        long latest = 0;
        for (Segment segment : segments.all()) {
            List<Segment> group = groupOf.get(segment);
            boolean again = segment.sealed && segment.stored == 0 && segment.triedAt <= latest && !segment.damaged;
            if (group != null && group.get(0) == segment) {
                wanted.add(group);
            } else if (group == null && segment != segments.newest() && (again || Compaction.isWorthwhile(segment))) {
                wanted.add(List.of(segment));
            }
            latest = Math.max(latest, segment.compactedAt);
        }
        return wanted;
    }

    /** While messages may be missing between two segments, that gap counts towards the first, so that its deletions are kept. */
    private NavigableMap<Long, Compaction.Older> before(Segment compacted) {
        boolean isIntact = ShrinkPlan.isIntact(context);
        NavigableMap<Long, Compaction.Older> older = new TreeMap<>();
        for (int i = 0; segments.get(i) != compacted; i++) {
            Segment segment = segments.get(i);
            long last = isIntact && !segment.damaged ? segment.last : segments.get(i + 1).first - 1;
            older.put(segment.first, new Compaction.Older(last, segment.compactedAt));
        }
        return older;
    }
}
