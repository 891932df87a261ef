package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.jetstream.store.IncrementalTask;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Takes what another replica says of messages and deletions. Used once; on the stream's lane, except for {@link #write}. */
final class MessageRepair {
    private static final byte[] EVERYTHING = {'>'};

    private final StreamCore core;
    private final MessageChanges changes;
    private final MessageRemoval removal;
    private final List<SegmentPatch> patches;

    /** The sequences of the records in the patches. */
    private final SequenceSet fetched = new SequenceSet();

    MessageRepair(StreamCore core, MessageChanges changes, MessageRemoval removal, List<RepairPage> pages) {
        this.core = core;
        this.changes = changes;
        this.removal = removal;
        List<byte[]> records = pages.stream()
                .flatMap(page -> page.items.stream())
                .filter(record -> core.missing.lacks(RepairPart.MESSAGES, RecordCodec.sequence(record, 0)))
                .toList();
        SequenceRanges ranges = new SequenceRanges();
        records.forEach(record -> ranges.add(RecordCodec.sequence(record, 0), RecordCodec.sequence(record, 0)));
        ranges.forEach(fetched::add);
        if (!records.isEmpty()) {
            core.writer.sealUpTo(RecordCodec.sequence(records.get(records.size() - 1), 0));
        }
        SequenceSet unknown = new SequenceSet();
        pages.forEach(page -> page.unknown.forEach(unknown::add));
        this.patches = SegmentPatch.plan(core, records, unknown);
    }

    /** Waits for the device. */
    void write() throws IOException {
        for (SegmentPatch patch : patches) {
            patch.write();
        }
    }

    /** Returns the files that the next checkpoint does not name. */
    List<Path> install(long from, List<RepairPage> pages) {
        List<Path> obsolete = new ArrayList<>();
        patches.forEach(patch -> patch.install(removal, obsolete));
        long next = from;
        for (RepairPage page : pages) {
            page.unknown.forEach((first, last) ->
                    fetched.forEach(first, last, (start, end) -> core.missing.add(RepairPart.DELETIONS, start, end)));
            page.deleted.forEach(this::delete);
            page.lost.forEach(this::giveUp);
            confirm(next, page);
            next = page.end() + 1;
        }
        fetched.forEach((first, last) -> core.missing.remove(RepairPart.MESSAGES, first, last));
        return obsolete;
    }

    /** What the other replica has for certain is not deleted. */
    private void confirm(long from, RepairPage page) {
        SequenceSet known = new SequenceSet();
        known.add(from, page.end());
        page.unknown.forEach(known::remove);
        known.forEach((first, last) -> core.missing.remove(RepairPart.DELETIONS, first, last));
    }

    private void delete(long from, long to) {
        if (from <= core.first
                && !core.missing.erases
                && core.damage.sequences().count() == 0) {
            purgeUpTo(to);
        }
        changes.removeAll(from, to, core.missing.erases);
        core.missing.remove(RepairPart.DELETIONS, from, to);
        core.missing.remove(RepairPart.MESSAGES, from, to);
    }

    /** Much quicker than one by one, for what limits have removed. */
    private void purgeUpTo(long sequence) {
        IncrementalTask.finish(changes.purge(SubjectFilter.ALL, EVERYTHING, sequence + 1));
    }

    /** No replica has these messages, as far as they are missing here. */
    void giveUp(long from, long to) {
        SequenceRanges lost = new SequenceRanges();
        core.missing.of(RepairPart.MESSAGES).forEach(from, to, lost::add);
        lost.forEach((first, last) -> {
            for (long live = core.nextLive(first); live != 0 && live <= last; live = core.nextLive(live + 1)) {
                removal.forget(Objects.requireNonNull(core.segments.live(live)), live);
            }
            core.damage.giveUp(first, last);
            core.missing.remove(RepairPart.MESSAGES, first, last);
        });
    }
}
