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
 * @param image the file that holds its ext4; null for a tmpfs, which cannot lose power
 */
record Volume(Path root, @Nullable Path image) {

    /** An ext4 if the machine can cut its power, else a tmpfs. */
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

    /** The long interval keeps the journal from saving what nobody has synced. */
    private void mount() throws IOException {
        Command.run("mount -o loop,commit=600", Objects.requireNonNull(image), root);
    }

    Path store() {
        return root.resolve("store");
    }

    /** Stops the file system without writing its cache or its journal, and mounts it again. Returns whether an unsynced file was lost by that. */
    boolean cutPower() throws IOException {
        requireMounted();
        Path witness = Files.writeString(root.resolve("unsynced-" + UUID.randomUUID()), "not synced");
        Command.run("xfs_io -x -c shutdown", root);
        Command.run("umount", root);
        mount();
        return !Files.exists(witness) || Files.size(witness) == 0;
    }

    /** Makes every write wait until {@link #thaw}. */
    void freeze() throws IOException {
        requireMounted();
        Command.run("xfs_io -x -c freeze", root);
    }

    void thaw() throws IOException {
        Command.run("xfs_io -x -c thaw", root);
    }

    /** A shutdown or a freeze hits whichever file system holds the path. */
    private void requireMounted() throws IOException {
        if (Files.getFileStore(root).equals(Files.getFileStore(root.resolve("..")))) {
            throw new IOException("Cannot stop the file system of " + root + ": its image is not mounted");
        }
    }

    /** Takes all space that is left. */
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

    /** Copies the store, which nobody writes to meanwhile, to a new folder on another disk. */
    void copyStore(Path copy) throws IOException {
        Command.run("cp -a -T", store(), copy);
    }

    /** Puts a copy in the place of the store, and deletes the copy. */
    void restore(Path copy) throws IOException {
        empty();
        // Space that the server had reserved stays reserved, and a later power cut does not take what it had synced.
        Command.run("cp -a -T --sparse=never", copy, store());
        Command.run("sync -f", store());
        Command.run("rm -r", copy);
    }
}
