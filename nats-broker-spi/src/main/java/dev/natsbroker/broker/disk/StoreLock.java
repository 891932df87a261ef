package dev.natsbroker.broker.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Locks a store against other servers, in other processes and in this one.
 *
 * <p>The operating system grants the lock to the process, and releases it when <em>any</em> descriptor of the file is closed. So a second
 * broker in this JVM must not even open the file: a system property marks the directory as locked, which also works across class loaders.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class StoreLock implements AutoCloseable {
    private static final String NAME = "lock";
    private static final String TAKEN = "dev.natsbroker.store.";

    private final String key;
    private final Path root;
    private final FileIdentity directory;

    /** Guards {@link #held}, which the lanes check and may replace. */
    private final ReentrantLock replacing = new ReentrantLock();

    private LockedFile held;

    /** Closing the file releases its lock. */
    private record LockedFile(FileChannel file, FileIdentity identity) {}

    /** Another server holds the lock. */
    public static final class InUseException extends IOException {
        private static final long serialVersionUID = 1;

        private InUseException(String message) {
            super(message);
        }
    }

    private StoreLock(String key, Path root) throws IOException {
        this.key = key;
        this.root = root;
        this.directory = FileIdentity.of(root);
        this.held = lock(root);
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
            taken = new StoreLock(key, root);
        } finally {
            if (taken == null) {
                System.getProperties().remove(key);
            }
        }
        return taken;
    }

    /** Whether what {@code disk} creates in {@code root} appears in the file system. A disk in memory may use the path of a real directory. */
    static boolean isInFileSystem(Disk disk, Path root) throws IOException {
        if (!Files.isDirectory(root)) {
            return false;
        }
        Path probe = root.resolve(NAME + '-' + UUID.randomUUID());
        try {
            disk.open(probe).close();
            return Files.exists(probe);
        } finally {
            disk.delete(probe);
        }
    }

    private static LockedFile lock(Path root) throws IOException {
        Path path = root.resolve(NAME);
        FileChannel file = PrivateFiles.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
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
        return new LockedFile(file, FileIdentity.of(path));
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
        return new InUseException("The JetStream store " + root + " is in use by " + who
                + ": stop that one, or choose another store_dir");
    }

    /** The path of the locked file if that leads to it no longer, and it cannot be locked again; otherwise null. */
    public @Nullable Path displaced() {
        Path path = root.resolve(NAME);
        replacing.lock();
        try {
            return held.identity().isAt(path) || relock() ? null : path;
        } finally {
            replacing.unlock();
        }
    }

    /** Cleaners of temporary files and operators delete the empty file from a store that is intact. */
    private boolean relock() {
        if (!held.file().isOpen() || !directory.isAt(root)) {
            return false;
        }
        try {
            LockedFile before = held;
            held = lock(root);
            before.file().close();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        replacing.lock();
        try {
            held.file().close();
        } finally {
            replacing.unlock();
            System.getProperties().remove(key);
        }
    }
}
