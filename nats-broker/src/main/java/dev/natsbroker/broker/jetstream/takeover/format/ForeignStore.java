package dev.natsbroker.broker.jetstream.takeover.format;

import dev.natsbroker.broker.config.EncryptionOptions;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.text.NativeText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * nats-server's directories in a store directory.
 *
 * @param streams each {@code ACCOUNT/streams/STREAM}
 * @param metaGroups each {@code ACCOUNT/_js_/_meta_}, by account: one for every system account that the server had as a member of a cluster
 */
public record ForeignStore(List<ForeignFolder> streams, Map<String, ForeignFolder> metaGroups) {
    private static final String META_GROUP = "_meta_";
    private static final Pattern NESTED = Pattern.compile("[\\w$-]+(/[\\w$-][\\w$.-]*)+");

    /**
     * Lists the directories, without reading a file. Blocks on disk I/O.
     *
     * @param configured the names of the accounts; one with a slash has nested directories
     */
    public static ForeignStore find(Disk disk, Path root, Set<String> configured, EncryptionOptions secrets)
            throws IOException {
        Map<String, Path> accounts = new TreeMap<>();
        disk.list(root).stream()
                .filter(path -> !Folders.isOfFileSystem(path))
                .forEach(path -> accounts.put(nameOf(path), path));
        configured.stream()
                .filter(name -> NESTED.matcher(name).matches())
                .forEach(name -> accounts.put(name, root.resolve(name)));
        List<ForeignFolder> streams = new ArrayList<>();
        Map<String, ForeignFolder> metaGroups = new TreeMap<>();
        for (Map.Entry<String, Path> entry : accounts.entrySet()) {
            String name = entry.getKey();
            Path account = entry.getValue();
            for (Path path : directoriesIn(disk, account.resolve("streams"))) {
                var stream = new ForeignFolder(disk, path, name, nameOf(path), secrets);
                if (disk.exists(path.resolve(ForeignFolder.META))
                        || !ForeignBlock.allOf(stream).isEmpty()) {
                    streams.add(stream);
                }
            }
            Path group = account.resolve("_js_").resolve(META_GROUP);
            if (disk.isDirectory(group)) {
                metaGroups.put(name, new ForeignFolder(disk, group, META_GROUP, META_GROUP, secrets));
            }
        }
        return new ForeignStore(streams, metaGroups);
    }

    /** A name that begins with a dot is that of a deleted stream. */
    static List<Path> directoriesIn(Disk disk, Path parent) throws IOException {
        List<Path> all = disk.isDirectory(parent) ? disk.list(parent) : List.of();
        return all.stream()
                .filter(path -> !nameOf(path).startsWith(".") && disk.isDirectory(path))
                .toList();
    }

    private static String nameOf(Path path) {
        return NativeText.fileName(path);
    }

    public boolean isEmpty() {
        return streams.isEmpty() && metaGroups.isEmpty();
    }

    /** The directories that hold only nats-server's files. That of an account may also be one of this server. */
    public String directories() {
        return directoriesOf(stream -> true, true);
    }

    /** The fewest directories that hold the {@code wanted} streams and no others. */
    public String directoriesOf(Predicate<ForeignFolder> wanted, boolean withRaftLogs) {
        Set<String> mixed = streams.stream()
                .filter(wanted.negate())
                .map(ForeignFolder::account)
                .collect(Collectors.toSet());
        Stream<Path> ofStreams = streams.stream()
                .filter(wanted)
                .map(stream -> mixed.contains(stream.account()) ? stream.path() : parentOf(stream));
        Stream<Path> ofLogs = withRaftLogs ? metaGroups.values().stream().map(ForeignStore::parentOf) : Stream.empty();
        return Stream.concat(ofStreams, ofLogs)
                .map(directory -> "'" + directory + "'")
                .distinct()
                .collect(Collectors.joining(", "));
    }

    private static Path parentOf(ForeignFolder folder) {
        return Objects.requireNonNull(folder.path().getParent());
    }
}
