package dev.natsbroker.broker.jetstream.takeover;

import dev.natsbroker.broker.disk.Disk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The streams and members that the operator has decided to go on without: the lines of {@code <store_dir>/takeover.skip}.
 *
 * @param names each {@code ACCOUNT > STREAM}, a server's name or its peer id
 */
record SkipList(Path file, Set<String> names) {

    /** The file is beside the data directory, where nats-server does not take it for an account. Blocks on disk I/O. */
    static SkipList read(Disk disk, Path dataDirectory) throws IOException {
        Path file = dataDirectory.resolveSibling("takeover.skip");
        String text = disk.exists(file) ? new String(disk.read(file), StandardCharsets.UTF_8) : "";
        return new SkipList(file, text.lines().map(SkipList::unquoted).collect(Collectors.toUnmodifiableSet()));
    }

    private static String unquoted(String line) {
        return line.strip().replaceFirst("^'(.*)'$", "$1");
    }

    boolean hasStream(String label) {
        return names.contains(unquoted(label));
    }

    /** Says that a stream is left out and why, and how the operator accepts that. */
    String leftOut(String label, String reason) {
        return "stream " + label + " of nats-server " + reason + ". To go on without it, add the line " + label + " to "
                + file + ", and restart";
    }
}
