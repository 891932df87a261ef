package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.jetstream.store.IncrementalTask;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.file.format.MissingData;
import dev.natsbroker.broker.jetstream.store.file.format.RecordCodec;
import dev.natsbroker.broker.jetstream.store.file.format.RepairPart;
import dev.natsbroker.broker.jetstream.store.file.format.SequenceRanges;
import dev.natsbroker.broker.jetstream.store.file.format.SequenceSet;
import dev.natsbroker.broker.jetstream.store.file.segment.MessageChanges;
import dev.natsbroker.broker.jetstream.store.file.segment.MessageRemoval;
import dev.natsbroker.broker.jetstream.store.file.segment.MessageTotals;
import dev.natsbroker.broker.jetstream.store.file.segment.SegmentPatches;
import dev.natsbroker.broker.jetstream.store.file.segment.SegmentWriter;
import dev.natsbroker.broker.jetstream.store.file.segment.Segments;
import dev.natsbroker.broker.jetstream.store.file.state.DamageLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Applies the messages and deletions that another replica has sent. Owned by the stream's lane, except for {@link Batch#write}. */
record MessageRepair(
        Segments segments,
        SegmentWriter writer,
        MessageTotals totals,
        DamageLog damage,
        MissingData missing,
        MessageChanges changes,
        MessageRemoval removal,
        SegmentPatches patches) {
    private static final byte[] EVERYTHING = {'>'};

    /**
     * The records of some pages, ready to be written.
     *
     * @param fetched their sequences
     */
    record Batch(List<SegmentPatches.Patch> patches, SequenceSet fetched) {
        /** Blocks on disk I/O. */
        void write() throws IOException {
            for (SegmentPatches.Patch patch : patches) {
                patch.write();
            }
        }
    }

    Batch plan(List<RepairPage> pages) {
        List<byte[]> records = pages.stream()
                .flatMap(page -> page.items.stream())
                .filter(record -> missing.lacks(RepairPart.MESSAGES, RecordCodec.sequence(record, 0)))
                .toList();
        SequenceRanges ranges = new SequenceRanges();
        records.forEach(record -> ranges.add(RecordCodec.sequence(record, 0), RecordCodec.sequence(record, 0)));
        SequenceSet fetched = new SequenceSet();
        ranges.forEach(fetched::add);
        if (!records.isEmpty()) {
            writer.sealUpTo(RecordCodec.sequence(records.get(records.size() - 1), 0));
        }
        SequenceSet unknown = new SequenceSet();
        pages.forEach(page -> page.unknown.forEach(unknown::add));
        return new Batch(patches.plan(records, unknown), fetched);
    }

    /** Returns the files that the next checkpoint does not reference. */
    List<Path> install(Batch batch, long from, List<RepairPage> pages) {
        List<Path> obsolete = new ArrayList<>();
        batch.patches.forEach(patch -> patch.install(obsolete));
        long next = from;
        for (RepairPage page : pages) {
            page.unknown.forEach((first, last) ->
                    batch.fetched.forEach(first, last, (start, end) -> missing.add(RepairPart.DELETIONS, start, end)));
            page.deleted.forEach(this::delete);
            page.lost.forEach(this::giveUp);
            confirm(next, page);
            next = page.end() + 1;
        }
        batch.fetched.forEach((first, last) -> missing.remove(RepairPart.MESSAGES, first, last));
        return obsolete;
    }

    /** Resolves the doubtful deletions in a page: a message that the other replica certainly has is not deleted. */
    private void confirm(long from, RepairPage page) {
        SequenceSet known = new SequenceSet();
        known.add(from, page.end());
        page.unknown.forEach(known::remove);
        known.forEach((first, last) -> missing.remove(RepairPart.DELETIONS, first, last));
    }

    private void delete(long from, long to) {
        if (from <= totals.first() && !missing.erases() && damage.sequences().count() == 0) {
            purgeUpTo(to);
        }
        changes.removeAll(from, to, missing.erases());
        missing.remove(RepairPart.DELETIONS, from, to);
        missing.remove(RepairPart.MESSAGES, from, to);
    }

    /** Much faster than removing one by one, for messages that limits have removed. */
    private void purgeUpTo(long sequence) {
        IncrementalTask.finish(changes.purge(SubjectFilter.ALL, EVERYTHING, sequence + 1));
    }

    /** Marks the missing messages in a range as lost, because no replica has them. */
    void giveUp(long from, long to) {
        SequenceRanges lost = new SequenceRanges();
        missing.of(RepairPart.MESSAGES).forEach(from, to, lost::add);
        lost.forEach((first, last) -> {
            for (long live = segments.nextLive(first); live != 0 && live <= last; live = segments.nextLive(live + 1)) {
                removal.forget(live);
            }
            damage.giveUp(first, last);
            missing.remove(RepairPart.MESSAGES, first, last);
        });
    }
}
