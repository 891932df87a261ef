package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.jetstream.store.IncrementalTask;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.file.format.RecordCodec;
import dev.natsbroker.broker.jetstream.store.file.format.RepairPart;
import dev.natsbroker.broker.jetstream.store.file.format.SequenceRanges;
import dev.natsbroker.broker.jetstream.store.file.format.SequenceSet;
import dev.natsbroker.broker.jetstream.store.file.segment.FileMessages;
import dev.natsbroker.broker.jetstream.store.file.segment.SegmentPatches;
import dev.natsbroker.broker.jetstream.store.file.state.LostSubjects;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Applies the messages and deletions that another replica has sent. Owned by the stream's lane, except for {@link Batch#write}. */
record MessageRepair(StoreContext context, FileMessages messages) {
    private static final byte[] EVERYTHING = {'>'};

    /**
     * The records of some pages, ready to be written.
     *
     * @param fetched their sequences
     */
    record Batch(List<SegmentPatches.Patch> patches, SequenceSet fetched) {
        /** Blocks on disk I/O. */
        void write() throws IOException {
            try {
                for (SegmentPatches.Patch patch : patches) {
                    patch.write();
                }
            } catch (IOException e) {
                for (SegmentPatches.Patch patch : patches) {
                    patch.discard();
                }
                throw e;
            }
        }
    }

    Batch plan(List<RepairPage> pages) {
        List<byte[]> records = pages.stream()
                .flatMap(page -> page.items.stream())
                .filter(record -> RecordCodec.sequence(record, 0) > 0)
                .filter(record -> context.missing().lacks(RepairPart.MESSAGES, RecordCodec.sequence(record, 0)))
                .toList();
        SequenceRanges ranges = new SequenceRanges();
        records.forEach(record -> ranges.add(RecordCodec.sequence(record, 0), RecordCodec.sequence(record, 0)));
        SequenceSet fetched = new SequenceSet();
        ranges.forEach(fetched::add);
        if (!records.isEmpty()) {
            messages.writer().sealUpTo(RecordCodec.sequence(records.get(records.size() - 1), 0));
        }
        SequenceSet unknown = new SequenceSet();
        pages.forEach(page -> page.unknown.forEach(unknown::add));
        return new Batch(new SegmentPatches(context, messages).plan(records, unknown), fetched);
    }

    /** Returns the files that the next checkpoint does not reference. */
    List<Path> install(Batch batch, long from, List<RepairPage> pages) {
        List<Path> obsolete = new ArrayList<>();
        batch.patches.forEach(patch -> patch.install(obsolete));
        long next = from;
        for (RepairPage page : pages) {
            page.unknown.forEach((first, last) -> batch.fetched.forEach(
                    first, last, (start, end) -> context.missing().add(RepairPart.DELETIONS, start, end)));
            page.deleted.forEach(this::delete);
            page.lost.forEach(this::giveUp);
            page.items.stream()
                    .filter(record -> RecordCodec.sequence(record, 0) == 0)
                    .forEach(this::takeLostSubject);
            confirm(next, page);
            next = page.end() + 1;
        }
        batch.fetched.forEach((first, last) -> context.missing().remove(RepairPart.MESSAGES, first, last));
        return obsolete;
    }

    /** A lost subject as an item of a page. It has the sequence 0, which release 0.5.0 passes over, and the real one in place of the time. */
    static byte[] recordOf(LostSubjects.Entry lost) {
        byte[] record = new byte[RecordCodec.HEADER + lost.subject().length];
        System.arraycopy(lost.subject(), 0, record, RecordCodec.HEADER, lost.subject().length);
        new RecordCodec().encodePlain(record, 0, RecordCodec.SKIP, 0, lost.sequence(), lost.subject().length);
        return record;
    }

    private void takeLostSubject(byte[] record) {
        long sequence = RecordCodec.time(record, 0);
        int length = record.length - RecordCodec.HEADER;
        if (messages.subjects().find(record, RecordCodec.HEADER, length).last() < sequence) {
            context.damage().subjects().add(record, RecordCodec.HEADER, length, sequence);
        }
    }

    /** Resolves the doubtful deletions in a page: a message that the other replica certainly has is not deleted. */
    private void confirm(long from, RepairPage page) {
        SequenceSet known = new SequenceSet();
        known.add(from, page.end());
        page.unknown.forEach(known::remove);
        known.forEach((first, last) -> context.missing().remove(RepairPart.DELETIONS, first, last));
    }

    private void delete(long from, long to) {
        if (from <= messages.totals().first() && context.damage().sequences().count() == 0) {
            purgeUpTo(to);
        }
        messages.changes().removeAll(from, to);
        if (context.missing().erases()) {
            messages.removal().eraseRemoved(from, to); // also those that a purge in the log has taken meanwhile
        }
        context.missing().remove(RepairPart.DELETIONS, from, to);
        context.missing().remove(RepairPart.MESSAGES, from, to);
    }

    /** Much faster than removing one by one, for messages that limits have removed. */
    private void purgeUpTo(long sequence) {
        IncrementalTask.finish(messages.changes().purge(SubjectFilter.ALL, EVERYTHING, sequence + 1));
    }

    /** Marks the missing messages in a range as lost, because no replica has them. */
    void giveUp(long from, long to) {
        SequenceRanges lost = new SequenceRanges();
        context.missing().of(RepairPart.MESSAGES).forEach(from, to, lost::add);
        lost.forEach((first, last) -> {
            for (long live = messages.segments().nextLive(first);
                    live != 0 && live <= last;
                    live = messages.segments().nextLive(live + 1)) {
                messages.removal().forget(live);
            }
            context.damage().giveUp(first, last);
            context.missing().remove(RepairPart.MESSAGES, first, last);
        });
    }
}
