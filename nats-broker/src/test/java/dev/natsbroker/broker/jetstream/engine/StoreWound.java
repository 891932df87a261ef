package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.journal.legacy.DowngradeGuard;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** What has happened to one file of a store: from {@code from} to before {@code to}, it does not hold what was written. */
record StoreWound(Path path, How how, long from, long to) {
    /** The files of a store, by what their paths end with. */
    enum Kind {
        SEGMENT("msgs/[^/]+\\.seg"),
        INDEX("msgs/[^/]+\\.idx"),
        MESSAGE_IDS("msgs/[^/]+\\.ids"),
        STREAM_META("stream\\.meta"),
        STREAM_COPY("stream\\.copy"),
        STREAM_CHECKPOINT("streams/[^/]+/checkpoint"),
        STREAM_CLOCK("streams/[^/]+/clock"),
        STREAM_LOST("streams/[^/]+/lost"),
        DELETIONS_COPY("deletions\\.copy"),
        CONSUMER("consumers/[^/]+\\.state"),
        CONSUMER_COPY("consumers/[^/]+\\.copy"),
        JOURNAL("lane-0/[^/]+\\.journal"),
        JOURNAL_BEGUN("lane-0/[^/]+\\.begun"),
        JOURNAL_CHECKPOINT("lane-0/checkpoint"),
        JOURNAL_SPARE("lane-0/[^/]+\\.spare"),
        JOURNAL_BOOT("journal/boot"),
        RESERVE("jetstream/reserve");

        private final String end;

        Kind(String end) {
            this.end = end;
        }

        boolean holdsRecords() {
            return this == SEGMENT || this == JOURNAL;
        }

        boolean fits(Path path) {
            return path.toString().replace('\\', '/').matches(".*/" + end);
        }
    }

    /** Where it begins. Small numbers hit the fields of headers, those of the first record or block among them. */
    enum Place {
        HEADER,
        FIRST_RECORD,
        MIDDLE,
        LAST_RECORD,
        LAST_BYTES
    }

    /** What happens there. */
    enum How {
        BIT,
        GARBAGE,
        ZEROED_PAGE,
        CUT,
        EMPTIED,
        MISSING;

        boolean isAnywhere() {
            return this == EMPTIED || this == MISSING;
        }
    }

    private static final int PAGE = 4096;
    private static final int SECTOR = 512;

    /** Damages one of the files of a kind; null if there is none with any content. */
    static @Nullable StoreWound make(SimulatedDisk disk, Kind kind, Place place, How how, Random random)
            throws IOException {
        List<Path> files = disk.files(path -> kind.fits(path) && !DowngradeGuard.isAt(path) && !disk.isDirectory(path));
        if (files.isEmpty()) {
            return null;
        }
        Path path = files.get(random.nextInt(files.size()));
        byte[] bytes = read(disk, path);
        if (how == How.MISSING) {
            disk.delete(path);
            return new StoreWound(path, how, 0, bytes.length);
        }
        if (bytes.length == 0) {
            return null;
        }
        int at = Math.min(bytes.length - 1, placeIn(place, bytes, random));
        return switch (how) {
            case BIT -> {
                disk.flipBit(path, at, random.nextInt(8));
                yield new StoreWound(path, how, at, at + 1);
            }
            case GARBAGE -> overwrite(disk, path, how, at, SECTOR, random);
            case ZEROED_PAGE -> overwrite(disk, path, how, at, PAGE, null);
            default -> {
                int end = how == How.EMPTIED ? 0 : at;
                try (DiskFile file = disk.openExisting(path)) {
                    file.truncate(end);
                }
                yield new StoreWound(path, how, end, bytes.length);
            }
        };
    }

    private static StoreWound overwrite(
            SimulatedDisk disk, Path path, How how, int at, int unit, @Nullable Random content) throws IOException {
        try (DiskFile file = disk.openExisting(path)) {
            int from = at / unit * unit;
            byte[] bytes = new byte[(int) Math.min(file.size() - from, unit)];
            if (content != null) {
                content.nextBytes(bytes);
            }
            file.write(ByteBuffer.wrap(bytes), from);
            return new StoreWound(path, how, from, from + bytes.length);
        }
    }

    static byte[] read(Disk disk, Path path) throws IOException {
        try (DiskFile file = disk.openExisting(path)) {
            byte[] bytes = new byte[(int) file.size()];
            file.read(ByteBuffer.wrap(bytes), 0);
            return bytes;
        }
    }

    private static int placeIn(Place place, byte[] bytes, Random random) {
        int used = bytes.length;
        while (used > 1 && bytes[used - 1] == 0) {
            used--;
        }
        return switch (place) {
            case HEADER -> random.nextInt(44);
            case FIRST_RECORD -> 44 + random.nextInt(40);
            case MIDDLE -> random.nextInt(used);
            case LAST_RECORD -> Math.max(0, used - 1 - random.nextInt(100));
            case LAST_BYTES -> Math.max(0, used - 1 - random.nextInt(8));
        };
    }

    /** What it costs of an encrypted file's content: all of each sector that it hits, unless it is one bit. */
    StoreWound ofEncrypted() {
        int content = 480;
        return how == How.BIT
                ? new StoreWound(path, how, 0, 0)
                : new StoreWound(path, how, from / SECTOR * content, (to + SECTOR - 1) / SECTOR * content);
    }

    /** Whether nothing from {@code begin} to before {@code end} of a file is hit. */
    boolean spares(Path file, long begin, long end) {
        return !file.equals(path) || end <= from || begin >= to;
    }

    boolean isOf(Kind kind) {
        return kind.fits(path);
    }

    @Override
    public String toString() {
        return how + " from " + from + " to " + to + " of " + path;
    }
}
