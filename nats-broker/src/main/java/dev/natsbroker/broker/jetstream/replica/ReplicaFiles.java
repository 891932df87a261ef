package dev.natsbroker.broker.jetstream.replica;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.replication.LogPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The directory of a replica. Blocks on disk I/O.
 *
 * <pre>
 *   log/             the replicated log and the votes
 *   data/manifest    the last checkpoint, see {@link ManifestFile}
 *   data/FOLDER/…    the directories that it lists
 *   data/damaged     version 0.2.0 has found damage, and has not repaired it
 *   data/waiting/    see {@link ImportedFolders}
 *   incoming/        the data of a replica of version 0.2.0, while it is being copied
 *   outdated/        the data that it replaces, while that is being removed
 * </pre>
 */
record ReplicaFiles(Disk disk, Path root) {

    Path log() {
        return root.resolve("log");
    }

    Path data() {
        return root.resolve("data");
    }

    Path incoming() {
        return root.resolve("incoming");
    }

    private Path damageMark() {
        return data().resolve("damaged");
    }

    /** The last checkpoint; null if its manifest and the copy of that are damaged or missing. A new replica gets an empty one. */
    @Nullable
    Manifest manifest() throws IOException {
        Manifest found = manifestIn(data()).read();
        if (found != null || !new ImportedFolders(disk, data()).inUse().isEmpty()) {
            return found;
        }
        Folders.make(disk, data());
        write(Manifest.EMPTY);
        return Manifest.EMPTY;
    }

    /** The log position of the last checkpoint, without decoding the state in its manifest. */
    LogPosition mark() throws IOException {
        LogPosition found = manifestIn(data()).mark();
        return found != null
                ? found
                : Objects.requireNonNullElse(manifest(), Manifest.EMPTY).mark();
    }

    void write(Manifest manifest) throws IOException {
        manifestIn(data()).write(manifest);
    }

    /** See {@link ManifestFile#mend}. */
    boolean mendManifest() throws IOException {
        return manifestIn(data()).mend();
    }

    private ManifestFile manifestIn(Path folder) {
        return new ManifestFile(disk, folder);
    }

    /** Reverts to the last checkpoint: the log recreates later directories if they were committed. */
    Manifest revert() throws IOException {
        Manifest manifest = manifest();
        if (manifest == null) {
            throw new DamagedReplicaException(manifestIn(data()).original() + " is missing or damaged");
        }
        Folders.remove(disk, incoming());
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
        return manifest;
    }

    /** Whether version 0.2.0 has marked damage; returns true only once. */
    boolean takeDamageMark() throws IOException {
        boolean isThere = disk.exists(damageMark());
        if (isThere) {
            disk.delete(damageMark());
        }
        return isThere;
    }

    void clearIncoming() throws IOException {
        Folders.remove(disk, incoming());
        Folders.make(disk, incoming());
    }

    /** Replaces the current files with the copied ones. A crash in between leaves none, and they are copied again. */
    void install(Manifest manifest) throws IOException {
        Path outdated = root.resolve("outdated");
        Folders.sync(disk, incoming());
        manifestIn(incoming()).write(manifest);
        Folders.remove(disk, outdated);
        if (disk.exists(data())) {
            disk.move(data(), outdated);
            disk.syncDirectory(root);
        }
        disk.move(incoming(), data());
        disk.syncDirectory(root);
        Folders.remove(disk, outdated);
    }
}
