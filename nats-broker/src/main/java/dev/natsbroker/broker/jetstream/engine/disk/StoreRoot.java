package dev.natsbroker.broker.jetstream.engine.disk;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.PrivateFiles;
import dev.natsbroker.broker.disk.StoreLock;
import dev.natsbroker.broker.jetstream.store.file.StreamDirectories;
import dev.natsbroker.broker.jetstream.store.file.format.StoreNames;
import dev.natsbroker.broker.runtime.ServerLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * JetStream's data directory, whose layout only this class and {@link OwnFiles} know. After a takeover it is where {@link StoreHome} says:
 *
 * <pre>
 *   &lt;store_dir&gt;/jetstream/
 *     lock                                   held by the server that uses the directory
 *     reserve                                reserved space, freed when the disk is full
 *     .keys/store.keys, store.keys.copy      the keys of an encrypted store
 *     journal/lane-0/…                       the lanes' changes since the last checkpoint
 *     journal-kept-0/lane-0/…                those of streams that a start has not found
 *     accounts/&lt;account&gt;/streams/&lt;stream&gt;/   one directory for each file stream
 *     cluster/…                              the server's cluster data
 *     .restore/…                             unpacked archives, deleted at the next start
 * </pre>
 */
public final class StoreRoot implements AutoCloseable {
    private final Disk disk;
    private final Path root;
    private final @Nullable StoreLock lock;
    private final Set<String> durableAccounts = ConcurrentHashMap.newKeySet();

    private StoreRoot(Disk disk, Path root, @Nullable StoreLock lock) {
        this.disk = disk;
        this.root = root;
        this.lock = lock;
    }

    /**
     * Opens the directory, creating it if necessary, and locks it against other servers.
     *
     * @throws IOException if that cannot be done, with a message for the operator
     */
    public static StoreRoot open(Disk disk, Path dataDirectory) throws IOException {
        Path root = StoreHome.in(disk, dataDirectory);
        if (!root.equals(dataDirectory)) {
            disk.createDirectories(root);
            disk.syncDirectory(dataDirectory);
        }
        Path storeDirectory = Objects.requireNonNull(root.getParent());
        List<Path> parentsOfNew = Stream.iterate(
                        storeDirectory,
                        folder -> folder.getParent() != null && !disk.isDirectory(folder),
                        Path::getParent)
                .map(Path::getParent)
                .toList();
        disk.createDirectories(root.resolve("accounts"));
        disk.syncDirectory(root);
        disk.syncDirectory(storeDirectory);
        for (Path parent : parentsOfNew) {
            disk.syncDirectory(parent);
        }
        return new StoreRoot(disk, root, disk.lock(root));
    }

    /** Closes the store to other users; not the store directory around it, which may be shared, or be the root of a volume. */
    public void restrict(ServerLog log) {
        // Without a lock, it is a disk in memory, which may use the path of a real directory.
        String change = lock == null ? null : PrivateFiles.restrict(root);
        if (change != null) {
            log.warn("JetStream: changed the mode of " + root + " " + change
                    + ", because it was open to all users; give access through its group instead");
        }
    }

    public Path path() {
        return root;
    }

    /** The lock file if it was deleted, moved or replaced, which it is along with the directory; otherwise null. */
    public @Nullable Path displacedLock() {
        return lock == null ? null : lock.displaced();
    }

    public OwnFiles ownFiles() {
        return new OwnFiles(disk, root);
    }

    public Path journal() {
        return root.resolve("journal");
    }

    public Path cluster() {
        return root.resolve("cluster");
    }

    public Path scratch() {
        return root.resolve(".restore");
    }

    public Path reserve() {
        return root.resolve("reserve");
    }

    public Path stream(String account, String stream) {
        return stream(root, account, stream);
    }

    /** The directory of a stream in a store that is not open. */
    public static Path stream(Path root, String account, String stream) {
        return streams(root.resolve("accounts").resolve(StoreNames.encode(account)))
                .resolve(StoreNames.encode(stream));
    }

    /**
     * Durably creates the directory for an account's streams: a stream is only as durable as the entries of its parent directories.
     *
     * @throws IOException if the disk fails
     */
    public void makeAccount(String account) throws IOException {
        if (durableAccounts.contains(account)) {
            return;
        }
        Path accounts = root.resolve("accounts");
        Path own = accounts.resolve(StoreNames.encode(account));
        disk.createDirectories(streams(own));
        disk.syncDirectory(own);
        disk.syncDirectory(accounts);
        durableAccounts.add(account);
    }

    /** Forgets that the directory of an account that has lost JetStream exists. */
    public void forgetAccount(String account) {
        durableAccounts.remove(account);
    }

    private static Path streams(Path account) {
        return account.resolve("streams");
    }

    /** The directories of all streams, whatever their state; removes the leftovers of deleted streams. */
    public List<Path> streams() throws IOException {
        List<Path> found = new ArrayList<>();
        disk.syncDirectory(root.resolve("accounts"));
        for (Path account : disk.list(root.resolve("accounts"))) {
            if (!disk.isDirectory(account)) {
                continue;
            }
            disk.syncDirectory(account);
            found.addAll(StreamDirectories.find(disk, streams(account)));
        }
        return found;
    }

    /** The directories of accounts and streams that are links to nowhere, as when a volume is not mounted. */
    public List<UnreadableStream> unreachable() throws IOException {
        String problem = "its directory is a link to something that does not exist";
        List<UnreadableStream> found = new ArrayList<>();
        for (Path account : disk.list(root.resolve("accounts"))) {
            if (!disk.exists(account)) {
                found.add(UnreadableStream.allOf(account, problem));
            }
            for (Path stream : disk.list(streams(account))) {
                if (!disk.exists(stream)) {
                    found.add(UnreadableStream.in(stream, problem));
                }
            }
        }
        return found;
    }

    /** The asset ids of the deleted streams of which {@link #streams} will remove the leftovers. */
    public Set<Long> deletedAssets() throws IOException {
        Set<Long> deleted = new HashSet<>();
        for (Path account : disk.list(root.resolve("accounts"))) {
            deleted.addAll(StreamDirectories.deletedAssets(disk, streams(account)));
        }
        return deleted;
    }

    /** The directory of the {@link KeptJournal}. Earlier releases know this form of path, and include it when they encrypt the store. */
    public Path keptJournal() {
        return root.resolve("journal-kept-0").resolve("lane-0");
    }

    /** The usable disk space in bytes. */
    public long usableBytes() throws IOException {
        return disk.usableBytes(root);
    }

    @Override
    public void close() throws IOException {
        if (lock != null) {
            lock.close();
        }
    }
}
