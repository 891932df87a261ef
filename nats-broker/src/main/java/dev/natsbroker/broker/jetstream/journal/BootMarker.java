package dev.natsbroker.broker.jetstream.journal;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * Records the boot of the operating system, and the attachment of the disk, during which the journals are written. If both are unchanged at
 * recovery, only the process has died and the page cache has survived: no write is torn, and anything missing is damage.
 */
final class BootMarker {
    static final String NAME = "boot";
    private static final int LENGTH_MAX = 256;

    private BootMarker() {}

    /** Whether the operating system has not rebooted since {@link #write}. */
    static boolean isOfThisBoot(Disk disk, Path journals) throws IOException {
        Path path = journals.resolve(NAME);
        if (disk.bootId().isEmpty() || !disk.exists(path)) {
            return false;
        }
        ByteBuffer bytes = ByteBuffer.allocate(LENGTH_MAX);
        try (DiskFile file = disk.openExisting(path)) {
            int length = file.read(bytes, 0);
            return new String(bytes.array(), 0, length, StandardCharsets.UTF_8).equals(idOf(disk, journals));
        }
    }

    private static String idOf(Disk disk, Path journals) {
        return (disk.bootId() + ' ' + disk.attachmentId(journals)).strip();
    }

    /** Not synced: a power loss that loses the marker causes a reboot anyway. */
    static void write(Disk disk, Path journals) throws IOException {
        Path path = journals.resolve(NAME);
        disk.delete(path);
        if (!disk.bootId().isEmpty()) {
            disk.createDirectories(journals);
            try (DiskFile file = disk.open(path)) {
                file.write(ByteBuffer.wrap(idOf(disk, journals).getBytes(StandardCharsets.UTF_8)), 0);
            }
        }
    }
}
