package dev.natsbroker.broker.jetstream.journal;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.disk.SmallFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Keeps releases up to 0.2.0 from starting on an encrypted store, whose files they would take for damaged and replace. It is the plain header
 * of a journal file in a version that they refuse. They read it first, and so never advise moving an encrypted journal file away.
 */
public final class DowngradeGuard {
    private static final FileId ID = new FileId(0, -1);
    private static final String NAME = ID.name(BlockFormat.IN_USE);
    private static final String LANE = "lane-0";
    private static final String TEMPORARY = ".new";
    private static final int VERSION = 2;

    private DowngradeGuard() {}

    /** Whether {@code file} is the guard, and no part of a journal. */
    public static boolean isAt(Path file) {
        return file.endsWith(NAME);
    }

    public static boolean exists(Disk disk, Path journals) {
        return disk.exists(journals.resolve(LANE).resolve(NAME));
    }

    /** Creates or repairs it, durably, on the disk without encryption. */
    public static void write(Disk disk, Path journals) throws IOException {
        Path directory = journals.resolve(LANE);
        Path path = directory.resolve(NAME);
        ByteBuffer header = ID.header().putInt(BlockFormat.FILE_VERSION, VERSION);
        header.putInt(BlockFormat.FILE_CRC, FileId.checksum(header.array()));
        Folders.make(disk, directory);
        if (!disk.exists(path) || !Arrays.equals(disk.read(path), header.array())) {
            SmallFiles.replace(disk, path, TEMPORARY, header);
        }
        disk.syncDirectory(directory);
    }
}
