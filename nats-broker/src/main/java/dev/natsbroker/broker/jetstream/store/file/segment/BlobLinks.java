package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.jetstream.blob.Blob;
import dev.natsbroker.broker.jetstream.blob.BlobFiles;
import dev.natsbroker.broker.jetstream.blob.Piece;
import dev.natsbroker.broker.jetstream.blob.Pieces;
import dev.natsbroker.broker.jetstream.store.file.format.BlobName;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentFile;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentHeader;
import dev.natsbroker.broker.jetstream.store.file.format.SequenceSet;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Writes a stream's tail. Where the log has its records in blob files, or would put them there, the stream links those files into its own
 * directory, and the segment only refers to them. Owned by the stream's lane.
 */
public final class BlobLinks {
    private final StoreContext context;
    private final Segments segments;
    private final Writeback writeback;

    /** The blob files in the stream's directory, each with the offset up to which segments have referred to it. */
    private final NavigableMap<BlobName, Integer> linked = new TreeMap<>();

    /** The lengths of those that were loaded: their ends may have belonged to segments that are gone. */
    private final Map<BlobName, Long> loadedLengths = new HashMap<>();

    /** The files that segments have begun to refer to, or refer to more of, since the last checkpoint. */
    private Set<Blob> unforced = new LinkedHashSet<>();

    /** The highest sequence that was erased since the stream was loaded, and its last sequence at that time. */
    private long lastErased;

    private long lastLoaded;

    /** The files of a journal that is being replayed. */
    private @Nullable BlobFiles replayed;

    private long lastId;
    private @Nullable Blob current;

    /** Null if the current file could not be linked. */
    private @Nullable BlobName currentName;

    private @Nullable Pieces pieces;

    BlobLinks(StoreContext context, Segments segments) {
        this.context = context;
        this.segments = segments;
        this.writeback = new Writeback(context);
    }

    /** Learns the files of a segment that is being loaded. */
    void found(Segment segment, SegmentFile file) {
        file.blobs(segment.written).forEach((name, end) -> {
            refer(segment, name, end, file.bytesIn(name, segment.written));
            loadedLengths.computeIfAbsent(name, this::lengthOf);
            lastId = Math.max(lastId, name.id());
        });
    }

    private long lengthOf(BlobName name) {
        try (DiskFile file = context.disk().openExisting(pathOf(name))) {
            return file.size();
        } catch (IOException e) {
            return 0; // reported when its messages are read
        }
    }

    private void refer(Segment segment, BlobName name, int end, int bytes) {
        segment.referTo(name, bytes);
        linked.merge(name, end, Math::max);
    }

    void endLoading(long last) {
        lastLoaded = last;
    }

    /** Refers to these files instead of the log's, until this is called with null. */
    public void replayWith(@Nullable BlobFiles blobs) {
        replayed = blobs;
    }

    public boolean isReplaying() {
        return replayed != null;
    }

    private @Nullable BlobFiles blobs() {
        return replayed != null ? replayed : context.log().blobs();
    }

    /**
     * A file of the log that begins at or before this sequence may hold an erased message. A Raft log can be ahead of the stream, so it may still
     * use such a file after a restart, when the stream no longer knows what it has erased.
     */
    private long erasedUpTo() {
        return context.hasReplicas() && context.progress().erasedAt() > 0
                ? Math.max(lastErased, lastLoaded)
                : lastErased;
    }

    boolean has(BlobName name) {
        return linked.containsKey(name);
    }

    /** Whether the stream has a file that earlier releases cannot read. */
    public boolean hasAny() {
        return !linked.isEmpty();
    }

    /** Writes the tail from what the segment has {@code written} up to {@code end}, both offsets in the segment. */
    void write(Segment segment, Tail tail, int end) throws IOException {
        SegmentFile file = segments.file(segment);
        if (file.hasExtents() && file.size() > segment.written) {
            file.truncate(segment.written); // the rest of a write that has run out of space
        }
        int at = segment.written;
        Pieces placed = place(tail, end);
        int next = 0;
        while (placed != null && next < placed.size()) {
            int first = next;
            next = endOfRun(placed, first);
            at = writeThrough(segment, tail, at, end, placed.get(first), placed.get(next - 1));
        }
        copy(segment, tail, at, end);
    }

    private @Nullable Pieces place(Tail tail, int end) throws IOException {
        BlobFiles blobs = blobs();
        if (blobs == null || !blobs.isUsedBy(context.asset())) {
            return null;
        }
        if (pieces == null) {
            pieces = new Pieces();
        }
        ByteBuffer records = ByteBuffer.wrap(tail.buffer);
        pieces.findMessages(context.asset(), records, tail.offset == 0 ? SegmentHeader.SIZE : 0, end - tail.offset);
        blobs.placeForStream(pieces, records);
        return pieces;
    }

    /** The number after the pieces that follow one another both in the tail and in a blob file. */
    private static int endOfRun(Pieces placed, int first) {
        int end = first + 1;
        while (end < placed.size() && placed.get(end - 1).isContinuedBy(placed.get(end))) {
            end++;
        }
        return end;
    }

    /** Writes from {@code at} through a run of pieces, if they are in a file that can be linked; returns how far the segment is written. */
    private int writeThrough(Segment segment, Tail tail, int at, int end, Piece first, Piece last) throws IOException {
        Blob blob = first.blob();
        int start = tail.offset + first.at();
        int from = Math.max(at, start);
        int to = Math.min(end, tail.offset + last.at() + last.length());
        BlobName name = blob == null || from >= to ? null : link(blob);
        if (blob == null || name == null) {
            return at;
        }
        copy(segment, tail, at, from);
        refer(segment, name, first.offset() + to - start, to - from);
        unforced.add(blob);
        segments.file(segment).refer(name, first.offset() + from - start, to - from, from);
        return to;
    }

    private void copy(Segment segment, Tail tail, int from, int to) throws IOException {
        if (from < to) {
            SegmentFile file = segments.file(segment);
            file.write(ByteBuffer.wrap(tail.buffer, from - tail.offset, to - from), from);
            writeback.written(segment, file, to - from);
        }
    }

    /** Null if the file must not be linked, the log has deleted it, or the file system has no hard links. */
    private @Nullable BlobName link(Blob blob) throws IOException {
        if (blob.firstSequence() <= erasedUpTo()) {
            Objects.requireNonNull(blobs()).forget(context.asset(), erasedUpTo());
            return null;
        }
        if (!blob.equals(current)) {
            BlobName name = new BlobName(blob.firstSequence(), ++lastId);
            boolean isLinked = context.disk().link(blob.path(), pathOf(name)) && keep(blob, name);
            current = blob;
            currentName = isLinked ? name : null;
        }
        return currentName;
    }

    /** Undoes a link that has come so late that it leads to the log's copy without the erased records. */
    private boolean keep(Blob blob, BlobName name) throws IOException {
        if (blob.isReplaced()) {
            context.disk().delete(pathOf(name));
            return false;
        }
        linked.put(name, 0);
        return true;
    }

    private Path pathOf(BlobName name) {
        return name.in(context.files().messages());
    }

    /** Returns and clears the files that a checkpoint has to sync. */
    Set<Blob> takeUnforced() {
        Set<Blob> taken = unforced;
        unforced = new LinkedHashSet<>();
        return taken;
    }

    void giveBack(Set<Blob> notForced) {
        unforced.addAll(notForced);
    }

    /** For each file, the bytes that no segment refers to. */
    Map<BlobName, Long> unreferencedBytes() {
        Map<BlobName, Long> rest = new HashMap<>(loadedLengths);
        linked.forEach((name, end) -> rest.merge(name, (long) end, Math::max));
        segments.all()
                .forEach(segment -> segment.blobs.forEach((name, bytes) -> rest.merge(name, (long) -bytes, Long::sum)));
        return rest;
    }

    /** Has later messages go to another file than those up to {@code sequence}, so that they do not keep its space. */
    void endFilesAt(long sequence) {
        BlobFiles blobs = blobs();
        if (blobs != null && blobs.isUsedBy(context.asset())) {
            blobs.forget(context.asset(), sequence);
        }
    }

    /** Forgets the files that no segment refers to; the checkpoint that is being captured deletes them. */
    List<Path> takeUnused() {
        if (linked.isEmpty()) {
            return List.of();
        }
        Set<BlobName> unused = new TreeSet<>(linked.keySet());
        segments.all().forEach(segment -> segment.blobs.keySet().forEach(unused::remove));
        linked.keySet().removeAll(unused);
        loadedLengths.keySet().removeAll(unused);
        if (currentName != null && unused.contains(currentName)) {
            current = null;
        }
        return unused.stream().map(this::pathOf).toList();
    }

    /**
     * The work that erases messages from the linked files. A message may be in the last file that begins at or before it, whether a segment refers
     * to it there or not. The file before that may have it too, from a write that a change of leader has undone.
     *
     * @param erased sequences without live messages
     */
    List<BlobRewrite> erase(SequenceSet erased) {
        erased.forEach((from, to) -> lastErased = Math.max(lastErased, to));
        BlobFiles blobs = blobs();
        if (blobs != null) {
            blobs.forget(context.asset(), lastErased);
        }
        return linked.entrySet().stream()
                .filter(link -> mayHold(link.getKey(), erased.next(link.getKey().first())))
                .map(link -> new BlobRewrite(
                        context.disk(), pathOf(link.getKey()), link.getValue(), erased, !context.hasReplicas()))
                .toList();
    }

    private boolean mayHold(BlobName name, long sequence) {
        BlobName next = after(name);
        BlobName nextButOne = next == null ? null : after(next);
        return sequence != 0 && (nextButOne == null || sequence < nextButOne.first());
    }

    /** The first file that begins later: each recovery may link the same file again. */
    private @Nullable BlobName after(BlobName name) {
        return linked.ceilingKey(new BlobName(name.first() + 1, 0));
    }

    /** Releases the memory of an idle stream. */
    void release() {

        pieces = null;
    }
}
