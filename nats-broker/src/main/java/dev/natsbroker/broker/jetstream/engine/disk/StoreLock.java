package dev.natsbroker.broker.jetstream.engine.disk;

import dev.natsbroker.broker.disk.FileIdentity;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;

/**
 * Locks a store against other servers, in other processes and in this one.
 *
 * <p>The operating system grants the lock to the process, and releases it when <em>any</em> descriptor of the file is closed. So a second
 * broker in this JVM must not even open the file: a system property marks the directory as locked, which also works across class loaders.
 */
public final class StoreLock implements AutoCloseable {
    private static final String TAKEN = "dev.natsbroker.store.";

    private final String key;
    private final FileChannel file;
    private final FileLock lock;
    private final Path path;
    private final FileIdentity identity;

    private StoreLock(String key, FileChannel file, FileLock lock, Path path) {
        this.path = path;
        this.identity = FileIdentity.of(path);
        this.key = key;
        this.file = file;
        this.lock = lock;
    }

    /**
     * Locks the directory, which must exist.
     *
     * @throws IOException if another server holds the lock, or locking is impossible
     */
    public static StoreLock take(Path root) throws IOException {
        String key = TAKEN + identity(root);
        if (System.getProperties().putIfAbsent(key, root.toString()) != null) {
            throw inUse(root, "another server of this JVM");
        }
        StoreLock taken = null;
        try {
            taken = lock(root, key);
        } finally {
            if (taken == null) {
                System.getProperties().remove(key);
            }
        }
        return taken;
    }

    private static StoreLock lock(Path root, String key) throws IOException {
        Path path = root.resolve("lock");
        FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock lock = null;
        try {
            lock = tryLock(file);
        } finally {
            if (lock == null) {
                file.close();
            }
        }
        if (lock == null) {
            throw inUse(root, "another server");
        }
        return new StoreLock(key, file, lock, path);
    }

    /** An identity that is equal for all paths of a directory. */
    private static String identity(Path root) throws IOException {
        Object key = Files.readAttributes(root, BasicFileAttributes.class).fileKey();
        return key == null ? root.toRealPath().toString() : key.toString();
    }

    private static @Nullable FileLock tryLock(FileChannel file) throws IOException {
        try {
            return file.tryLock();
        } catch (OverlappingFileLockException e) {
            return null; // locked by an older version of this broker in another class loader
        }
    }

    private static IOException inUse(Path root, String who) {
        return new IOException("The JetStream store " + root + " is in use by " + who
                + ": stop that one, or choose another store_dir");
    }

    /** The path of the locked file if that leads to it no longer; otherwise null. */
    @Nullable
    Path displaced() {
        return identity.isAt(path) ? null : path;
    }

    @Override
    public void close() throws IOException {
        try {
            lock.release();
            file.close();
        } finally {
            System.getProperties().remove(key);
        }
    }
}
