package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.disk.Disk;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;

/** What a stream remembers beside its messages: their ids, and a note of its own. Logged like all changes. Owned by the stream's lane. */
final class StreamExtras {
    final IdFiles ids;
    private final StreamCore core;
    private final JournalEntries entries;
    private byte[] note = {};
    private boolean noteDirty;

    StreamExtras(StreamCore core, JournalEntries entries) {
        this.core = core;
        this.entries = entries;
        this.ids = new IdFiles(core.files, core.asset, core.damage);
    }

    /**
     * Reads what the last checkpoint has left.
     *
     * @param checkpointed whether that is known; else the newest files count
     */
    void load(FoundFiles found, boolean checkpointed) throws IOException {
        Disk disk = core.context.disk();
        long highest = ids.load(disk, found.messages(), checkpointed ? core.checkpointNumber : Long.MAX_VALUE);
        if (!checkpointed) {
            core.checkpointNumber = Math.max(core.checkpointNumber, highest); // the next one has to be newer
        }
        Path path = core.files.note();
        if (found.own().contains(path)) {
            try {
                FileFrame frame = FileFrame.read(disk, path, FileFrame.NOTE);
                note = Arrays.copyOfRange(frame.bytes(), FileFrame.BODY, frame.end());
            } catch (DamagedFileException | NoSuchFileException e) {
                FileFrame.putAside(disk, path);
                core.damage.report(
                        RepairPart.DESCRIPTION,
                        "Ages of messages may be wrong if the clock was set: " + e.getMessage());
            }
        }
    }

    /** Takes what an entry of the journal says of ids and notes; returns whether that was all that it says. */
    boolean replay(byte type, byte[] bytes, int offset, int length) {
        boolean takesIds = !core.missing.lacks(RepairPart.IDS); // else older ones have to come first
        if (type == JournalEntries.APPEND && takesIds) {
            ids.replay(bytes, offset);
        } else if (type == JournalEntries.MESSAGE_ID && takesIds) {
            long sequence = Bytes.getLong(bytes, offset);
            ids.replay(bytes, offset + 16, length - 16, sequence, Bytes.getLong(bytes, offset + 8));
        } else if (type == JournalEntries.NOTE) {
            take(Arrays.copyOfRange(bytes, offset, offset + length));
        }
        return type == JournalEntries.MESSAGE_ID || type == JournalEntries.NOTE;
    }

    void logId(byte[] id, int offset, int length, long sequence, long date) {
        core.writer.ensureAlive();
        core.position = entries.messageId(id, offset, length, sequence, date);
        core.dirty = true;
    }

    void note(byte[] bytes) {
        core.writer.ensureAlive();
        core.position = entries.note(bytes);
        take(bytes.clone());
    }

    /** Replaces the note without logging that. */
    void take(byte[] bytes) {
        note = bytes;
        noteDirty = true;
        core.dirty = true;
    }

    byte[] note() {
        return note.clone();
    }

    void capture(StoreCheckpoint work) {
        work.idParts = ids.capture(core.checkpointNumber, work.obsolete);
        if (noteDirty) {
            work.noteFile =
                    new StoreCheckpoint.NewFile(core.files.note(), FileFrame.of(FileFrame.NOTE, core.asset, note));
            noteDirty = false;
        }
    }

    void abandoned(StoreCheckpoint work) {
        ids.giveBack(work.idParts);
        noteDirty |= work.noteFile != null;
    }
}
