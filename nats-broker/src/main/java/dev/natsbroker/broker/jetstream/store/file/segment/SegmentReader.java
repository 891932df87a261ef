package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.jetstream.store.file.format.DamagedFileException;
import dev.natsbroker.broker.jetstream.store.file.format.RecordCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Locates records: in the tail, in the last written buffer, in a few read-ahead windows that grow during sequential reads, or in the cache of
 * random reads. The checksum of each record read from a file is verified. Owned by the stream's lane.
 */
public final class SegmentReader {
    private static final int WINDOWS = 4;
    private static final int FIRST_READ = 1 << 10;
    private static final int READ_MAX = 128 << 10;
    /** To read across a gap of this size costs less than a further read. A filter leaves such gaps. */
    private static final int GAP_MAX = 4 << 10;

    /** Such a record is read with only the header of the next. A window would end within a later record, which would then be read again. */
    private static final int LARGE_RECORD = READ_MAX / 4;

    /** A window whose buffer has grown larger for a large message is not retained. */
    private static final int KEPT_MAX = 1 << 20;

    private static final class Window {
        @Nullable
        Segment segment;

        byte[] buffer = {};
        int start;
        int length;
        long used;

        boolean holds(Segment wanted, int offset, int bytes) {
            return segment == wanted && offset >= start && offset - start <= length - bytes;
        }
    }

    private final RecordCodec codec;
    private final Segments segments;
    private final MessageLocator locator;
    private final long asset;
    private final Tail tail;
    private final Window[] windows = new Window[WINDOWS];
    private final Window recent = new Window();
    private @Nullable ReadCache cache;
    private long clock;

    /** The buffer that holds the last record found. */
    byte[] buffer = {};

    int at;

    SegmentReader(RecordCodec codec, Segments segments, MessageLocator locator, long asset, Tail tail) {
        this.locator = locator;
        this.codec = codec;
        this.segments = segments;
        this.asset = asset;
        this.tail = tail;
        for (int i = 0; i < WINDOWS; i++) {
            windows[i] = new Window();
        }
    }

    /** Caches random reads in {@code shared}; to be called on the lane that owns it. */
    public void cache(ReadCache shared) {
        cache = shared;
    }

    /**
     * Finds the record of {@code sequence} at {@code offset}; {@link #buffer} and {@link #at} then locate it.
     *
     * @return false if it is damaged
     */
    boolean find(Segment segment, int offset, long sequence) throws IOException {
        if (findWritten(segment, offset)) {
            return true;
        }
        Window window = windowAt(segment, offset);
        if (window != null) {
            return findIn(window, segment, offset);
        }
        if (cache != null && cache.find(asset, sequence)) {
            return found(cache.bytes(), cache.at());
        }
        window = endingShortlyBefore(segment, offset);
        int size = window == null ? FIRST_READ : nextSize(window);
        window = window == null ? oldest() : window;
        window.used = ++clock;
        fill(window, segment, offset, size);
        boolean isIntact = findIn(window, segment, offset);
        if (isIntact && cache != null) {
            cache.put(asset, buffer, at);
        }
        return isIntact;
    }

    /** Like {@link #find}, but false also if the record is not completely in a buffer. */
    boolean findBuffered(Segment segment, int offset) {
        if (findWritten(segment, offset)) {
            return true;
        }
        for (Window window : windows) {
            if (window.holds(segment, offset, RecordCodec.HEADER)) {
                return found(window.buffer, offset - window.start) && codec.isIntact(buffer, at, window.length);
            }
        }
        return false;
    }

    private boolean findWritten(Segment segment, int offset) {
        if (segment == segments.newest() && offset >= tail.offset) {
            return found(tail.buffer, offset - tail.offset);
        }
        return recent.holds(segment, offset, RecordCodec.HEADER) && found(recent.buffer, offset - recent.start);
    }

    private boolean found(byte[] bytes, int start) {
        buffer = bytes;
        at = start;
        return true;
    }

    private boolean findIn(Window window, Segment segment, int offset) throws IOException {
        int local = offset - window.start;
        int length = RecordCodec.length(window.buffer, local);
        if (length < RecordCodec.HEADER || length > segment.written - offset) {
            return false;
        }
        if (!window.holds(segment, offset, length)) {
            fill(
                    window,
                    segment,
                    offset,
                    length < LARGE_RECORD ? Math.max(length, nextSize(window)) : length + RecordCodec.HEADER);
            local = 0;
        }
        return found(window.buffer, local) && codec.isIntact(buffer, local, window.length);
    }

    /** A window that holds at least a record's header at {@code offset}, reading ahead from its end if necessary; null if there is none. */
    private @Nullable Window windowAt(Segment segment, int offset) throws IOException {
        Window continued = null;
        for (Window window : windows) {
            if (window.holds(segment, offset, RecordCodec.HEADER)) {
                window.used = ++clock;
                return window;
            }
            if (window.segment == segment && offset >= window.start && offset <= window.start + window.length) {
                continued = window;
            }
        }
        if (continued != null) {
            continued.used = ++clock;
            fill(continued, segment, offset, nextSize(continued));
        }
        return continued;
    }

    private @Nullable Window endingShortlyBefore(Segment segment, int offset) {
        for (Window window : windows) {
            if (window.segment == segment
                    && offset > window.start
                    && offset - window.start - window.length <= GAP_MAX) {
                return window;
            }
        }
        return null;
    }

    /** The least recently used window. */
    private Window oldest() {
        Window oldest = windows[0];
        for (Window window : windows) {
            oldest = window.used < oldest.used ? window : oldest;
        }
        return oldest;
    }

    private static int nextSize(Window window) {
        return Math.min(READ_MAX, Math.max(FIRST_READ, window.length * 2));
    }

    private void fill(Window window, Segment segment, int offset, int size) throws IOException {
        int wanted = Math.min(size, segment.written - offset);
        if (window.buffer.length < wanted || window.buffer.length > KEPT_MAX && wanted <= READ_MAX) {
            window.buffer = new byte[wanted];
        }
        window.segment = null;
        int read = segments.file(segment).read(ByteBuffer.wrap(window.buffer, 0, wanted), offset);
        if (read < RecordCodec.HEADER) {
            throw new DamagedFileException("Only " + read + " bytes at " + offset + " of " + segments.path(segment)
                    + ", which should be " + segment.written + " bytes long");
        }
        window.segment = segment;
        window.start = offset;
        window.length = read;
    }

    /** A buffer of at least {@code bytes} to replace the one that is passed to {@link #keep}. */
    byte[] replacement(int bytes) {
        byte[] replaced = recent.buffer;
        return replaced.length >= bytes && replaced.length <= KEPT_MAX ? replaced : new byte[bytes];
    }

    /** Retains the buffer that was just written, for reads; to be called after {@link #replacement}. */
    void keep(Segment segment, byte[] written, int start, int length) {
        recent.buffer = written;
        recent.segment = segment;
        recent.start = start;
        recent.length = length;
    }

    /** Invalidates the buffered data of a segment whose file has changed. */
    void forget(Segment segment) {
        locator.forget(segment);
        if (recent.segment == segment) {
            recent.segment = null;
        }
        for (Window window : windows) {
            if (window.segment == segment) {
                window.segment = null;
            }
        }
    }

    /** Releases all buffers, and the files of point reads. */
    public void release() {
        locator.release();
        buffer = new byte[0];
        recent.segment = null;
        recent.buffer = new byte[0];
        for (Window window : windows) {
            window.segment = null;
            window.buffer = new byte[0];
            window.length = 0;
        }
    }
}
