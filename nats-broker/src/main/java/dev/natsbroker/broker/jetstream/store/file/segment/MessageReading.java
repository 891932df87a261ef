package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.jetstream.store.MissingMessageException;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.file.format.PayloadCompression;
import dev.natsbroker.broker.jetstream.store.file.format.RecordCodec;
import dev.natsbroker.broker.jetstream.store.file.format.RepairPart;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the messages of a stream, and reports those that are damaged. Owned by the stream's lane. */
public final class MessageReading {
    private final MessageLocator locator;
    private final Segments segments;
    private final SegmentReader reader;
    private final PayloadCompression compression;
    private final MessageTotals totals;
    private final StoreContext context;
    private final MessageRemoval removal;
    private final StoredMessage probe = new StoredMessage();
    private long firstTimeOf = -1;
    private long firstTime;

    MessageReading(
            StoreContext context,
            MessageLocator locator,
            Segments segments,
            SegmentReader reader,
            PayloadCompression compression,
            MessageTotals totals,
            MessageRemoval removal) {
        this.locator = locator;
        this.segments = segments;
        this.reader = reader;
        this.compression = compression;
        this.totals = totals;
        this.context = context;
        this.removal = removal;
    }

    /** The time of the oldest message, 0 if there is none. It is only shown, so a failed read need not cost a client the stream's info. */
    public long firstTimeNanos() {
        boolean outer = context.readErrors().repeatable(true);
        try {
            return readFirstTime();
        } catch (MissingMessageException e) {
            if (context.hasReplicas()) {
                throw e;
            }
            return 0;
        } finally {
            context.readErrors().repeatable(outer);
        }
    }

    private long readFirstTime() {
        while (firstTimeOf != totals.first() && totals.messages() > 0) {
            long first = totals.first();
            if (read(first, probe)) {
                firstTime = probe.timeNanos();
                firstTimeOf = first;
            } else if (totals.first() == first) {
                return 0; // its segment cannot be read at all
            }
        }
        return totals.messages() == 0 ? 0 : firstTime;
    }

    /**
     * Reads a message into a view; false if it does not exist or is damaged.
     *
     * @throws MissingMessageException if the disk fails the read, or other replicas may have it
     */
    public boolean read(long sequence, StoredMessage into) {
        if (tryRead(sequence, into)) {
            return true;
        }
        if (context.missing().lacks(RepairPart.MESSAGES, sequence)) {
            throw new MissingMessageException();
        }
        return false;
    }

    /** Reads a message if that needs no file, and nothing is unusual about its record. */
    public boolean readBuffered(long sequence, StoredMessage into) {
        Segment segment = segments.live(sequence);
        SegmentIndex index = segment == null ? null : segment.index;
        return segment != null
                && index != null
                && reader.findBuffered(segment, index.offsets[(int) (sequence - segment.first)])
                && !RecordCodec.isCompressed(reader.buffer, reader.at)
                && show(sequence, into);
    }

    /** Reads the subject of a message, from the index. */
    public boolean readSubject(long sequence, StoredMessage into) {
        Segment segment = segments.live(sequence);
        SegmentIndex index = segment == null ? null : segments.indexOf(segment);
        int local =
                segment == null || index == null ? SegmentIndex.NONE : index.locals[(int) (sequence - segment.first)];
        if (index == null || local == SegmentIndex.NONE) {
            return read(sequence, into);
        }
        into.point(index.names.bytes(), sequence, 0, index.names.offset(local), index.names.length(local), 0, 0);
        return true;
    }

    /** The record of a message, or null if it is damaged. */
    public byte @Nullable [] copyOfRecord(long sequence) {
        if (!tryRead(sequence, probe)) {
            return null;
        }
        int at = reader.at;
        return Arrays.copyOfRange(reader.buffer, at, at + RecordCodec.length(reader.buffer, at));
    }

    /** Reads a message without loading the index of its segment; false if that is loaded, or has to be. */
    private boolean tryPointRead(Segment segment, long sequence, StoredMessage into) {
        int offset = locator.probableOffset(segment, sequence);
        try {
            return offset != MessageLocator.NONE && reader.find(segment, offset, sequence) && show(sequence, into);
        } catch (IOException e) {
            return false;
        }
    }

    private boolean tryRead(long sequence, StoredMessage into) {
        Segment segment = segments.live(sequence);
        if (segment != null && segment.index == null && tryPointRead(segment, sequence, into)) {
            return true;
        }
        SegmentIndex index = segment == null ? null : segments.indexOf(segment);
        if (segment == null || index == null) {
            return false;
        }
        int offset = index.offsets[(int) (sequence - segment.first)];
        String reason;
        try {
            if (reader.find(segment, offset, sequence)) {
                if (show(sequence, into)) {
                    return true;
                }
                if (isErased(sequence)) {
                    removal.remove(segment, sequence, false); // the record of its deletion is damaged
                    return false;
                }
            }
            reason = "damaged";
        } catch (IOException e) {
            context.requireDamage(segments.pathAt(segment, offset), e);
            reason = "unreadable: " + e;
        }
        removal.lose(segment, sequence, reason);
        return false;
    }

    private boolean isErased(long sequence) {
        return RecordCodec.kind(reader.buffer, reader.at) == RecordCodec.ERASED
                && RecordCodec.sequence(reader.buffer, reader.at) == sequence;
    }

    private boolean show(long sequence, StoredMessage into) {
        byte[] buffer = reader.buffer;
        int at = reader.at;
        if (RecordCodec.sequence(buffer, at) != sequence || RecordCodec.kind(buffer, at) != RecordCodec.MESSAGE) {
            return false;
        }
        if (RecordCodec.isCompressed(buffer, at)) {
            return compression.show(buffer, at, into);
        }
        into.point(
                buffer,
                sequence,
                RecordCodec.time(buffer, at),
                at + RecordCodec.HEADER,
                RecordCodec.subjectLength(buffer, at),
                RecordCodec.headersLength(buffer, at),
                RecordCodec.payloadLength(buffer, at));
        return true;
    }

    /** The first sequence whose message is not older; last + 1 if there is none. Reads only a few messages. */
    public long firstAtOrAfter(long timeNanos) {
        for (Segment segment : List.copyOf(segments.all())) {
            if (segment.messages > 0 && segment.lastTime >= timeNanos) {
                long found = firstAtOrAfter(segment, timeNanos);
                if (found != 0) {
                    return found;
                }
            }
        }
        return totals.last() + 1;
    }

    private long firstAtOrAfter(Segment segment, long timeNanos) {
        long low = segment.first;
        long high = segment.last + 1;
        while (low < high) {
            long middle = (low + high) >>> 1;
            long live = segment.nextLive(middle);
            if (live == 0 || live >= high) {
                high = middle;
            } else if (!read(live, probe)) {
                if (segment.isLive(live)) {
                    return 0; // nothing of the segment can be read
                }
                // it was damaged and has been removed: probe the same position again
            } else if (probe.timeNanos() < timeNanos) {
                low = live + 1;
            } else {
                high = middle;
            }
        }
        return segment.nextLive(low);
    }
}
