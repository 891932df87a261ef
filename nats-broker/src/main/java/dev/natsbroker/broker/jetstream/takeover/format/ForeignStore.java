package dev.natsbroker.broker.jetstream.takeover.format;

import dev.natsbroker.broker.config.EncryptionOptions;
import dev.natsbroker.broker.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * nats-server's directories in a store directory.
 *
 * @param streams each {@code ACCOUNT/streams/STREAM}
 * @param metaGroup {@code SYSTEM-ACCOUNT/_js_/_meta_}; null unless the server was a member of a cluster
 */
public record ForeignStore(
        List<ForeignFolder> streams, @Nullable ForeignFolder metaGroup) {
    private static final String META_GROUP = "_meta_";

    /** Lists the directories, without reading a file. Blocks on disk I/O. */
    public static ForeignStore find(Disk disk, Path root, EncryptionOptions secrets) throws IOException {
        List<ForeignFolder> streams = new ArrayList<>();
        ForeignFolder metaGroup = null;
        for (Path account : directoriesIn(disk, root)) {
            for (Path path : directoriesIn(disk, account.resolve("streams"))) {
                var stream = new ForeignFolder(disk, path, nameOf(account), nameOf(path), secrets);
                if (disk.exists(path.resolve(ForeignFolder.META))
                        || !ForeignBlock.allOf(stream).isEmpty()) {
                    streams.add(stream);
                }
            }
            Path group = account.resolve("_js_").resolve(META_GROUP);
            if (disk.isDirectory(group)) {
                metaGroup = new ForeignFolder(disk, group, META_GROUP, META_GROUP, secrets);
            }
        }
        return new ForeignStore(streams, metaGroup);
    }

    /** A name that begins with a dot is that of a deleted stream. */
    static List<Path> directoriesIn(Disk disk, Path parent) throws IOException {
        List<Path> all = disk.isDirectory(parent) ? disk.list(parent) : List.of();
        return all.stream()
                .filter(path -> !nameOf(path).startsWith(".") && disk.isDirectory(path))
                .toList();
    }

    private static String nameOf(Path path) {
        return String.valueOf(path.getFileName());
    }

    public boolean isEmpty() {
        return streams.isEmpty() && metaGroup == null;
    }

    /** The directories that hold only nats-server's files. That of an account may also be one of this server. */
    public String directories() {
        return Stream.concat(streams.stream(), Stream.ofNullable(metaGroup))
                .map(folder -> "'" + folder.path().getParent() + "'")
                .distinct()
                .collect(Collectors.joining(", "));
    }
}
