package dev.natsbroker.broker.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The block devices of Linux, which numbers each attachment of a disk since version 5.15.
 *
 * @param directory has an entry {@code MAJOR:MINOR} for each device
 */
record BlockDevices(Path directory) {
    static final BlockDevices LINUX = new BlockDevices(Path.of("/sys/dev/block"));

    private static final String SEQUENCE = "diskseq";

    /** The number for the disk that holds {@code path}; empty if there is none. */
    String attachmentOf(Path path) {
        try {
            Path device = directory
                    .resolve(nameOf((long) Files.getAttribute(path, "unix:dev")))
                    .toRealPath();
            Path own = device.resolve(SEQUENCE);
            return Files.readString(Files.exists(own) ? own : device.resolveSibling(SEQUENCE)) // of a partition's disk
                    .strip();
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
            return "";
        }
    }

    /** Linux splits both numbers, for compatibility with its old 16 bits. */
    static String nameOf(long device) {
        long major = ((device >>> 8) & 0xfff) | ((device >>> 32) & 0xfffff000L);
        long minor = (device & 0xff) | ((device >>> 12) & 0xffffff00L);
        return major + ":" + minor;
    }
}
