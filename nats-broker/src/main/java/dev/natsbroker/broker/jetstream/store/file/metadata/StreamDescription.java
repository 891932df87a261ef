package dev.natsbroker.broker.jetstream.store.file.metadata;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.jetstream.store.file.format.NewFile;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFile;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles;
import dev.natsbroker.broker.jetstream.store.file.format.UnreadableStoreException;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The description of a stream, stored in {@code stream.meta} with a backup in {@code stream.copy}, because the stream cannot be served without
 * it. Owned by the stream's lane.
 */
public final class StreamDescription {
    private final StreamFiles files;
    private final @Nullable String problem;
    private StreamFile file;
    /** Whether one of the files is missing, damaged or outdated. */
    private boolean dirty;

    public StreamDescription(StreamFiles files, StreamFile file, @Nullable String problem, boolean dirty) {
        this.files = files;
        this.file = file;
        this.problem = problem;
        this.dirty = dirty;
    }

    /**
     * Reads the description from whichever file is readable.
     *
     * @throws UnreadableStoreException if neither is; nothing is changed
     */
    public static StreamDescription read(Disk disk, StreamFiles files) throws IOException {
        StreamFile copy = readCopy(disk, files);
        try {
            StreamFile file = StreamFile.read(disk, files.directory(), files.meta());
            return new StreamDescription(files, file, null, copy == null || copy.position() != file.position());
        } catch (UnreadableStoreException e) {
            if (copy == null || e.isOfAnotherVersion()) {
                throw e;
            }
            String problem = files.meta() + " is missing or damaged: the stream is described by " + files.metaCopy();
            return new StreamDescription(files, copy, problem, true);
        }
    }

    private static @Nullable StreamFile readCopy(Disk disk, StreamFiles files) throws IOException {
        try {
            return StreamFile.read(disk, files.directory(), files.metaCopy());
        } catch (UnreadableStoreException e) {
            return null;
        }
    }

    /** What was wrong with the first file, or null. */
    public @Nullable String problem() {
        return problem;
    }

    public StreamFile get() {
        return file;
    }

    public boolean isDirty() {
        return dirty;
    }

    /** Replaces the configuration with the one logged at {@code position}; false if a later one is already present. */
    public boolean update(byte[] meta, long position) {
        if (position <= file.position()) {
            return false;
        }
        replace(meta, position);
        return true;
    }

    /** Replaces the configuration unconditionally. */
    public void replace(byte[] meta, long position) {
        file = new StreamFile(file.asset(), position, file.name(), meta);
        dirty = true;
    }

    /** Writes the backup for a new stream. Nothing waits for it: the original is durable, and the next start recreates a missing backup. */
    public void copy(Disk disk) {
        try {
            FileFrame.writeCopy(disk, files.metaCopy(), file.encode());
        } catch (IOException e) {
            dirty = true;
        }
    }

    /** Captures both files if the description has changed; call {@link #giveBack} if they were not written. */
    public List<NewFile> capture() {
        if (!dirty) {
            return List.of();
        }
        byte[] bytes = file.encode();
        dirty = false;
        return List.of(new NewFile(files.meta(), bytes), new NewFile(files.metaCopy(), bytes));
    }

    public void giveBack(List<NewFile> captured) {
        dirty |= !captured.isEmpty();
    }
}
