package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.jetstream.store.file.format.BlobName;
import dev.natsbroker.broker.jetstream.store.file.format.CheckpointFile.SegmentEntry;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentFile;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentHeader;
import dev.natsbroker.broker.jetstream.store.file.format.SequenceRanges;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The metadata of one segment that is always in memory. Owned by the stream's lane. */
final class Segment {
    /** The first sequence that can be in it. */
    final long first;

    /** The last sequence that it accounts for; {@code first - 1} as long as there is none. */
    long last;

    int generation;
    long compactedAt;

    /** The bytes written to the file; the rest is in the tail. */
    int written;

    /** The length including the tail. */
    int length;

    long messages;
    long bytes;
    /** How many messages the file and the tail hold, including deleted ones. */
    long stored;

    /** Their accounted size. */
    long storedBytes;
    /** The time of the record that was added last. */
    long lastTime;

    boolean sealed;
    /** Whether its file is compressed, so that it cannot be changed in place. Its lengths and offsets are those of the content. */
    boolean compressed;
    /** The deletions that it lists, kept until its index file is written. */
    @Nullable
    SequenceRanges listed;
    /** Whether its index file was written. */
    boolean indexed;

    /** The shape of that file, by which its space is judged. */
    IndexLayout layout = IndexLayout.UNKNOWN;

    /** Whether it was written to since its last sync. */
    boolean unforced;
    /** Whether a damaged record was found. The segment is then not compacted, so that no unread data is discarded. */
    boolean damaged;
    /**
     * Whether writing its index must wait for one checkpoint. The last checkpoint references an index file and predates the damage: after a
     * crash it would treat the new file, which lacks the damaged messages, as complete.
     */
    boolean awaitsCheckpoint;
    /** Whether the sync thread is using its file, which must stay open meanwhile. */
    boolean pinned;
    /** Whether a compaction found nothing to keep, so that the next checkpoint removes it. */
    boolean needless;
    /** The number of the checkpoint at which a compaction last ran to its end. */
    long triedAt;

    /** The ticks for which it is not compacted, because the disk has failed to read it. */
    int backoffTicks;

    /** The back-off after the next such failure. */
    int nextBackoffTicks;

    final Deletions deleted = new Deletions();

    @Nullable
    SegmentIndex index;
    /** The hashes of the subjects of a segment that has few, so that it can be skipped without loading its index. */
    int @Nullable [] subjectHashes;

    /** The number of messages that were located without its index since that was last loaded. */
    int pointReads;

    @Nullable
    SegmentFile file;

    /** The blob files that it refers to, each with the number of those bytes. */
    Map<BlobName, Integer> blobs = Map.of();

    /** When its index was used last, on the counter of {@link Segments}. */
    long used;
    /** What {@link Segments} has charged for its loaded index and its open files. */
    long cost;

    Segment(long first, int generation) {
        this.first = first;
        this.last = first - 1;
        this.generation = generation;
    }

    /** Whether less than half of its bytes are of live messages. */
    boolean isMostlyDead() {
        return bytes * 2 < storedBytes;
    }

    /** The most that its header and the records of its live messages take. A record is up to two bytes longer than its accounted size. */
    long liveLength() {
        return Math.max(SegmentHeader.SIZE, Math.min(length, SegmentHeader.SIZE + bytes + 2 * messages));
    }

    void referTo(BlobName blob, int moreBytes) {
        if (blobs.isEmpty()) {
            blobs = new TreeMap<>();
        }
        blobs.merge(blob, moreBytes, Integer::sum);
    }

    /** Takes over the sequences of the next segment, whose messages a compaction has added to this one's file. */
    void absorb(Segment next) {
        deleted.set(entries(), (int) (next.last - first));
        for (long live = next.nextLive(next.first); live != 0; live = next.nextLive(live + 1)) {
            deleted.clear((int) (live - first));
        }
        last = next.last;
        messages += next.messages;
        bytes += next.bytes;
        damaged |= next.damaged;
    }

    int entries() {
        return (int) (last - first + 1);
    }

    /** The entry of a sequence that is not after this segment; the first if the sequence is before it. */
    int entryAtOrAfter(long sequence) {
        return (int) (Math.max(sequence, first) - first);
    }

    /** The entry of a sequence that is not before this segment; the last if the sequence is after it. */
    int entryAtOrBefore(long sequence) {
        return (int) (Math.min(sequence, last) - first);
    }

    /** False if it is known, without loading the index, that no subject has this hash. */
    boolean mayHave(int subjectHash) {
        int[] hashes = subjectHashes;
        if (hashes == null || index != null) {
            return true;
        }
        for (int hash : hashes) {
            if (hash == subjectHash) {
                return true;
            }
        }
        return false;
    }

    /** Its entry in a checkpoint file. */
    SegmentEntry entry(boolean hasIndexFile) {
        return new SegmentEntry(first, last, lastTime, generation, written, sealed, hasIndexFile, compressed);
    }

    boolean isLive(long sequence) {
        return sequence >= first && sequence <= last && !deleted.isSet((int) (sequence - first));
    }

    /** The first live sequence at or after {@code from}, or 0. */
    long nextLive(long from) {
        long sequence = first + deleted.nextClear(entryAtOrAfter(from));
        return sequence <= last ? sequence : 0;
    }

    /** The last live sequence at or before {@code upTo}, or 0. */
    long previousLive(long upTo) {
        int entry = deleted.previousClear(entryAtOrBefore(upTo));
        return entry < 0 ? 0 : first + entry;
    }

    /** Records the contents of the file after a compaction. */
    void countStored(SegmentContents contents) {
        stored = 0;
        storedBytes = 0;
        for (int i = 0; i < contents.entries(); i++) {
            if (contents.offsets()[i] >= 0) {
                stored++;
                storedBytes += contents.sizes()[i];
            }
        }
    }

    /** Records that a missing message was restored. */
    void restore(int entry, int size) {
        deleted.clear(entry);
        messages++;
        bytes += size;
    }

    /** Records that all messages were removed. */
    void removeAll() {
        deleted.set(0, entries() - 1);
        messages = 0;
        bytes = 0;
    }

    /** Records that a message was removed. */
    void remove(int entry, int size) {
        deleted.set(entry);
        messages--;
        bytes -= size;
    }
}
