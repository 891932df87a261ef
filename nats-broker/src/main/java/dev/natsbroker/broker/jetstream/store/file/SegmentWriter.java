package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.jetstream.store.StoreFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the newest segment: gathers records in the tail, writes the tail to the file when it is full, seals the segment and starts the
 * next. Removals are gathered, too, and written as one record after them. Owned by the stream's lane.
 *
 * <p>A full tail is written up to a multiple of its size in the file: a write that begins and ends within pages costs a quarter more.
 *
 * <p>Disk full: what is in the tail stays there and nothing more is taken until it could be written. Any other failure is final.
 */
final class SegmentWriter {
    /** A gap that is longer starts a new segment instead of array elements without messages. */
    static final int GAP_MAX = 1024;

    /** So many ranges of deleted sequences are gathered at most. */
    private static final int RANGES_MAX = 1 << 14;

    private final StreamCore core;
    private final SequenceRanges deletes = new SequenceRanges();
    /** All ranges that the newest segment lists, for its index file. */
    private SequenceRanges listed = new SequenceRanges();

    private boolean full;
    private @Nullable UnwrittenTails shared;
    /** How much of {@link #shared} is this stream's. */
    private int unwritten;
    /** Whether it stands in the row there. */
    private boolean inRow;
    /** Whether its full tail waits there for the end of the batch. */
    private boolean isPostponed;

    /** Written by the sync thread as well. */
    private volatile @Nullable Throwable failure;

    SegmentWriter(StreamCore core) {
        this.core = core;
    }

    /** Counts what is gathered here among the others of the lane. */
    void share(UnwrittenTails tails) {
        shared = tails;
        count();
    }

    /** Notes how much is in memory only; to be called whenever that has changed. */
    private void count() {
        UnwrittenTails tails = shared;
        if (tails != null) {
            Segment newest = core.segments.newest();
            int now = newest == null || core.tail.length == 0 || failure != null ? 0 : core.tail.end() - newest.written;
            tails.changed(now - unwritten);
            unwritten = now;
            if (now > 0 && !inRow) {
                inRow = true;
                tails.begins(this);
            }
        }
    }

    /** The turn of this stream has come. */
    void writeShared() {
        inRow = false;
        flushIfPossible();
        count();
    }

    boolean isFull() {
        return full;
    }

    /** Nothing is written any more. Any thread. */
    void fail(Throwable cause) {
        if (failure == null) {
            failure = cause;
        }
        if (!core.deleted) {
            core.context.log().assetFailed(cause);
        }
    }

    boolean hasFailed() {
        return failure != null;
    }

    /** Throws if the store has failed. */
    void ensureAlive() {
        Throwable cause = failure;
        if (cause != null) {
            throw new StoreFailedException(
                    "The store in " + core.files.directory() + " takes no changes until the next start: " + cause,
                    cause);
        }
    }

    /**
     * Makes the tail ready for a record.
     *
     * @return where in the tail's buffer it goes
     * @throws StoreFullException if there is no space on the device
     */
    int prepare(long sequence, long lengthMax) {
        if (shared != null) {
            shared.bound();
        }
        ensureAlive();
        if (full) {
            flushForAppend();
        }
        Segment newest = core.segments.newest();
        if (newest == null || isAtEnd(newest, sequence, lengthMax)) {
            roll(sequence);
        }
        if (core.tail.isFull() && !postponeWrite()) {
            spill();
        }
        core.tail.ensure(lengthMax);
        return core.tail.length;
    }

    private boolean postponeWrite() {
        if (shared == null || !shared.isLogAwaited() || !core.tail.mayRunOver()) {
            return false;
        }
        if (!isPostponed) {
            isPostponed = true;
            shared.postpones(this);
        }
        return true;
    }

    /** The log is on its way, so that there is time for a full tail. */
    void writePostponed() {
        isPostponed = false;
        if (core.tail.isFull()) {
            flushIfPossible();
        }
    }

    /**
     * Writes a large record that already follows the tail, before it is logged: once it is, a full disk must have space for what waits in
     * memory. Nothing has changed if there is none.
     *
     * @return whether it is so large; {@link #wroteAhead} is to follow when it was appended
     */
    boolean writeAhead(int recordLength) {
        Segment newest = core.segments.newest();
        if (newest == null || recordLength < core.context.options().tailBytes()) {
            return false;
        }
        try {
            put(newest, core.tail.end() + recordLength);
        } catch (DiskFullException e) {
            full = true;
            core.context.log().lackSpace();
            cutOff(newest);
            throw noSpace(e);
        } catch (IOException e) {
            fail(e);
            ensureAlive();
        }
        return true;
    }

    /** What little there was space for is needed. */
    private void cutOff(Segment newest) {
        try {
            core.segments.file(newest).truncate(newest.written);
        } catch (IOException e) {
            fail(e);
        }
    }

    /** The whole tail stands in the file. */
    void wroteAhead() {
        Segment newest = core.segments.newest();
        if (newest != null) {
            wrote(newest, core.tail.end(), core.reader.replacement(0));
            core.tail.startAt(newest.written, newest.written);
        }
    }

    /** Throws if a small record could not be appended now; what is prepared here needs no space on the device afterwards. */
    void ensureCapacity(long sequence) {
        prepare(sequence, RecordCodec.HEADER);
        if (core.tail.isFull()) {
            spill();
        }
    }

    /** One that begins at this sequence holds only lists of deletions. However long it is, a successor would have its name. */
    private boolean isAtEnd(Segment newest, long sequence, long lengthMax) {
        if (newest.first == sequence) {
            return false;
        }
        return newest.sealed
                || newest.length >= core.context.options().segmentBytes()
                || newest.length + lengthMax > Integer.MAX_VALUE - (1 << 20)
                || sequence > newest.last + 1 + GAP_MAX
                || sequence - newest.first >= Segments.SPAN_MAX - GAP_MAX;
    }

    /** Starts a segment. */
    void roll(long firstSequence) {
        Segment sealed = core.segments.newest();
        if (sealed != null && !sealed.sealed) {
            flushForAppend();
            sealed.sealed = true;
            sealed.listed = listed;
            core.segments.sealed(sealed);
        }
        begin(firstSequence, 0);
    }

    /** Replaces the newest segment, which has no messages and cannot be continued, by its next generation. No checkpoint may run. */
    void replaceEmpty(Segment newest) {
        listed.forEach(deletes::add);
        core.segments.removeAll(List.of(newest));
        begin(newest.first, newest.generation + 1);
        noteLast();
        appendDeletes();
        core.dirty = true;
    }

    private void begin(long firstSequence, int generation) {
        listed = new SequenceRanges();
        Segment segment = new Segment(firstSequence, generation);
        segment.index = new SegmentIndex(64, 4);
        core.tail.startAt(0, 0);
        core.tail.ensure(SegmentHeader.SIZE);
        new SegmentHeader(core.asset, firstSequence, generation, 0).put(core.tail.buffer, 0);
        core.tail.length = SegmentHeader.SIZE;
        segment.length = SegmentHeader.SIZE;
        core.segments.add(segment);
    }

    /** Makes sure that the newest segment begins after {@code sequence}, so that the files before it stay as they are. */
    void sealUpTo(long sequence) {
        Segment newest = core.segments.newest();
        if (newest == null || newest.first <= sequence) {
            roll(core.last + 1);
            noteLast();
        }
    }

    /** Forgets what was gathered, deletions as well: on a full disk no space is spent on messages that are all gone. */
    void dropTail() {
        Segment newest = core.segments.newest();
        if (newest != null) {
            core.tail.startAt(newest.written, newest.written);
            newest.length = newest.written;
            deletes.clear();
            full = false;
            count();
        }
    }

    /** Notes the stream's last sequence in the newest segment, which has no message that tells it. */
    void noteLast() {
        core.tail.ensure(RecordCodec.HEADER);
        appended(core.codec.encodePlain(
                core.tail.buffer, core.tail.length, RecordCodec.SKIP, core.last, core.lastTime, 0));
    }

    /** Goes on with a segment that was found when the stream was opened. */
    void resume(Segment newest, SequenceRanges itsDeletes) {
        core.tail.startAt(newest.written, newest.written);
        listed = itsDeletes;
    }

    /** Takes over a record that was put where {@link #prepare} said. */
    void appended(int recordLength) {
        core.tail.appended(recordLength);
        Segment newest = core.segments.newest();
        if (newest != null) {
            newest.length = core.tail.end();
        }
        count();
    }

    /** Notes removed sequences, to be written with the next flush. */
    void deleted(long from, long to) {
        deletes.add(from, to);
        if (deletes.size() > RANGES_MAX && !full) {
            flushIfPossible();
        }
    }

    /** The deletions that the newest segment lists. */
    SequenceRanges listed() {
        return listed;
    }

    private void flushForAppend() {
        try {
            flush();
        } catch (DiskFullException e) {
            throw noSpace(e);
        }
    }

    private StoreFullException noSpace(DiskFullException cause) {
        return new StoreFullException("No space for stream data in " + core.files.directory(), cause);
    }

    /** Writes the tail unless there is no space, or the store has failed or does so now. */
    void flushIfPossible() {
        try {
            flush();
        } catch (DiskFullException e) {
            // remembered: isFull() says it, and the next append or flush tries again
            full = true;
        } catch (StoreFailedException e) {
            // remembered, too: hasFailed() says it, and the next change is refused with the cause
        }
    }

    /** Writes everything gathered to the file. */
    void flush() throws DiskFullException {
        ensureAlive();
        appendDeletes();
        Segment newest = core.segments.newest();
        if (newest == null || core.tail.length == 0) {
            full = false;
            return;
        }
        writeUpTo(newest, core.tail.end(), 0);
        core.tail.startAt(newest.written, newest.written);
    }

    /** Writes a full tail up to its last multiple of the tail's size; the record that goes on after it stays in the tail as a whole. */
    private void spill() {
        Segment newest = core.segments.newest();
        Tail tail = core.tail;
        if (newest == null) {
            return;
        }
        if (tail.hasRunOver()) {
            flushForAppend();
            return;
        }
        byte[] written = tail.buffer;
        int at = tail.last;
        int kept = tail.length - at;
        try {
            writeUpTo(newest, tail.spillEnd(), kept);
        } catch (DiskFullException e) {
            throw noSpace(e);
        }
        tail.startAt(tail.offset + at, newest.written);
        System.arraycopy(written, at, tail.buffer, 0, kept);
        tail.appended(kept);
    }

    /** Writes the tail up to {@code end}; its buffer is another one then, with space for {@code kept} bytes. */
    private void writeUpTo(Segment newest, int end, int kept) throws DiskFullException {
        try {
            write(newest, end, core.reader.replacement(kept)); // first of all: there may be no memory for it
        } catch (DiskFullException e) {
            full = true;
            core.context.log().lackSpace();
            throw e;
        } catch (IOException e) {
            fail(e);
            ensureAlive();
        }
    }

    private void write(Segment newest, int end, byte[] next) throws IOException {
        put(newest, end);
        wrote(newest, end, next);
    }

    private void wrote(Segment newest, int end, byte[] next) {
        Tail tail = core.tail;
        newest.unforced = true;
        newest.written = end;
        core.reader.keep(newest, tail.buffer, tail.offset, tail.length);
        tail.buffer = next;
        full = false;
        count();
    }

    private void put(Segment newest, int end) throws IOException {
        DiskFile file = core.segments.file(newest);
        if (newest.written == 0 && file.size() > 0) {
            file.truncate(0);
        }
        int at = newest.written - core.tail.offset;
        file.write(ByteBuffer.wrap(core.tail.buffer, at, end - newest.written), newest.written);
    }

    private void appendDeletes() {
        if (deletes.isEmpty()) {
            return;
        }
        SequenceRanges relevant = new SequenceRanges();
        long oldest = core.segments.size() == 0 ? Long.MAX_VALUE : core.segments.get(0).first;
        deletes.forEach((from, to) -> {
            if (to >= oldest) {
                relevant.add(Math.max(from, oldest), to);
            }
        });
        deletes.clear();
        if (relevant.isEmpty()) {
            return;
        }
        relevant.normalize();
        relevant.forEach(listed::add);
        Tail tail = core.tail;
        tail.ensure(RecordCodec.HEADER + (long) relevant.encodedMax());
        int body = tail.length + RecordCodec.HEADER;
        int end = relevant.encode(tail.buffer, body);
        appended(core.codec.encodePlain(
                tail.buffer, tail.length, RecordCodec.DELETES, core.last, core.checkpointNumber + 1, end - body));
    }
}
