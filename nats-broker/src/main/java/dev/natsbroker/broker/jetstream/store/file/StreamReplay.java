package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.jetstream.journal.JournalRecovery;
import dev.natsbroker.broker.jetstream.store.ProducerTable;
import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import dev.natsbroker.broker.jetstream.store.file.format.RecordCodec;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentHeader;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentScan;
import dev.natsbroker.broker.jetstream.store.file.format.SequenceRanges;
import dev.natsbroker.broker.jetstream.store.file.metadata.FileMetadata;
import dev.natsbroker.broker.jetstream.store.file.segment.FileMessages;
import dev.natsbroker.broker.jetstream.store.file.state.JournalEntries;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Replays a stream's journal entries since its checkpoint. Where the journal is damaged, messages are recovered from the segment data beyond
 * the checkpoint; anything in neither place is recorded as lost. Owned by the recovering thread.
 */
final class StreamReplay {

    /** More messages than fit into a journal file. */
    private static final int MISSING_MAX = 1 << 21;

    private static final byte[] PRODUCERS_LOST = ProducerTable.lostEntry();

    private final StoreContext context;
    private final FileMessages messages;
    private final FileMetadata metadata;
    private final HeldEntries held;
    private final RecordCodec codec = new RecordCodec();
    private final GroupReplay groups = new GroupReplay(this::apply);
    private final UnframedEntries loose = new UnframedEntries(groups);

    /** Entries in a damaged range that may be changes of this stream, and are not proven intact. */
    private int doubtful;
    /** How many messages may be missing at the end: a message that directly follows the last proves that none is. */
    private long missingAtEnd;
    /** Whether the journal contained a new message. */
    private boolean hasAppended;

    /** Whether entries may be missing between the messages, so that nothing says whose they are. */
    private boolean hasGaps;

    /** The position after the last entry for the producers. */
    private long producersAt;

    /** The checkpoint covers the journal up to this position; consumers have their own positions. */
    private long checkpointPosition;

    StreamReplay(StoreContext context, FileMessages messages, FileMetadata metadata, HeldEntries held) {
        this.context = context;
        this.messages = messages;
        this.metadata = metadata;
        this.held = held;
    }

    /** Starts after the checkpoint that was just loaded or created. */
    void startAt(long position) {
        checkpointPosition = position;
        context.progress().startAt(position);
    }

    /** The highest position recorded in the files, including those of consumers. */
    long highestPosition() {
        return Math.max(
                Math.max(context.progress().position(), checkpointPosition),
                Math.max(
                        metadata.description().get().position(),
                        metadata.consumers().highestPosition()));
    }

    /** Replays an intact entry. */
    void take(byte type, byte[] bytes, int offset, int length, long position) {
        if (type == JournalEntries.PRODUCERS) {
            producersAt = position;
        } else if (producersAt <= context.log().blockStart() && advances(type, bytes, offset)) {
            // The leader of this block has no producers. As an entry, this also reaches a table that is being repaired.
            producersAt = position;
            apply(JournalEntries.PRODUCERS, PRODUCERS_LOST, 0, PRODUCERS_LOST.length, position);
        }
        groups.take(type, bytes, offset, length, position);
    }

    private boolean advances(byte type, byte[] bytes, int offset) {
        return type == JournalEntries.APPEND
                || type == JournalEntries.SKIP
                || (type == JournalEntries.PURGE
                        && Bytes.getLong(bytes, offset + Long.BYTES)
                                > messages.totals().last());
    }

    private void apply(byte type, byte[] bytes, int offset, int length, long position) {
        boolean isNew = position > checkpointPosition;
        held.observe(type, bytes, offset, length, position);
        if (isNew && type == JournalEntries.APPEND) {
            fill(RecordCodec.sequence(bytes, offset) - 1, position);
            missingAtEnd = 0;
            hasAppended = true;
        }
        if (isNew && metadata.extras().replay(type, bytes, offset, length)) {
            context.progress().advanceTo(position);
        } else if (isNew && type == JournalEntries.PRODUCERS) {
            metadata.producers().replay(bytes, offset, length);
            context.progress().advanceTo(position);
        } else if (type == JournalEntries.MESSAGE_ID
                || type == JournalEntries.NOTE
                || type == JournalEntries.PRODUCERS) {
            return; // covered by the checkpoint
        } else if (type >= JournalEntries.CONSUMER_CREATE) {
            metadata.consumers().replay(type, bytes, offset, length, position);
        } else if (type == JournalEntries.STREAM_UPDATE) {
            if (metadata.description().update(Arrays.copyOfRange(bytes, offset, offset + length), position)) {
                context.progress().markDirty();
            }
        } else if (messages.changes().replay(type, bytes, offset, length, !isNew)) {
            context.progress().advanceTo(position);
        }
    }

    /**
     * Salvages an entry from a damaged range of the journal. Only messages are trusted, because they have their own checksum.
     *
     * @param isMissing whether entries are known to be missing there
     * @return whether it is intact
     */
    boolean salvage(byte type, byte[] bytes, int offset, int length, long position, boolean isMissing) {
        if (!isMissing) {
            return takeLoose(type, bytes, offset, length, position);
        }
        groups.goOn();
        long place = Math.max(
                position,
                checkpointPosition + 1); // the exact position is unknown, and replaying a message is idempotent
        boolean isRecord = isRecord(type, bytes, offset, length);
        if (isRecord && codec.isIntact(bytes, offset, offset + length)) {
            // Otherwise it is from an earlier use of the file.
            if (RecordCodec.sequence(bytes, offset) > messages.totals().last()) {
                apply(type, bytes, offset, length, place);
            }
            return true;
        }
        long sequence = isRecord ? RecordCodec.sequence(bytes, offset) : 0;
        if (sequence > messages.totals().last() && sequence - messages.totals().last() <= SegmentHeader.SPAN_MAX) {
            fill(sequence, place);
        } else if (type != JournalEntries.APPEND && position > checkpointPosition) {
            doubtful++;
        }
        return false;
    }

    private static boolean isRecord(byte type, byte[] bytes, int offset, int length) {
        return type == JournalEntries.APPEND
                && length >= RecordCodec.HEADER
                && RecordCodec.length(bytes, offset) == length;
    }

    private boolean takeLoose(byte type, byte[] bytes, int offset, int length, long position) {
        long place = Math.max(position, checkpointPosition + 1);
        boolean isIntact = isRecord(type, bytes, offset, length) && codec.isIntact(bytes, offset, offset + length);
        if (JournalRecovery.isOfEarlierStart(position, checkpointPosition)) {
            return isIntact; // an interrupted recovery has skipped an incomplete group, which would now appear complete
        }
        if (isIntact && RecordCodec.sequence(bytes, offset) > messages.totals().last()) {
            hasGaps = true;
            loose.takeMessage(bytes, offset, length, place);
        } else {
            loose.takeOther(type, bytes, offset, length, place);
        }
        return isIntact;
    }

    /** Called at the end of a damaged range, of which {@code unknown} bytes may have belonged to any stream. */
    void endSalvage(long lost, long unknown) {
        loose.end();
        hasGaps |= lost > 0;
        if (lost > 0 && doubtful > 0) {
            context.damage()
                    .report("Up to " + doubtful
                            + " changes are lost in a damaged range of the journal: deleted messages"
                            + " may reappear, and consumers may redeliver acknowledged messages");
        }
        doubtful = 0;
        missingAtEnd = Math.max(missingAtEnd, unknown / RecordCodec.HEADER);
    }

    /** Advances the stream to {@code sequence} across a gap in the journal; the missing messages had consecutive sequences. */
    private void fill(long sequence, long position) {
        if (sequence <= messages.totals().last()) {
            return;
        }
        hasGaps = true;
        forEachOfRest(new Filling(sequence, position));
        if (sequence > messages.totals().last()) {
            lose(sequence);
        }
    }

    private void lose(long upTo) {
        long from = messages.totals().last() + 1;
        if (context.damage().lost(from, upTo) > 0) {
            context.damage().report("Messages " + from + " to " + upTo + " are lost in a damaged range of the journal");
        }
        messages.changes().skip(upTo, 0);
    }

    private void forEachOfRest(SegmentScan.Visitor visitor) {
        try {
            messages.suffix().forEach(visitor);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Completes the replay. Sequences that lost messages may have had are not reused, because consumers and copies of the stream may have seen
     * them.
     *
     * @param lacksItsEnd whether the end of the journal is lost
     * @param unknownBytes how many damaged bytes may have belonged to any stream
     * @param isMirror whether the sequences are another stream's, which still has the messages
     * @return the files that are needed only until the next checkpoint
     */
    List<Path> end(boolean lacksItsEnd, long unknownBytes, boolean isMirror) {
        long replayed = messages.totals().last();
        forEachOfRest(new Filling(Long.MAX_VALUE, context.progress().position()));
        forEachOfRest(new Removing());
        if (hasGaps || lacksItsEnd || unknownBytes > 0 || messages.totals().last() > replayed) {
            metadata.producers().forgetAll();
        }
        long skipped = lacksItsEnd ? MISSING_MAX : missingAtEnd;
        if (skipped > 0) {
            context.damage()
                    .report("The journal is damaged: everything after message "
                            + messages.totals().last()
                            + " may be lost, and changes since the last checkpoint: deleted messages may reappear, and consumers may"
                            + " redeliver acknowledged messages");
        } else if (!hasAppended) {
            skipped = unknownBytes / RecordCodec.HEADER; // the journal's own report covers this
        }
        if (skipped > 0 && !isMirror) {
            messages.changes().skip(messages.totals().last() + skipped, 0);
        }
        return restFiles();
    }

    private List<Path> restFiles() {
        try {
            return messages.suffix().files();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Appends the messages that the journal lacks. */
    private final class Filling implements SegmentScan.Visitor {
        private final long upTo;
        private final long position;

        Filling(long upTo, long position) {
            this.upTo = upTo;
            this.position = position;
        }

        @Override
        public void message(byte[] bytes, int at, int offset) {
            long sequence = RecordCodec.sequence(bytes, at);
            if (sequence > messages.totals().last() && sequence <= upTo) {
                if (sequence > messages.totals().last() + 1) {
                    lose(sequence - 1);
                }
                metadata.extras().replay(JournalEntries.APPEND, bytes, at, RecordCodec.length(bytes, at));
                messages.changes().replay(JournalEntries.APPEND, bytes, at, RecordCodec.length(bytes, at), false);
                context.progress().advanceTo(position);
            }
        }

        @Override
        public void deletes(SequenceRanges ranges, long number) {}

        @Override
        public void skip(long sequence, long time) {
            if (sequence > messages.totals().last() && sequence <= upTo) {
                messages.changes().skip(sequence, time);
            }
        }

        @Override
        public void damaged(int offset, int bytes, long sequence) {}
    }

    /** Removes what was deleted; the journal may lack that, too. */
    private final class Removing implements SegmentScan.Visitor {
        @Override
        public void message(byte[] bytes, int at, int offset) {}

        @Override
        public void deletes(SequenceRanges ranges, long number) {
            ranges.forEach((from, to) -> messages.changes().removeAll(from, to));
        }

        @Override
        public void skip(long sequence, long time) {}

        @Override
        public void damaged(int offset, int bytes, long sequence) {}
    }
}
