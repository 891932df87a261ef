package dev.natsbroker.broker.jetstream.store.file.lsm;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.SmallFiles;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The files of one {@link DiskMap}: {@code ID.run} and {@code CHECKPOINT.manifest}, in a directory of their own.
 *
 * @param seed the hash seed with which the filters of its runs are written
 */
record RunFiles(Disk disk, Path directory, IndexMemory memory, long seed) {

    Path run(long id) {
        return directory.resolve(id + ".run");
    }

    Path manifest(long checkpoint) {
        return directory.resolve(checkpoint + ".manifest");
    }

    /** Whether it is the manifest of this checkpoint or a later one. */
    boolean isManifestFrom(Path path, long checkpoint) {
        String name = String.valueOf(path.getFileName());
        return name.matches("\\d{1,18}\\.manifest")
                && Long.parseLong(name.substring(0, name.indexOf('.'))) >= checkpoint;
    }

    int hash(byte[] key, int offset, int length) {
        return Subjects.hash(key, offset, length, seed);
    }

    /** The checksum that follows a page. It depends on the page's place, so that an intact page of another run or offset is rejected. */
    int checksum(long id, long offset, ByteBuffer page) {
        return SmallFiles.checksum(page) ^ Long.hashCode((seed + id) * 31 + offset);
    }

    RunFiles withSeed(long other) {
        return new RunFiles(disk, directory, memory, other);
    }

    /** The same files in the directory of another stream. */
    RunFiles in(Path streamDirectory) {
        return new RunFiles(disk, streamDirectory.resolve(String.valueOf(directory.getFileName())), memory, seed);
    }
}
