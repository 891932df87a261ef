package dev.natsbroker.bench.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The disk of one server.
 *
 * @param root where it is mounted
 * @param image the file that holds its ext4 file system; null for a tmpfs, which cannot lose power
 */
record Volume(Path root, @Nullable Path image) {

    /** Creates an ext4 volume if the machine can simulate a power loss on it, otherwise a tmpfs. */
    static Volume make(Path root, Path image, long bytes) throws IOException {
        Files.createDirectories(root);
        try {
            Command.run("truncate -s", bytes, image);
            Command.run("mkfs.ext4 -q -b 4096 -m 0", image);
            Volume ext4 = new Volume(root, image);
            ext4.mount();
            ext4.cutPower();
            return ext4;
        } catch (IOException e) {
            Progress.say("No power cuts, and a tmpfs as disk: " + e.getMessage());
            Command.run("mount -t tmpfs -o size=" + bytes + " tmpfs", root);
            return new Volume(root, null);
        }
    }

    /** The long commit interval keeps the journal from persisting unsynced data. */
    private void mount() throws IOException {
        Command.run("mount -o loop,commit=600", Objects.requireNonNull(image), root);
    }

    Path store() {
        return root.resolve("store");
    }

    /** Shuts the file system down without flushing its cache or journal, and remounts it. Returns whether an unsynced file was lost. */
    boolean cutPower() throws IOException {
        requireMounted();
        Path witness = Files.writeString(root.resolve("unsynced-" + UUID.randomUUID()), "not synced");
        Command.run("xfs_io -x -c shutdown", root);
        Command.run("umount", root);
        mount();
        return !Files.exists(witness) || Files.size(witness) == 0;
    }

    /** Blocks all writes until {@link #thaw}. */
    void freeze() throws IOException {
        requireMounted();
        Command.run("xfs_io -x -c freeze", root);
    }

    void thaw() throws IOException {
        Command.run("xfs_io -x -c thaw", root);
    }

    /** A shutdown or a freeze affects whichever file system contains the path. */
    private void requireMounted() throws IOException {
        if (Files.getFileStore(root).equals(Files.getFileStore(root.resolve("..")))) {
            throw new IOException("Cannot stop the file system of " + root + ": its image is not mounted");
        }
    }

    /** Fills all remaining space. */
    void fill() throws IOException {
        long taken = 0;
        long piece = 256 << 20;
        while (piece >= 4096) {
            try {
                Command.run("fallocate -o " + taken + " -l " + piece, root.resolve("filler"));
                taken += piece;
            } catch (IOException full) {
                piece /= 16;
            }
        }
    }

    void makeRoom() throws IOException {
        Files.delete(root.resolve("filler"));
    }

    void empty() throws IOException {
        Command.run("rm -r", store());
    }

    /** Copies the store to a new directory on another disk. Nothing writes to the store meanwhile. */
    void copyStore(Path copy) throws IOException {
        Command.run("cp -a -T", store(), copy);
    }

    /** Replaces the store with a copy, and deletes the copy. */
    void restore(Path copy) throws IOException {
        empty();
        // Space that the server had reserved stays reserved, and a later power cut does not lose what it had synced.
        Command.run("cp -a -T --sparse=never", copy, store());
        Command.run("sync -f", store());
        Command.run("rm -r", copy);
    }
}
