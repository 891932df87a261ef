package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.jetstream.store.RangeVisitor;
import dev.natsbroker.broker.jetstream.store.SubjectTable;
import java.io.IOException;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** The parts of a file store and the figures that they share. Owned by the stream's lane. */
final class StreamCore {
    final FileStoreContext context;
    final StreamFiles files;
    final long asset;
    final RecordCodec codec = new RecordCodec();
    final PayloadCompression compression = new PayloadCompression();
    /** The hash seed is random, so that nobody can choose subjects that collide; nothing that is stored depends on it. */
    final SubjectTable table = new SubjectTable(ThreadLocalRandom.current().nextLong());

    final Segments segments;
    final Tail tail;
    final SegmentReader reader;
    final SegmentWriter writer;
    final DamageLog damage;
    final MissingData missing = new MissingData();

    long messages;
    long bytes;
    long first;
    long last;
    long lastTime;
    /** Where the journal has the last change of the messages or the configuration. */
    long position;
    /** The number of the last checkpoint that was begun. */
    long checkpointNumber;
    /** The position of the journal that it holds. */
    long checkpointPosition;

    /** No message was erased after this position; the highest one while no checkpoint has followed the last erasure. */
    long erasedAt;

    /** Whether changes have begun that belong together. */
    boolean isInGroup;

    /** Whether anything has changed since the last checkpoint. */
    boolean dirty;
    /** Whether the stream is gone, and its files with it. Read by the sync thread as well. */
    volatile boolean deleted;

    StreamCore(FileStoreContext context, StreamFiles files, long asset) {
        this.context = context;
        this.files = files;
        this.asset = asset;
        this.damage = new DamageLog(context.log().hasReplicas() ? missing : null);
        this.segments = new Segments(
                context.disk(), files, asset, table, context.options().indexBytesMax());
        this.tail = new Tail(context.options().tailBytes());
        this.reader = new SegmentReader(codec, segments, asset, tail);
        this.writer = new SegmentWriter(this);
    }

    /** Whether a segment with this number in its header is the stream's: a {@link StoreExport} keeps those of earlier stores. */
    boolean owns(long number) {
        return number == asset
                || number < asset
                        && (context.log().hasReplicas() || context.disk().exists(files.imported()));
    }

    /** Writes what is gathered and releases memory. */
    void idle() {
        writer.flushIfPossible();
        reader.release();
        compression.release();
        segments.releaseAll();
        if (tail.length == 0) {
            tail.release();
        }
    }

    /** The segment's index; null if it cannot be read, which is reported then. */
    @Nullable
    SegmentIndex indexOf(Segment segment) {
        SegmentIndex index = segment.index;
        if (index != null && !segment.sealed) {
            return index;
        }
        try {
            return segments.index(segment);
        } catch (IOException e) {
            segment.damaged = true;
            damage.report("Cannot read " + segments.path(segment) + ": " + e);
            if (context.log().hasReplicas()) { // opening the store again finds out which messages are missing
                writer.fail(e);
                writer.ensureAlive();
            }
            return null;
        }
    }

    /** The index of a segment that is to be changed. */
    SegmentIndex indexForChange(Segment segment) {
        SegmentIndex index = indexOf(segment);
        if (index == null) {
            writer.fail(new IOException("Cannot remove from " + segments.path(segment) + ", which cannot be read"));
            writer.ensureAlive();
            throw new IllegalStateException("A failed store is not alive");
        }
        return index;
    }

    /** The first live sequence at or after {@code from}, or 0. */
    long nextLive(long from) {
        for (int i = segments.numberOf(from); i < segments.size(); i++) {
            long found = segments.get(i).nextLive(from);
            if (found != 0) {
                return found;
            }
        }
        return 0;
    }

    /** The last live sequence at or before {@code upTo}, or 0. */
    long previousLive(long upTo) {
        int start = Math.min(segments.numberOf(upTo), segments.size() - 1);
        for (int i = start; i >= 0; i--) {
            long found = segments.get(i).first > upTo ? 0 : segments.get(i).previousLive(upTo);
            if (found != 0) {
                return found;
            }
        }
        return 0;
    }

    /** The first sequence after a live one that is not live; last + 1 if there is none. */
    long nextGap(long live) {
        long sequence = live;
        for (int i = segments.numberOf(live); i < segments.size(); i++) {
            Segment segment = segments.get(i);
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

    /** Looks for the first message again after the one with {@code sequence}, or all up to it, were removed. */
    void advancedFrom(long sequence) {
        first = messages == 0 ? last + 1 : nextLive(sequence + 1);
    }

    /** Shows some of the sequences between first and last that are gone, as ranges; returns where to go on, 0 at the end. */
    long deleted(long from, int ranges, RangeVisitor visitor) {
        long sequence = Math.max(from, first);
        for (int i = 0; i < ranges && messages > 0 && sequence <= last; i++) {
            long live = nextLive(sequence);
            long end = live == 0 ? last + 1 : live;
            if (end > sequence) {
                visitor.range(sequence, end - 1);
            }
            sequence = live == 0 ? end : nextGap(live);
        }
        return messages > 0 && sequence <= last ? sequence : 0;
    }
}
