package dev.natsbroker.broker.jetstream.journal.legacy;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.disk.SmallFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * A file among the journals that marks a store as encrypted, so that a store whose keys are lost is not taken for a damaged plain one. Only its
 * name counts: stores of earlier releases have a journal's header in it.
 */
public final class DowngradeGuard {
    private static final String NAME = "0000000000000000-ffffffffffffffff.journal";
    private static final String LANE = "lane-0";
    private static final String TEMPORARY = ".new";

    private DowngradeGuard() {}

    /** Whether {@code file} is the guard, and no part of a journal. */
    public static boolean isAt(Path file) {
        return file.endsWith(NAME);
    }

    public static boolean exists(Disk disk, Path journals) throws IOException {
        return disk.list(journals.resolve(LANE)).stream().anyMatch(DowngradeGuard::isAt);
    }

    /** Creates it, durably, on the disk without encryption. */
    public static void write(Disk disk, Path journals) throws IOException {
        Path directory = journals.resolve(LANE);
        Path path = directory.resolve(NAME);
        Folders.make(disk, directory);
        if (!disk.exists(path)) {
            SmallFiles.replace(disk, path, TEMPORARY, ByteBuffer.allocate(0));
        }
        disk.syncDirectory(directory);
    }
}
