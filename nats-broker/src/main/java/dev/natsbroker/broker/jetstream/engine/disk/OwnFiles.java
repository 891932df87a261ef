package dev.natsbroker.broker.jetstream.engine.disk;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.jetstream.blob.BlobFiles;
import dev.natsbroker.broker.jetstream.journal.legacy.DowngradeGuard;
import dev.natsbroker.broker.jetstream.store.file.StreamDirectories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Tells this server's data from whatever else is in a {@link StoreRoot}. nats-server keeps {@code ACCOUNT/streams} and {@code ACCOUNT/_js_}
 * there, and an account may be named like one of our directories. Blocks on disk I/O.
 *
 * @param disk the file layer
 * @param root the directory
 */
public record OwnFiles(Disk disk, Path root) {
    private static final Pattern JOURNAL = Pattern.compile("boot|lane-\\d+");
    private static final Pattern KEPT_JOURNAL = Pattern.compile("journal-kept-\\p{XDigit}+");
    private static final Pattern CLUSTER = Pattern.compile("identity.*|\\p{XDigit}+");
    private static final Pattern IMPORTS = Pattern.compile("\\.takeover|\\.restore");

    /** All files with data: not the lock, the reserve, the keys or the {@link DowngradeGuard}. */
    public List<Path> files() throws IOException {
        return filesIn(trees());
    }

    /** The size of all {@link #files} that can be read. The blob files of logs count only under the names that their streams have for them. */
    long bytes() throws IOException {
        return files().stream()
                .filter(path -> !BlobFiles.isBlob(path))
                .mapToLong(this::sizeOf)
                .sum();
    }

    private long sizeOf(Path path) {
        try (DiskFile file = disk.openExisting(path)) {
            return file.size();
        } catch (IOException e) {
            return 0; // the recovery reports it
        }
    }

    /** The small files that describe a stream or a cluster member. */
    public List<Path> descriptions() throws IOException {
        return files().stream()
                .filter(path -> path.endsWith("stream.meta") || path.endsWith("identity"))
                .toList();
    }

    /** Makes the names of all {@link #files} durable, and the absence of deleted ones. */
    public void sync() throws IOException {
        Set<Path> parents = new LinkedHashSet<>(streamParents());
        for (Path tree : trees()) {
            parents.add(Objects.requireNonNull(tree.getParent()));
            if (disk.isDirectory(tree)) {
                Folders.sync(disk, tree);
            }
        }
        for (Path parent : parents) {
            disk.syncDirectory(parent);
        }
    }

    /** Whether the store has ever held a file stream, begun to import one, or belonged to a cluster. */
    public boolean wasUsed() throws IOException {
        return streamParents().stream().anyMatch(parent -> !StreamDirectories.isOfNatsServer(disk, parent))
                || !streams().isEmpty()
                || !named(root.resolve("cluster"), CLUSTER).isEmpty()
                || !keptJournals().isEmpty()
                || !filesIn(named(root, IMPORTS)).isEmpty();
    }

    /** Durably deletes the journals of all lanes, and the {@link DowngradeGuard} with them. */
    public void deleteJournals() throws IOException {
        for (Path path : journals()) {
            Folders.remove(disk, path);
        }
        if (disk.isDirectory(root.resolve("journal"))) {
            disk.syncDirectory(root.resolve("journal"));
        }
    }

    /** The directories of the lanes, and the boot marker. */
    List<Path> journals() throws IOException {
        return named(root.resolve("journal"), JOURNAL);
    }

    private List<Path> trees() throws IOException {
        List<Path> trees = new ArrayList<>(journals());
        trees.addAll(keptJournals());
        trees.addAll(streams());
        trees.addAll(named(root.resolve("cluster"), CLUSTER));
        trees.addAll(named(root, IMPORTS));
        return trees;
    }

    private List<Path> keptJournals() throws IOException {
        List<Path> lanes = new ArrayList<>();
        for (Path kept : named(root, KEPT_JOURNAL)) {
            lanes.addAll(named(kept, JOURNAL));
        }
        return lanes;
    }

    private List<Path> streamParents() throws IOException {
        return disk.list(root.resolve("accounts")).stream()
                .map(account -> account.resolve("streams"))
                .filter(disk::isDirectory)
                .toList();
    }

    private List<Path> streams() throws IOException {
        List<Path> streams = new ArrayList<>();
        for (Path parent : streamParents()) {
            streams.addAll(StreamDirectories.list(disk, parent));
        }
        return streams;
    }

    private List<Path> filesIn(List<Path> trees) throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path tree : trees) {
            files.addAll(disk.isDirectory(tree) ? Folders.files(disk, tree) : List.of(tree));
        }
        files.removeIf(file -> DowngradeGuard.isAt(file) || isOfRatis(file));
        return files;
    }

    /** Ratis itself writes the members of a group to {@code log/ratis/current}; nothing reads them. */
    private boolean isOfRatis(Path file) {
        return file.startsWith(root.resolve("cluster"))
                && Objects.requireNonNull(file.getParent()).endsWith("ratis/current");
    }

    private List<Path> named(Path directory, Pattern name) throws IOException {
        return disk.list(directory).stream()
                .filter(path -> name.matcher(String.valueOf(path.getFileName())).matches())
                .toList();
    }
}
