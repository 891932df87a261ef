package dev.natsbroker.broker.jetstream.takeover.format;

import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.subject.Subjects;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the messages of a stream, oldest first, including deleted ones that are still readable. It holds one block in memory, and a bit
 * for each deleted message. The limits of the stream are not applied. Blocks on disk I/O; not thread-safe.
 */
public final class ForeignMessages {
    private static final String DELETIONS_LOST = ": deleted messages may reappear";

    private final ForeignFolder folder;
    private final Consumer<String> damage;
    private final Deque<ForeignBlock> blocks;
    private final ForeignIndex index;
    private final ForeignIndex.SequenceBits tombstones = new ForeignIndex.SequenceBits();
    private ForeignIndex blockIndex = new ForeignIndex();
    private @Nullable ForeignRecords records;
    private long firstOfBlock;
    private long previous;
    private boolean isLive;
    private long liveCount;
    private long bytesRead;
    private long lastSequence;
    private long lastTimeNanos;
    private long trailingBytes;
    private boolean isClean;

    /** @param damage receives a sentence for each loss */
    public ForeignMessages(ForeignFolder folder, Consumer<String> damage) throws IOException {
        this.folder = folder;
        this.damage = damage;
        this.blocks = new ArrayDeque<>(ForeignBlock.allOf(folder));
        this.index = readIndex(folder, blocks, damage);
        reach(index.last, index.lastTimeNanos);
        for (ForeignBlock block : blocks) {
            if (block.number() >= index.lastBlock && !folder.disk().exists(block.index())) {
                readTombstones(block);
            }
        }
    }

    /** The stream's index; an empty one if there is none. */
    static ForeignIndex readIndex(ForeignFolder folder, Collection<ForeignBlock> blocks, Consumer<String> damage)
            throws IOException {
        Path file = blocks.isEmpty()
                ? folder.path().resolve("msgs/index.db")
                : blocks.iterator().next().path().resolveSibling("index.db");
        try {
            return folder.disk().exists(file) ? ForeignIndex.ofStream(folder, file) : new ForeignIndex();
        } catch (ForeignDamageException e) {
            damage.accept(e.getMessage() + DELETIONS_LOST);
            return new ForeignIndex();
        }
    }

    /** A tombstone follows its message, often in a later block. */
    private void readTombstones(ForeignBlock block) throws IOException {
        ForeignRecords all = recordsOf(block, reportedLater -> {});
        while (all != null && all.next()) {
            if (all.isTombstone()) {
                tombstones.add(all.message().sequence);
            } else {
                tombstones.remove(all.message().sequence); // a truncated stream has used the sequence again
            }
        }
        isClean = all != null && index.endsWith(block, all);
    }

    private static @Nullable ForeignRecords recordsOf(ForeignBlock block, Consumer<String> damage) throws IOException {
        try {
            return block.records();
        } catch (ForeignDamageException e) {
            damage.accept(e.getMessage() + ": the messages of block " + block.number() + " are lost");
            return null;
        }
    }

    /** A view of the next message, valid until the next call; null at the end. */
    public @Nullable NewMessage next() throws IOException {
        while (!blocks.isEmpty()) {
            ForeignRecords current = records != null ? records : begin(blocks.getFirst());
            if (current == null || !current.next()) {
                end(blocks.removeFirst(), current);
            } else if (accepts(current)) {
                return current.message();
            }
        }
        return null;
    }

    private @Nullable ForeignRecords begin(ForeignBlock block) throws IOException {
        blockIndex = new ForeignIndex();
        try {
            if (folder.disk().exists(block.index())) {
                blockIndex = ForeignIndex.ofBlock(block);
            }
        } catch (ForeignDamageException e) {
            damage.accept(e.getMessage() + DELETIONS_LOST);
        }
        firstOfBlock = Math.max(index.firstOf(block), blockIndex.firstOf(block));
        records = recordsOf(block, damage);
        return records;
    }

    private boolean accepts(ForeignRecords record) {
        NewMessage message = record.message();
        long sequence = message.sequence;
        reach(sequence, message.timeNanos);
        if (!record.isMessage()) {
            return false;
        }
        isLive = sequence >= firstOfBlock
                && !index.isDeleted(sequence)
                && !blockIndex.isDeleted(sequence)
                && !tombstones.contains(sequence);
        // The checksum does not cover the length of the subject.
        if (sequence <= previous
                || message.subjectLength == 0
                || Subjects.hasWhitespace(message.subject, message.subjectOffset, message.subjectLength)) {
            if (isLive) {
                damage.accept(blocks.getFirst().path() + ": message " + sequence
                        + " is out of order or has an invalid subject, and is lost");
            }
            return false;
        }
        previous = sequence;
        liveCount += isLive ? 1 : 0;
        return true;
    }

    private void reach(long sequence, long timeNanos) {
        if (sequence > lastSequence) {
            lastSequence = sequence;
            lastTimeNanos = timeNanos;
        }
    }

    private void end(ForeignBlock block, @Nullable ForeignRecords read) throws IOException {
        records = null;
        bytesRead += block.size();
        trailingBytes = read == null ? block.size() : read.trailingBytes();
        if (read != null && read.skippedBytes() + trailingBytes > 0) {
            damage.accept(block.path() + " has " + (read.skippedBytes() + trailingBytes)
                    + " damaged or incomplete bytes: the messages in them are lost");
        } else if (blockIndex.last > lastSequence && blockIndex.messages > 0) {
            damage.accept(block.path() + " is truncated: messages up to " + blockIndex.last + " are lost");
        }
        reach(blockIndex.last, blockIndex.lastTimeNanos);
        if (blocks.isEmpty()) {
            compareWithIndex(block, read);
        }
    }

    private void compareWithIndex(ForeignBlock last, @Nullable ForeignRecords read) {
        isClean |= lastSequence == 0 || read != null && blockIndex.endsWith(last, read);
        if (index.last == lastSequence && (isClean || previous < index.last) && liveCount < index.messages) {
            damage.accept(folder.path() + " has " + liveCount + " of the " + index.messages
                    + " messages that its index lists");
        }
    }

    /** Whether the index has all deletions. That of nats-server 2.9 may lack the last ones even after a clean stop. */
    public boolean hasCurrentIndex() {
        return isClean && index.lastBlock > 0;
    }

    /** Whether the current message is not deleted. */
    public boolean isLive() {
        return isLive;
    }

    /** The number of live messages so far. */
    public long liveCount() {
        return liveCount;
    }

    /** The size of the blocks that were read completely. */
    public long bytesRead() {
        return bytesRead;
    }

    /** At the end: the highest sequence that the stream is known to have assigned. */
    public long lastSequence() {
        return lastSequence;
    }

    /** The time of {@link #lastSequence}. */
    public long lastTimeNanos() {
        return lastTimeNanos;
    }

    /** At the end: the most sequences that damaged bytes after the last intact record may have had. */
    public long unknownSequences() {
        return trailingBytes / ForeignRecords.LENGTH_MIN;
    }

    /** At the end: whether the index covers all records, as it does unless nats-server was killed. */
    public boolean isClean() {
        return isClean;
    }
}
