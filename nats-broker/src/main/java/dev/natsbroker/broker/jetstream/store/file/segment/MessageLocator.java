package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import dev.natsbroker.broker.jetstream.store.file.format.RecordCodec;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the offset, size and subject of one message. They come from the segment's index, unless loading that would cost more than the segment is
 * used: random access to a large stream reads just the offset from the index file, and the rest from the record, whose checksum proves both right.
 * Owned by the stream's lane.
 */
final class MessageLocator {

    static final int NONE = -1;

    /** Loading this many entries of an index costs about as much as one point read. */
    private static final int ENTRIES_PER_POINT_READ = 32;

    /** The number of segments whose files stay open for point reads. */
    private static final int OPEN_MAX = 64;

    private static final int FIRST_READ = 512;

    /** A larger record is not read for its subject. */
    private static final int RECORD_MAX = 64 << 10;

    private record OpenIndex(DiskFile file, IndexLayout layout) {}

    private final StoreContext context;
    private final Segments segments;
    private final RecordCodec codec = new RecordCodec();
    private final Map<Segment, OpenIndex> open = new LinkedHashMap<>();
    private ByteBuffer buffer = Bytes.wrap(new byte[Integer.BYTES]);

    /** The message that the fields describe, if they are from a point read. */
    private long pointRead;

    int offset;
    int size;
    byte[] subject = {};
    int subjectOffset;
    int subjectLength;

    MessageLocator(StoreContext context, Segments segments) {
        this.context = context;
        this.segments = segments;
    }

    /** Locates a live message that is about to be removed. The store fails if its segment cannot be read. */
    void locateForChange(Segment segment, long sequence) {
        if (segment.index != null || sequence != pointRead && !readRecord(segment, sequence)) {
            take(segments.indexForChange(segment), (int) (sequence - segment.first));
        }
    }

    /** Points the fields at an entry of an index. */
    void take(SegmentIndex index, int entry) {
        int local = index.locals[entry];
        pointRead = 0;
        offset = index.offsets[entry];
        size = index.sizes[entry];
        subject = index.names.bytes();
        subjectOffset = index.names.offset(local);
        subjectLength = index.names.length(local);
    }

    /** The offset of a message by a point read, which its record has to confirm; {@link #NONE} if the index is to be used. */
    int probableOffset(Segment segment, long sequence) {
        if (segment.index != null
                || !segment.indexed
                || segment.pinned
                || ++segment.pointReads > segment.entries() / ENTRIES_PER_POINT_READ) {
            return NONE;
        }
        pointRead = 0; // the buffer is reused
        try {
            OpenIndex index = indexFileOf(segment);
            int found = index.layout().offsetOf((int) (sequence - segment.first), index.file(), buffer);
            return found > 0 && found <= segment.written - RecordCodec.HEADER ? found : NONE;
        } catch (IOException e) {
            return NONE; // loading the index handles and reports that
        }
    }

    private boolean readRecord(Segment segment, long sequence) {
        int at = probableOffset(segment, sequence);
        try {
            if (at == NONE || !readIntact(segment, at)) {
                return false;
            }
        } catch (IOException e) {
            return false; // the index does not need the record
        }
        byte[] record = buffer.array();
        if (RecordCodec.kind(record, 0) != RecordCodec.MESSAGE || RecordCodec.sequence(record, 0) != sequence) {
            return false;
        }
        pointRead = sequence;
        offset = at;
        size = RecordCodec.sizeOf(record, 0);
        subject = record;
        subjectOffset = RecordCodec.HEADER;
        subjectLength = RecordCodec.subjectLength(record, 0);
        return true;
    }

    private boolean readIntact(Segment segment, int at) throws IOException {
        int read = read(segment, at, FIRST_READ);
        int length = read < RecordCodec.HEADER ? 0 : RecordCodec.length(buffer.array(), 0);
        if (length > read && length <= RECORD_MAX) {
            read = read(segment, at, length);
        }
        return length > 0 && codec.isIntact(buffer.array(), 0, read);
    }

    private int read(Segment segment, int at, int length) throws IOException {
        if (buffer.capacity() < length) {
            buffer = Bytes.wrap(new byte[length]);
        }
        return segments.file(segment).read(buffer.clear().limit(length), at);
    }

    private OpenIndex indexFileOf(Segment segment) throws IOException {
        OpenIndex index = open.get(segment);
        if (index == null) {
            if (open.size() == OPEN_MAX) {
                forget(open.keySet().iterator().next());
            }
            DiskFile file = context.disk().openExisting(context.files().index(segment.first, segment.generation));
            open.put(segment, new OpenIndex(file, IndexLayout.UNKNOWN)); // closed even if it cannot be read
            index = new OpenIndex(file, IndexLayout.read(file));
            open.put(segment, index);
        }
        return index;
    }

    /** Closes the files of a segment, before they are replaced or deleted. */
    void forget(Segment segment) {
        pointRead = 0;
        OpenIndex index = open.remove(segment);
        if (index != null) {
            segments.closeIfUnused(segment);
            try {
                index.file().close();
            } catch (IOException e) {
                // it was only read
            }
        }
    }

    /** Closes all files. */
    public void release() {
        List.copyOf(open.keySet()).forEach(this::forget);
        subject = new byte[0];
    }
}
