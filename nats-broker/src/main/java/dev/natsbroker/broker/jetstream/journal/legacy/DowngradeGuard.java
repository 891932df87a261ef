package dev.natsbroker.broker.jetstream.journal.legacy;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.disk.SmallFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Keeps releases up to 0.2.0 from starting on an encrypted store, whose files they would take for damaged and replace. It is the plain header
 * of a journal file in a version that they refuse. They read it first, and so never advise moving an encrypted journal file away.
 */
public final class DowngradeGuard {
    private static final String NAME = "0000000000000000-ffffffffffffffff.journal";
    private static final String LANE = "lane-0";
    private static final String TEMPORARY = ".new";
    private static final long MAGIC = 0x4E4154534A524E4CL;
    private static final int VERSION = 2;
    private static final int HEADER_BYTES = 512;
    private static final int CHECKSUM_AT = 12;

    private DowngradeGuard() {}

    /** Whether {@code file} is the guard, and no part of a journal. */
    public static boolean isAt(Path file) {
        return file.endsWith(NAME);
    }

    public static boolean exists(Disk disk, Path journals) throws IOException {
        return disk.list(journals.resolve(LANE)).stream().anyMatch(DowngradeGuard::isAt);
    }

    /** Creates or repairs it, durably, on the disk without encryption. */
    public static void write(Disk disk, Path journals) throws IOException {
        Path directory = journals.resolve(LANE);
        Path path = directory.resolve(NAME);
        ByteBuffer header = header();
        Folders.make(disk, directory);
        if (!disk.exists(path) || !Arrays.equals(disk.read(path), header.array())) {
            SmallFiles.replace(disk, path, TEMPORARY, header);
        }
        disk.syncDirectory(directory);
    }

    /** The layout of those releases: magic, version, checksum, and the generation and the salt of the name. */
    private static ByteBuffer header() {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
        header.putLong(MAGIC).putInt(VERSION).putInt(0).putLong(0).putLong(-1);
        CRC32C checksum = new CRC32C();
        checksum.update(header.array(), 0, header.position());
        return header.putInt(CHECKSUM_AT, (int) checksum.getValue()).clear();
    }
}
