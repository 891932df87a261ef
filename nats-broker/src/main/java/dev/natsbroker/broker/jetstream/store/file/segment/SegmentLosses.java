package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.jetstream.store.file.format.CheckpointFile.SegmentEntry;
import dev.natsbroker.broker.jetstream.store.file.format.RecordCodec;
import dev.natsbroker.broker.jetstream.store.file.format.RepairPart;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentFile;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentScan;
import dev.natsbroker.broker.jetstream.store.file.format.SequenceRanges;
import dev.natsbroker.broker.jetstream.store.file.state.LostSubjects;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Determines which live messages were lost in the damaged ranges of a segment. Losses that an earlier start has reported are not reported
 * again. Used by one thread, for one segment at a time.
 */
final class SegmentLosses {
    private final StoreContext context;
    private final FileMessages messages;
    private final RecordCodec codec = new RecordCodec();
    private List<ContentsCollector.Damage> damages = List.of();
    /** The subjects in the damaged records themselves, for want of an index file. */
    private final Map<Long, byte[]> claimed = new HashMap<>();

    /** The former contents, if an index file has them; otherwise any sequence may have been a message. */
    private @Nullable SegmentContents before;

    SegmentLosses(StoreContext context, FileMessages messages) {
        this.context = context;
        this.messages = messages;
    }

    /** Sets the expected contents of the segment, as far as they are known. */
    void expect(@Nullable SegmentContents contents) {
        before = contents;
    }

    /** Sets the damaged ranges that a scan of the segment has found. */
    void found(List<ContentsCollector.Damage> places, SegmentScan scan) {
        damages = places;
        claimed.clear();
        places.forEach(place -> claimed.putAll(scan.claimedSubjects(place.offset(), place.bytes())));
    }

    /** Whether the scan has found any damage. */
    boolean isAny() {
        return !damages.isEmpty();
    }

    /** Completes erasures that a power loss interrupted, and records everything else as damage. */
    void note(Segment segment) throws IOException {
        Path path = messages.segments().path(segment);
        List<Integer> torn = new ArrayList<>();
        for (ContentsCollector.Damage place : damages) {
            // A compressed file is never overwritten in place, so its zeros are those of a damaged block.
            if (!segment.compressed && place.torn() && place.isOneMessage() && isDeleted(segment, place.claimed())) {
                torn.add(place.offset());
            } else {
                segment.damaged = true;
                doubtDeletionsUnless(place.isOneMessage());
                // A replica requests every message that may have been there from the other replicas.
                boolean trustsClaim = place.isOneMessage() && !context.hasReplicas();
                tell(
                        segment,
                        trustsClaim ? place.claimed() : place.from(),
                        trustsClaim ? place.claimed() : place.to(),
                        place.bytes(),
                        "Damaged: " + place.bytes() + " bytes at "
                                + messages.segments().placeOf(segment, place.offset(), place.bytes()));
            }
        }
        damages = List.of();
        before = null;
        if (!torn.isEmpty()) {
            try (DiskFile file = SegmentFile.openExisting(context.disk(), path)) {
                for (int offset : torn) {
                    SegmentErasure.overwrite(file, offset, file.size());
                }
                file.force();
            }
        }
    }

    /** Records that the whole segment is unreadable. */
    void all(Segment segment, SegmentEntry entry, @Nullable SegmentContents contents, @Nullable String reason) {
        before = contents;
        damages = List.of();
        doubtDeletionsUnless(false);
        int bytes = entry.length() == Integer.MAX_VALUE ? 0 : entry.length();
        tell(segment, entry.first(), entry.last(), bytes, "Segment lost: " + reason);
        before = null;
    }

    /** Unreadable data may have been a list of deletions, which only an index file duplicates. */
    private void doubtDeletionsUnless(boolean wasMessage) {
        if (!wasMessage && before == null && context.hasReplicas()) {
            context.missing().add(RepairPart.DELETIONS, 1, messages.totals().last());
        }
    }

    private void tell(Segment segment, long from, long to, int bytes, String what) {
        long lost = 0;
        long known = 0;
        for (long sequence = Math.max(from, segment.first); sequence <= to; sequence++) {
            if (!isDeleted(segment, sequence) && wasThere(segment, sequence)) {
                long added = context.damage().lost(sequence, sequence);
                if (added > 0) {
                    noteSubject(segment, sequence);
                }
                lost += added;
                known += 1 - added;
            }
        }
        context.progress().markDirty();
        if (lost > 0 || known == 0) {
            context.damage().bytes(bytes);
            String fate = context.missing().isEmpty() ? "; messages lost: " : "; messages missing: ";
            context.damage()
                    .report(what + (lost == 0 ? "; no message is lost" : fate + lost + ", " + from + " to " + to));
        }
    }

    private void noteSubject(Segment segment, long sequence) {
        SegmentContents contents = before;
        byte[] subject = claimed.get(sequence);
        if (contents != null) {
            int local = contents.locals()[(int) (sequence - segment.first)];
            int start = contents.starts()[local];
            context.damage().subjects().add(contents.subjects(), start, contents.starts()[local + 1] - start, sequence);
        } else if (subject != null) {
            context.damage().subjects().add(subject, 0, subject.length, sequence);
        }
    }

    /** Forgets the subjects that have an intact message after their damaged one. Called when all segments are loaded. */
    void forgetReplaced() {
        LostSubjects lost = context.damage().subjects();
        for (LostSubjects.Entry each : lost.all()) {
            if (messages.subjects()
                            .find(each.subject(), 0, each.subject().length)
                            .last()
                    >= each.sequence()) {
                lost.forget(each);
            }
        }
    }

    private boolean wasThere(Segment segment, long sequence) {
        SegmentContents contents = before;
        int entry = (int) (sequence - segment.first);
        return contents == null || entry < contents.entries() && contents.offsets()[entry] >= 0;
    }

    private static boolean isDeleted(Segment segment, long sequence) {
        return sequence < segment.first || segment.deleted.isSet((int) (sequence - segment.first));
    }

    /** Removes known lost messages that the index still lists, unless they have become readable. */
    void leaveOutKnown(Segment segment, SegmentContents contents) throws IOException {
        if (context.damage().sequences().count() == 0) {
            return;
        }
        SequenceRanges known = new SequenceRanges();
        context.damage().sequences().forEach(segment.first, segment.last, known::add);
        if (known.isEmpty()) {
            return;
        }
        segment.damaged = true;
        try (DiskFile file =
                SegmentFile.openExisting(context.disk(), messages.segments().path(segment))) {
            known.forEach((from, to) -> {
                for (long sequence = from; sequence <= to; sequence++) {
                    int entry = (int) (sequence - segment.first);
                    if (entry < contents.entries() && contents.offsets()[entry] >= 0) {
                        if (isIntact(file, contents.offsets()[entry], segment.written)) {
                            context.damage().notLost(sequence, sequence);
                        } else {
                            segment.deleted.set(entry);
                        }
                    }
                }
            });
        } catch (UncheckedIOException e) {
            throw Objects.requireNonNull(e.getCause());
        }
    }

    private boolean isIntact(DiskFile file, int offset, int end) {
        try {
            byte[] header = new byte[RecordCodec.HEADER];
            file.read(ByteBuffer.wrap(header), offset);
            int length = RecordCodec.length(header, 0);
            if (length < RecordCodec.HEADER || length > end - offset) {
                return false;
            }
            byte[] record = new byte[length];
            return file.read(ByteBuffer.wrap(record), offset) == length && codec.isIntact(record, 0, length);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
