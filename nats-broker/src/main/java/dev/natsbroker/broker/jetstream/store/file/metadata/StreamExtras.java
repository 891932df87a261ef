package dev.natsbroker.broker.jetstream.store.file.metadata;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import dev.natsbroker.broker.jetstream.store.file.format.CheckpointFile;
import dev.natsbroker.broker.jetstream.store.file.format.DamagedFileException;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.jetstream.store.file.format.FoundFiles;
import dev.natsbroker.broker.jetstream.store.file.format.NewFile;
import dev.natsbroker.broker.jetstream.store.file.format.RepairPart;
import dev.natsbroker.broker.jetstream.store.file.ids.StoredIds;
import dev.natsbroker.broker.jetstream.store.file.state.JournalEntries;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The message ids and the note of a stream. Their changes are logged like all others. Owned by the stream's lane. */
public final class StreamExtras {
    private final StoredIds ids;
    private final StoreContext context;
    private byte[] note = {};
    private boolean noteDirty;

    public StreamExtras(StoreContext context, StoredIds ids) {
        this.context = context;
        this.ids = ids;
    }

    /** Loads the state of the last checkpoint; see {@link StoredIds#load}. */
    public void load(FoundFiles found, @Nullable CheckpointFile checkpoint, long lastSequence) throws IOException {
        Disk disk = context.disk();
        ids.load(found, checkpoint, lastSequence);
        Path path = context.files().note();
        if (found.own().contains(path)) {
            try {
                FileFrame frame = FileFrame.read(disk, path, FileFrame.NOTE);
                note = Arrays.copyOfRange(frame.bytes(), FileFrame.BODY, frame.end());
            } catch (DamagedFileException | NoSuchFileException e) {
                FileFrame.putAside(disk, path);
                context.damage()
                        .report(
                                RepairPart.DESCRIPTION,
                                "Ages of messages may be wrong if the clock was set: " + e.getMessage());
            }
        }
    }

    /** Replays the ids and notes in a journal entry; returns whether the entry contains nothing else. */
    public boolean replay(byte type, byte[] bytes, int offset, int length) {
        boolean takesIds = !context.missing().lacks(RepairPart.IDS); // otherwise older ids have to be repaired first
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

    public void logId(byte[] id, int offset, int length, long sequence, long date) {
        context.health().ensureAlive();
        context.entries().messageId(id, offset, length, sequence, date);
        context.progress().markDirty();
    }

    public void note(byte[] bytes) {
        context.health().ensureAlive();
        context.entries().note(bytes);
        take(bytes.clone());
    }

    /** Replaces the note without logging that. */
    public void take(byte[] bytes) {
        note = bytes;
        noteDirty = true;
        context.progress().markDirty();
    }

    public byte[] note() {
        return note.clone();
    }

    /** Captures the note's file if the note has changed; call {@link #giveBackNote} if it was not written. */
    public @Nullable NewFile captureNote() {
        if (!noteDirty) {
            return null;
        }
        NewFile file = new NewFile(context.files().note(), FileFrame.of(FileFrame.NOTE, context.asset(), note));
        noteDirty = false;
        return file;
    }

    public void giveBackNote() {
        noteDirty = true;
    }

    public StoredIds ids() {
        return ids;
    }
}
