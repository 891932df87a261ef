package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.Purge;
import dev.natsbroker.broker.jetstream.store.StoreFullException;

/**
 * Changes of a stream's messages: each is made ready, then logged, then applied. What was logged and could not be applied (for lack of
 * memory, say) fails the store: the next start applies it from the journal, and until then nothing may follow it. Owned by the stream's lane.
 */
final class LoggedChanges {
    private final StreamCore core;
    private final JournalEntries entries;
    private final SubjectSearch search;
    private final MessageChanges changes;
    private final MessageRemoval removal;

    LoggedChanges(
            StreamCore core,
            JournalEntries entries,
            SubjectSearch search,
            MessageChanges changes,
            MessageRemoval removal) {
        this.core = core;
        this.entries = entries;
        this.search = search;
        this.changes = changes;
        this.removal = removal;
    }

    void beginGroup() {
        core.writer.ensureAlive();
        core.position = entries.groupBegin();
        core.isInGroup = true;
    }

    /** A store that has failed does not end its group, so that nothing of it is there after the next start. */
    void endGroup() {
        core.isInGroup = false;
        if (!core.writer.hasFailed()) {
            core.position = entries.groupEnd();
        }
    }

    void append(NewMessage message) {
        requireSpaceInLog();
        if (message.sequence != core.last + 1) {
            throw new IllegalArgumentException(
                    "Sequence " + message.sequence + " does not follow the last, " + core.last);
        }
        int at = core.writer.prepare(message.sequence, RecordCodec.lengthOf(message));
        byte[] buffer = core.tail.buffer;
        int length = core.codec.encode(buffer, at, message, core.compression);
        boolean written = core.writer.writeAhead(length);
        core.position = entries.append(buffer, at, length);
        try {
            changes.append(at, length);
            if (written) {
                core.writer.wroteAhead();
            }
        } catch (RuntimeException | Error e) {
            core.writer.fail(e);
            throw e;
        }
    }

    void skipTo(long sequence, long timeNanos) {
        if (sequence <= core.last) {
            return;
        }
        requireSpaceInLog();
        core.writer.ensureCapacity(core.last + 1);
        core.position = entries.skip(sequence, timeNanos);
        try {
            changes.skip(sequence, timeNanos);
        } catch (RuntimeException | Error e) {
            core.writer.fail(e);
            throw e;
        }
    }

    private void requireSpaceInLog() {
        if (core.context.log().isFull()) {
            throw new StoreFullException("No space for the journal of " + core.files.directory(), null);
        }
    }

    boolean remove(long sequence, boolean erase) {
        Segment segment = core.segments.live(sequence);
        if (segment == null) {
            return false;
        }
        core.writer.ensureAlive();
        core.indexForChange(segment);
        core.position = entries.remove(sequence, erase);
        core.dirty = true;
        try {
            removal.remove(segment, sequence, erase);
        } catch (RuntimeException | Error e) {
            core.writer.fail(e);
            throw e;
        }
        return true;
    }

    Purge beginPurge(byte[] filter, long belowSequence, long keep) {
        core.writer.ensureAlive();
        return new LoggedPurge(core, entries, search, changes, filter, belowSequence, keep);
    }
}
