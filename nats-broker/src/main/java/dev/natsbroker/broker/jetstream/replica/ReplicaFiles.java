package dev.natsbroker.broker.jetstream.replica;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.replication.LogPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The directory of a replica. Blocks on disk I/O.
 *
 * <pre>
 *   log/             the replicated log and the votes
 *   data/manifest    the last checkpoint, stored twice
 *   data/FOLDER/…    the directories that it lists
 *   data/waiting/    see {@link ImportedFolders}
 * </pre>
 *
 * <p>The manifest has a copy because without it the replica cannot apply its own log, and that may hold the only intact copy of a message.
 *
 * @param disk the file layer
 * @param root the directory
 */
record ReplicaFiles(Disk disk, Path root) {
    static final String MANIFEST = "manifest";
    private static final String COPY = "manifest.copy";

    private record Marked(LogPosition mark) {}

    Path log() {
        return root.resolve("log");
    }

    /** The directory of the checkpoint. */
    Path data() {
        return root.resolve("data");
    }

    /** The last checkpoint; null if its manifest and the copy of that are damaged or missing. A new replica gets an empty one. */
    @Nullable
    Manifest manifest() throws IOException {
        Manifest found = read(Manifest.class);
        if (found != null || !new ImportedFolders(disk, data()).inUse().isEmpty()) {
            return found;
        }
        Folders.make(disk, data());
        write(Manifest.EMPTY);
        return Manifest.EMPTY;
    }

    /** The log position of the last checkpoint, without decoding the state in its manifest. */
    LogPosition mark() throws IOException {
        Marked found = read(Marked.class);
        return found != null
                ? found.mark()
                : Objects.requireNonNullElse(manifest(), Manifest.EMPTY).mark();
    }

    /** A crash in between leaves the copy one checkpoint behind; reverting to that is like an interrupted checkpoint. */
    void write(Manifest manifest) throws IOException {
        new RecordFile<>(disk, data().resolve(MANIFEST), Manifest.class).write(manifest);
        new RecordFile<>(disk, data().resolve(COPY), Manifest.class).write(manifest);
    }

    /** Makes the manifest and its copy equal if one of them can be read; returns whether only the copy was readable. */
    boolean mendManifest() throws IOException {
        Path original = data().resolve(MANIFEST);
        Path copy = data().resolve(COPY);
        if (disk.exists(original) && disk.exists(copy) && Arrays.equals(disk.read(original), disk.read(copy))) {
            return false;
        }
        boolean isOriginalLost = new RecordFile<>(disk, original, Marked.class).read() == null;
        Manifest found = read(Manifest.class);
        if (found != null) {
            write(found);
        }
        return found != null && isOriginalLost;
    }

    private <T> @Nullable T read(Class<T> type) throws IOException {
        T found = new RecordFile<>(disk, data().resolve(MANIFEST), type).read();
        return found == null ? new RecordFile<>(disk, data().resolve(COPY), type).read() : found;
    }

    Manifest requireManifest() throws IOException {
        Manifest manifest = manifest();
        if (manifest == null) {
            throw new DamagedReplicaException(data().resolve(MANIFEST) + " is missing or damaged");
        }
        return manifest;
    }

    /** Reverts to the last checkpoint: the log recreates later directories if they were committed. */
    void revertTo(Manifest manifest) throws IOException {
        disk.syncDirectory(data()); // after a kill, a loss of power could still bring back the manifest before this one
        Set<String> named = Set.copyOf(manifest.folders());
        ImportedFolders folders = new ImportedFolders(disk, data());
        if (disk.exists(folders.waiting())) {
            disk.syncDirectory(folders.waiting()); // the same for a directory that was put back
        }
        for (Path folder : folders.inUse()) {
            if (!named.contains(String.valueOf(folder.getFileName()))) {
                folders.putBackOrRemove(folder);
                disk.syncDirectory(data()); // its name may be used again
            }
        }
    }
}
