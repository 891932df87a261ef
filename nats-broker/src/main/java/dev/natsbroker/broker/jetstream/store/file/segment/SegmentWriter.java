package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.jetstream.store.StoreFullException;
import dev.natsbroker.broker.jetstream.store.file.format.RecordCodec;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentHeader;
import dev.natsbroker.broker.jetstream.store.file.format.SequenceRanges;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import dev.natsbroker.broker.jetstream.store.file.state.StoreFailedException;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the newest segment: buffers records in the tail, writes the tail when it is full, seals the segment and starts the next. Deletions are
 * buffered, too, and written as one record after the messages. Owned by the stream's lane.
 *
 * <p>A full tail is written up to a multiple of its step in the file: a write that begins and ends within pages costs a quarter more.
 *
 * <p>On a full disk the tail stays in memory, and appends are rejected until it is written. Any other failure is final.
 */
public final class SegmentWriter {
    /** A longer gap starts a new segment instead of adding empty index entries. */
    static final int GAP_MAX = 1024;

    /** The length of a segment without messages, apart from the ranges that it lists. */
    static final int EMPTY_LENGTH_MAX = SegmentHeader.SIZE + 2 * RecordCodec.HEADER;

    /** The maximum number of buffered ranges of deleted sequences. */
    private static final int RANGES_MAX = 1 << 14;

    private final StoreContext context;
    private final int segmentBytes;
    private final Segments segments;
    private final Tail tail;
    private final BlobLinks links;
    private final SegmentReader reader;
    private final MessageTotals totals;
    private final RecordCodec codec = new RecordCodec();
    private final SequenceRanges deletes = new SequenceRanges();
    /** All ranges that the newest segment lists, for its index file. */
    private SequenceRanges listed = new SequenceRanges();

    private boolean full;
    private @Nullable UnwrittenTails shared;
    /** How much of {@link #shared} is this stream's. */
    private int unwritten;
    /** Whether this writer is queued in {@link #shared}. */
    private boolean isQueued;
    /** Whether its full tail waits there for the end of the batch. */
    private boolean isPostponed;

    SegmentWriter(
            StoreContext context,
            int segmentBytes,
            Segments segments,
            Tail tail,
            BlobLinks links,
            SegmentReader reader,
            MessageTotals totals) {
        this.context = context;
        this.segmentBytes = segmentBytes;
        this.segments = segments;
        this.tail = tail;
        this.links = links;
        this.reader = reader;
        this.totals = totals;
    }

    /** Counts the unwritten bytes towards the limit that the streams of the lane share. */
    public void share(UnwrittenTails tails) {
        shared = tails;
        count();
    }

    /** Reports the unwritten bytes; called whenever they change. */
    private void count() {
        UnwrittenTails tails = shared;
        if (tails != null) {
            Segment newest = segments.newest();
            int now = newest == null || tail.length == 0 || context.health().hasFailed()
                    ? 0
                    : tail.end() - newest.written;
            tails.changed(now - unwritten);
            unwritten = now;
            if (now > 0 && !isQueued) {
                isQueued = true;
                tails.begins(this);
            }
        }
    }

    /** Flushes because the lane is over its limit. */
    void writeShared() {
        isQueued = false;
        flushIfPossible();
        count();
    }

    /** Gives up the share of a deleted stream in the lane's limit. */
    public void unshare() {
        if (shared != null && isQueued) {
            shared.ends(this);
        }
        writeShared();
    }

    public boolean isFull() {
        return full;
    }

    /**
     * Prepares the tail for a record.
     *
     * @return its offset in the tail's buffer
     * @throws StoreFullException if there is no space on the disk
     */
    int prepare(long sequence, long lengthMax) {
        if (shared != null) {
            shared.bound();
        }
        context.health().ensureAlive();
        if (full) {
            flushForAppend();
        }
        Segment newest = segments.newest();
        if (newest == null || isAtEnd(newest, sequence, lengthMax)) {
            roll(sequence);
        }
        if (tail.isFull() && !postponeWrite()) {
            spill();
        }
        tail.ensure(lengthMax);
        return tail.length;
    }

    /** The buffer of the tail, valid until the next write. */
    byte[] buffer() {
        return tail.buffer;
    }

    /** Converts an offset in {@link #buffer} to one in the segment file. */
    int fileOffset(int at) {
        return tail.offset + at;
    }

    /** Overwrites a record that is not in the file yet. */
    void erase(int fileOffset) {
        codec.erase(tail.buffer, fileOffset - tail.offset);
    }

    /** Releases the buffer if it is empty. */
    public void release() {
        if (tail.length == 0) {
            tail.release();
        }
    }

    private boolean isLogAwaited() {
        return shared != null && shared.isLogAwaited();
    }

    private boolean postponeWrite() {
        if (shared == null || !shared.isLogAwaited() || !tail.mayRunOver()) {
            return false;
        }
        if (!isPostponed) {
            isPostponed = true;
            shared.postpones(this);
        }
        return true;
    }

    /** Writes a full tail that has waited for the log to be committed. */
    void writePostponed() {
        isPostponed = false;
        try {
            if (tail.isFull()) {
                context.health().ensureAlive();
                spill();
            }
        } catch (StoreFullException | StoreFailedException e) {
            // reported by isFull() or hasFailed(), and to the next change
        }
    }

    /**
     * Writes a large record, already placed after the tail, before it is logged: once it is logged, even a full disk must have space for what
     * is buffered in memory. Nothing has changed if there is no space.
     *
     * @return whether the record is that large; if so, call {@link #wroteAhead} after it is appended
     */
    boolean writeAhead(int recordLength) {
        Segment newest = segments.newest();
        if (newest == null || !tail.isLarge(recordLength)) {
            return false;
        }
        try {
            put(newest, tail.end() + recordLength);
        } catch (DiskFullException e) {
            full = true;
            context.log().lackSpace(e);
            cutOff(newest);
            throw noSpace(e);
        } catch (IOException e) {
            throw context.health().failWith(e);
        }
        return true;
    }

    /** Frees the space of a partial write. */
    private void cutOff(Segment newest) {
        try {
            segments.file(newest).truncate(newest.written);
        } catch (IOException e) {
            context.health().fail(e);
        }
    }

    /** Records that the whole tail is in the file. */
    void wroteAhead() {
        Segment newest = segments.newest();
        if (newest != null) {
            wrote(newest, tail.end(), reader.replacement(0));
            tail.startAt(newest.written, newest.written);
        }
    }

    /** Throws if a small record could not be appended now; what is prepared here needs no space on the disk afterwards. */
    void ensureCapacity(long sequence) {
        prepare(sequence, RecordCodec.HEADER);
        if (tail.isFull()) {
            spill();
        }
    }

    /** A segment that begins at this sequence holds only lists of deletions. It is never rolled, because its successor would have the same name. */
    private boolean isAtEnd(Segment newest, long sequence, long lengthMax) {
        if (newest.first == sequence) {
            return false;
        }
        return newest.sealed
                || newest.length >= segmentBytes
                || segments.isNewestIndexFull()
                || newest.length + lengthMax > Integer.MAX_VALUE - (1 << 20)
                || sequence > newest.last + 1 + GAP_MAX
                || sequence - newest.first >= SegmentHeader.SPAN_MAX - GAP_MAX;
    }

    /** Starts a new segment. */
    void roll(long firstSequence) {
        Segment sealed = segments.newest();
        if (sealed != null && !sealed.sealed) {
            flushForAppend();
            sealed.sealed = true;
            sealed.listed = listed;
            segments.sealed(sealed);
        }
        begin(firstSequence, 0);
    }

    /** Replaces the newest segment, which has no messages and cannot be continued, by its next generation. No checkpoint may run. */
    void replaceEmpty(Segment newest) {
        listed.forEach(deletes::add);
        segments.removeAll(List.of(newest));
        begin(newest.first, newest.generation + 1);
        noteLast();
        appendDeletes();
        context.progress().markDirty();
    }

    /** Whether the newest segment begins after the last sequence. It cannot be sealed, because its successor would have the same name. */
    boolean listsOnly() {
        Segment newest = segments.newest();
        return newest != null && newest.first > totals.last();
    }

    /** The deletions that the newest segment lists, without those whose messages are in no file any more. */
    SequenceRanges neededDeletions() {
        SequenceRanges needed = new SequenceRanges();
        listed.forEach((from, to) -> {
            for (int i = segments.numberOf(from); i < segments.size() && segments.get(i).first <= to; i++) {
                if (segments.get(i).stored > segments.get(i).messages || segments.get(i).damaged) {
                    needed.add(from, to);
                    return;
                }
            }
        });
        needed.normalize();
        return needed;
    }

    /** Like {@link #replaceEmpty}, with only the {@link #neededDeletions}. */
    void shrinkEmpty(Segment newest) {
        listed = neededDeletions();
        replaceEmpty(newest);
    }

    private void begin(long firstSequence, int generation) {
        listed = new SequenceRanges();
        Segment segment = new Segment(firstSequence, generation);
        segment.index = new SegmentIndex();
        tail.startAt(0, 0);
        tail.ensure(SegmentHeader.SIZE);
        new SegmentHeader(context.asset(), firstSequence, generation, 0).put(tail.buffer, 0);
        tail.length = SegmentHeader.SIZE;
        segment.length = SegmentHeader.SIZE;
        segments.add(segment);
    }

    /** Makes sure that the newest segment begins after {@code sequence}, so that the files before it no longer change. */
    public void sealUpTo(long sequence) {
        Segment newest = segments.newest();
        if (newest == null || newest.first <= sequence) {
            roll(totals.last() + 1);
            noteLast();
        }
    }

    /** Seals the newest segment if its index has to leave the heap: the append that would do so may never come. */
    public void sealIfIndexFull() {
        if (!segments.isNewestIndexFull()
                || context.log().isFull()
                || !context.missing().isEmpty()) {
            return;
        }
        flushIfPossible();
        if (!full && !context.health().rejectsChanges()) {
            sealUpTo(totals.last());
            context.progress().markDirty();
            context.log().requestCheckpoint(); // which writes the index file
        }
    }

    /** Discards the buffered records and deletions: on a full disk no space is spent on messages that are all deleted. */
    void dropTail() {
        Segment newest = segments.newest();
        if (newest != null) {
            tail.startAt(newest.written, newest.written);
            newest.length = newest.written;
            deletes.clear();
            full = false;
            count();
        }
    }

    /** Records the stream's last sequence in the newest segment, if no message carries it. */
    void noteLast() {
        tail.ensure(RecordCodec.HEADER);
        appended(codec.encodePlain(tail.buffer, tail.length, RecordCodec.SKIP, totals.last(), totals.lastTime(), 0));
    }

    /** Continues writing a segment that was found when the stream was opened. */
    void resume(Segment newest, SequenceRanges itsDeletes) {
        tail.startAt(newest.written, newest.written);
        listed = itsDeletes;
    }

    /** Adds the record that was written at the offset from {@link #prepare}. */
    void appended(int recordLength) {
        tail.appended(recordLength);
        Segment newest = segments.newest();
        if (newest != null) {
            newest.length = tail.end();
        }
        count();
    }

    /** Records removed sequences, to be written with the next flush. */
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
        return new StoreFullException(
                "No space for stream data in " + context.files().directory(), cause);
    }

    /** Writes the tail unless there is no space, or the store has failed or fails now. */
    public void flushIfPossible() {
        try {
            flush();
        } catch (DiskFullException e) {
            // reported by isFull(); the next append or flush retries
            full = true;
        } catch (StoreFailedException e) {
            // reported by hasFailed(); the next change is rejected with the cause
        }
    }

    /** Writes everything that is buffered. */
    public void flush() throws DiskFullException {
        context.health().ensureAlive();
        appendDeletes();
        Segment newest = segments.newest();
        if (newest == null || tail.length == 0) {
            full = false;
            return;
        }
        writeUpTo(newest, tail.end(), 0);
        tail.startAt(newest.written, newest.written);
    }

    /** Writes a full tail up to the last multiple of its step; the records from the one that crosses this boundary stay in the tail. */
    private void spill() {
        Segment newest = segments.newest();

        if (newest == null) {
            return;
        }
        byte[] written = tail.buffer;
        int at = tail.crossing;
        int kept = tail.length - at;
        try {
            writeUpTo(newest, tail.spillEnd(), kept);
        } catch (DiskFullException e) {
            throw noSpace(e);
        }
        tail.useSmallSteps(isLogAwaited(), newest.written);
        tail.startAt(tail.offset + at, newest.written);
        System.arraycopy(written, at, tail.buffer, 0, kept);
        tail.appended(kept);
    }

    /** Writes the tail up to {@code end}; its buffer is replaced by one with space for {@code kept} bytes. */
    private void writeUpTo(Segment newest, int end, int kept) throws DiskFullException {
        try {
            write(newest, end, reader.replacement(kept)); // first of all: there may be no memory for it
        } catch (DiskFullException e) {
            full = true;
            context.log().lackSpace(e);
            throw e;
        } catch (IOException e) {
            throw context.health().failWith(e);
        }
    }

    private void write(Segment newest, int end, byte[] next) throws IOException {
        put(newest, end);
        wrote(newest, end, next);
    }

    private void wrote(Segment newest, int end, byte[] next) {

        newest.unforced = true;
        newest.written = end;
        reader.keep(newest, tail.buffer, tail.offset, tail.length);
        tail.buffer = next;
        full = false;
        count();
    }

    private void put(Segment newest, int end) throws IOException {
        DiskFile file = segments.file(newest);
        if (newest.written == 0 && file.size() > 0) {
            file.truncate(0);
        }
        links.write(newest, tail, end);
    }

    private void appendDeletes() {
        if (deletes.isEmpty()) {
            return;
        }
        SequenceRanges relevant = new SequenceRanges();
        long oldest = segments.size() == 0 ? Long.MAX_VALUE : segments.get(0).first;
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

        tail.ensure(RecordCodec.HEADER + (long) relevant.encodedMax());
        int body = tail.length + RecordCodec.HEADER;
        int end = relevant.encode(tail.buffer, body);
        appended(codec.encodePlain(
                tail.buffer,
                tail.length,
                RecordCodec.DELETES,
                totals.last(),
                context.progress().checkpointNumber() + 1,
                end - body));
    }
}
