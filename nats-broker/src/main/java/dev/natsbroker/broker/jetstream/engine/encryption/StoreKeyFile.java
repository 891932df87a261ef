package dev.natsbroker.broker.jetstream.engine.encryption;

import static dev.natsbroker.broker.jetstream.engine.encryption.SectorCipher.CONTENT_BYTES;
import static dev.natsbroker.broker.jetstream.engine.encryption.SectorCipher.INVALID;
import static dev.natsbroker.broker.jetstream.engine.encryption.SectorCipher.SECTOR_BYTES;

import dev.natsbroker.broker.config.StoreCipher;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.disk.SmallFiles;
import dev.natsbroker.broker.runtime.ServerLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code store.keys} and its copy: a checksum, a version, and the {@link StoreKeys} as one sector that is encrypted with the
 * configured key. Both are durable before anything depends on them, so either one opens the store. They have a directory, because nats-server deletes
 * the files at the top of the store directory when it starts there. Blocks on disk I/O.
 */
final class StoreKeyFile {
    private static final byte VERSION = 1;
    private static final int BYTES_MAX = 1 << 16;

    private final Disk disk;
    private final Path directory;
    private final ServerLog log;
    private final List<Path> paths;

    StoreKeyFile(Disk disk, Path root, ServerLog log) {
        this.disk = disk;
        this.directory = root.resolve(".keys");
        this.log = log;
        this.paths = List.of(directory.resolve("store.keys"), directory.resolve("store.keys.copy"));
    }

    boolean exists() {
        return paths.stream().anyMatch(disk::exists);
    }

    boolean isReadable() throws IOException {
        return firstIntact() != null;
    }

    /** Returns null unless the file is readable and was written with {@code secret}. */
    @Nullable
    StoreKeys read(@Nullable String secret) throws IOException {
        ByteBuffer bytes = firstIntact();
        if (bytes == null || secret == null) {
            return null;
        }
        SectorCipher cipher = cipherOf(secret);
        bytes.get(bytes.position() + 1, cipher.sector);
        return cipher.decrypt(0) == INVALID ? null : StoreKeys.decode(ByteBuffer.wrap(cipher.content));
    }

    /** The copy comes first, so that no crash leaves an older key in it once the original has the new one. */
    void write(StoreKeys keys, String secret) throws IOException {
        SectorCipher cipher = cipherOf(secret);
        keys.encode(ByteBuffer.wrap(cipher.content));
        cipher.encrypt(0, CONTENT_BYTES);
        ByteBuffer bytes = ByteBuffer.allocate(1 + SECTOR_BYTES)
                .put(VERSION)
                .put(cipher.sector)
                .flip();
        Folders.make(disk, directory);
        replace(paths.get(1), bytes);
        replace(paths.get(0), bytes);
    }

    /** Makes both files equal and durable, after damage or an interrupted {@link #write}. */
    void repair() throws IOException {
        ByteBuffer bytes = Objects.requireNonNull(firstIntact());
        disk.syncDirectory(directory);
        for (Path path : paths) {
            ByteBuffer found = contentOf(path);
            if (found == null) {
                log.warn("JetStream: nothing is lost, but: " + path + " is missing or damaged, and is written again");
            }
            if (!bytes.equals(found)) {
                replace(path, bytes);
            }
        }
    }

    void delete() throws IOException {
        Folders.remove(disk, directory);
        disk.syncDirectory(Objects.requireNonNull(directory.getParent()));
    }

    private void replace(Path path, ByteBuffer bytes) throws IOException {
        SmallFiles.replaceDurably(disk, path, ".tmp", SmallFiles.withChecksum(bytes.duplicate()));
    }

    private @Nullable ByteBuffer firstIntact() throws IOException {
        ByteBuffer original = contentOf(paths.get(0));
        return original == null ? contentOf(paths.get(1)) : original;
    }

    private @Nullable ByteBuffer contentOf(Path path) throws IOException {
        ByteBuffer bytes = disk.exists(path) ? SmallFiles.readVerified(disk, path, BYTES_MAX) : null;
        if (bytes != null && bytes.get(bytes.position()) != VERSION) {
            throw new IOException(path + " has the format version " + bytes.get() + ", this server reads version "
                    + VERSION + ": start the server that wrote it. Nothing was changed");
        }
        return bytes != null && bytes.remaining() == 1 + SECTOR_BYTES ? bytes : null;
    }

    private static SectorCipher cipherOf(String secret) {
        return new SectorCipher(new DataKey(StoreCipher.AES, secret.getBytes(StandardCharsets.UTF_8)));
    }
}
