package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.jetstream.store.IncrementalTask;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import dev.natsbroker.broker.jetstream.store.file.format.RecordCodec;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentHeader;
import dev.natsbroker.broker.jetstream.store.file.state.JournalEntries;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import dev.natsbroker.broker.jetstream.store.file.subjects.SubjectCatalog;
import java.util.Arrays;
import java.util.Objects;

/**
 * Applies logged effects to the messages of a stream: the same code for a change that was just logged and for one that is replayed. Owned
 * by the stream's lane.
 */
public record MessageChanges(
        StoreContext context,
        SubjectCatalog subjects,
        Segments segments,
        SegmentWriter writer,
        MessageTotals totals,
        SubjectSearch search,
        MessageRemoval removal) {

    /**
     * Applies a record that was put into the tail at {@code inTail}. It is read at {@code at} of {@code record}, which for a replayed one is
     * the original: reading a fresh copy waits until the processor has fetched the memory that it overwrites.
     */
    void append(byte[] record, int at, int length, int inTail) {
        Segment segment = newest();
        SegmentIndex index = segments.indexForChange(segment);
        long sequence = RecordCodec.sequence(record, at);
        fillGap(segment, index, sequence - 1);
        int size = RecordCodec.sizeOf(record, at);
        index.add(writer.fileOffset(inTail), record, at);
        segment.last = sequence;
        segment.messages++;
        segment.bytes += size;
        segment.stored++;
        segment.storedBytes += size;
        segment.lastTime = RecordCodec.time(record, at);
        writer.appended(length);
        totals.appended(sequence, segment.lastTime, size);
        context.progress().markDirty();
        subjects.append(record, at + RecordCodec.HEADER, RecordCodec.subjectLength(record, at), sequence);
        context.damage()
                .subjects()
                .forgetUpTo(record, at + RecordCodec.HEADER, RecordCodec.subjectLength(record, at), sequence);
    }

    private Segment newest() {
        Segment newest = segments.newest();
        if (newest == null) {
            throw new IllegalStateException("There is no segment to write to");
        }
        return newest;
    }

    private static void fillGap(Segment segment, SegmentIndex index, long upTo) {
        if (upTo > segment.last) {
            segment.deleted.set(segment.entries(), (int) (upTo - segment.first));
            segment.last = upTo;
        }
        index.addAbsent(segment.entries());
    }

    /** Advances the last sequence. */
    public void skip(long sequence, long timeNanos) {
        writer.prepare(totals.last() + 1, RecordCodec.HEADER);
        totals.advanceTo(sequence, timeNanos == 0 ? totals.lastTime() : timeNanos);
        writer.noteLast();
        Segment segment = newest();
        if (sequence - segment.last <= SegmentWriter.GAP_MAX && sequence - segment.first < SegmentHeader.SPAN_MAX) {
            fillGap(segment, segments.indexForChange(segment), sequence);
            segment.lastTime = totals.lastTime();
        }

        context.progress().markDirty();
    }

    /** Starts removing the matching messages below a sequence. */
    public MessagePurge purge(SubjectFilter filter, byte[] filterBytes, long below) {
        removal.removeLost(filter, 1, below - 1);
        return new MessagePurge(context, segments, totals, search, removal, filter, filterBytes, below);
    }

    private void replayPurge(byte[] filter, long below, long jump) {
        context.progress().markDirty();
        IncrementalTask.finish(purge(SubjectFilter.of(filter), filter, below));
        if (jump > totals.last()) {
            skip(jump, 0);
        }
    }

    /**
     * Replays a journal entry; idempotent.
     *
     * @param checkpointed whether the checkpoint covers it: only the erasure that follows a checkpoint may be missing then
     * @return whether it was new
     */
    public boolean replay(byte type, byte[] bytes, int offset, int length, boolean checkpointed) {
        if (!checkpointed) {
            replay(type, bytes, offset, length);
        } else if (type == JournalEntries.REMOVE && bytes[offset + 8] != 0) {
            replayErasure(bytes, offset, length);
        }
        return !checkpointed;
    }

    private void replay(byte type, byte[] bytes, int offset, int length) {
        switch (type) {
            case JournalEntries.APPEND -> replayAppend(bytes, offset, length);
            case JournalEntries.SKIP -> {
                if (Bytes.getLong(bytes, offset) > totals.last()) {
                    skip(Bytes.getLong(bytes, offset), Bytes.getLong(bytes, offset + 8));
                }
            }
            case JournalEntries.REMOVE -> {
                Segment segment = segments.live(Bytes.getLong(bytes, offset));
                if (segment != null) {
                    removal.remove(segment, Bytes.getLong(bytes, offset), bytes[offset + 8] != 0);
                    context.progress().markDirty();
                } else {
                    removal.removeLost(SubjectFilter.ALL, Bytes.getLong(bytes, offset), Bytes.getLong(bytes, offset));
                    context.damage().notLost(Bytes.getLong(bytes, offset), Bytes.getLong(bytes, offset));
                    if (bytes[offset + 8] != 0) {
                        replayErasure(bytes, offset, length);
                    }
                }
            }
            case JournalEntries.PURGE ->
                replayPurge(
                        Arrays.copyOfRange(bytes, offset + 16, offset + length),
                        Bytes.getLong(bytes, offset),
                        Bytes.getLong(bytes, offset + 8));
            default -> throw new IllegalArgumentException("Journal entry of unknown type " + type);
        }
    }

    /** Another removal may have taken the message first, or the checkpoint that overwrites it was interrupted. */
    private void replayErasure(byte[] bytes, int offset, int length) {
        if (length == JournalEntries.ERASE_RANGE_BYTES) {
            removal.eraseRemoved(Bytes.getLong(bytes, offset + 9), Bytes.getLong(bytes, offset + 17));
        } else {
            removal.eraseRemoved(Bytes.getLong(bytes, offset), Bytes.getLong(bytes, offset));
        }
    }

    /** Removes the live messages of a range, {@code to} inclusive. */
    public void removeAll(long from, long to) {
        if (context.damage().sequences().count() > 0) {
            removal.removeLost(SubjectFilter.ALL, from, to);
        }
        for (long sequence = segments.nextLive(from);
                sequence != 0 && sequence <= to;
                sequence = segments.nextLive(sequence + 1)) {
            removal.remove(Objects.requireNonNull(segments.live(sequence)), sequence, false);
            context.progress().markDirty();
        }
    }

    private void replayAppend(byte[] bytes, int offset, int length) {
        long sequence = RecordCodec.sequence(bytes, offset);
        if (sequence <= totals.last()) {
            return;
        }
        int at = writer.prepare(sequence, length);
        System.arraycopy(bytes, offset, writer.buffer(), at, length);
        append(bytes, offset, length, at);
    }
}
