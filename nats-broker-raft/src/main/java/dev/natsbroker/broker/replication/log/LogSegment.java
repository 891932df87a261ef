package dev.natsbroker.broker.replication.log;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.replication.EntryData;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A file of records: checksum, length, term, index, tag, data. The top bit of the length marks a stub. The checksums are salted, so that stale content of a recycled file is never
 * taken for a record. One thread appends; any thread reads.
 */
final class LogSegment {
    static final int HEAD_BYTES = 3 * Integer.BYTES + 2 * Long.BYTES;
    private static final int STUB = Integer.MIN_VALUE;
    private static final Pattern NAME = Pattern.compile("([0-7][0-9a-f]{15})-([0-9a-f]{8})\\.log");

    private final Path path;
    private final long first;
    private final int salt;
    private volatile int[] starts = new int[64];

    /** Where the entries would start if none were a stub. */
    private volatile int[] wholeStarts = new int[64];

    private volatile int count;

    private LogSegment(Path path, long first, int salt) {
        this.path = path;
        this.first = first;
        this.salt = salt;
    }

    static LogSegment beginningAt(long first, Path directory) {
        int salt = ThreadLocalRandom.current().nextInt();
        HexFormat hex = HexFormat.of();
        return new LogSegment(
                directory.resolve(hex.toHexDigits(first) + "-" + hex.toHexDigits(salt) + ".log"), first, salt);
    }

    /** Lists the segments in {@code directory} in order, without reading them. */
    static List<LogSegment> list(Disk disk, Path directory) throws IOException {
        List<LogSegment> found = new ArrayList<>();
        for (Path path : disk.list(directory)) {
            Matcher name = NAME.matcher(String.valueOf(path.getFileName()));
            if (name.matches()) {
                found.add(new LogSegment(
                        path, HexFormat.fromHexDigitsToLong(name.group(1)), HexFormat.fromHexDigits(name.group(2))));
            }
        }
        return found;
    }

    Path path() {
        return path;
    }

    long first() {
        return first;
    }

    /** The index after its last entry. */
    long next() {
        return first + count;
    }

    /** The length of the file's records. */
    int bytes() {
        return startOf(next());
    }

    private int startOf(long index) {
        return starts[(int) (index - first)];
    }

    /** The size of the entries before {@code index}, with what their stubs stand for. */
    int wholeBytesBefore(long index) {
        return wholeStarts[(int) (index - first)];
    }

    int wholeBytes() {
        return wholeBytesBefore(next());
    }

    /** @param wholeLength that of the data which it is or stands for */
    void add(StoredEntry stored, int wholeLength) {
        int added = count + 1;
        starts = withEnd(starts, added, stored.entry().length());
        wholeStarts = withEnd(wholeStarts, added, wholeLength);
        count = added;
    }

    private static int[] withEnd(int[] offsets, int number, int length) {
        int[] grown = number < offsets.length ? offsets : Arrays.copyOf(offsets, 2 * number);
        grown[number] = grown[number - 1] + HEAD_BYTES + length;
        return grown;
    }

    void endBefore(long index) {
        count = (int) (Math.min(index, next()) - first);
    }

    /** The record header that precedes the data of an entry. */
    ByteBuffer headOf(StoredEntry stored) {
        Entry entry = stored.entry();
        ByteBuffer head =
                ByteBuffer.allocate(HEAD_BYTES).putInt(0).putInt(entry.length() | (stored.isStub() ? STUB : 0));
        head.putLong(entry.term()).putLong(entry.index()).putInt(entry.tag());
        CRC32C crc = new CRC32C();
        crc.update(head.position(Integer.BYTES));
        crc.update(entry.data().duplicate());
        return head.putInt(0, (int) crc.getValue() ^ salt).flip();
    }

    /** Parses entry {@code index} at the position of {@code bytes} and advances past it; returns null if anything else is there. */
    @Nullable
    StoredEntry parse(ByteBuffer bytes, long index) {
        if (bytes.remaining() < HEAD_BYTES) {
            return null;
        }
        ByteBuffer head = bytes.slice(bytes.position(), HEAD_BYTES).position(Integer.BYTES);
        int markedLength = head.getInt();
        int length = markedLength & ~STUB;
        if (length > bytes.remaining() - HEAD_BYTES) {
            return null;
        }
        Entry entry = new Entry(
                head.getLong(), head.getLong(), head.getInt(), bytes.slice(bytes.position() + HEAD_BYTES, length));
        StoredEntry stored = new StoredEntry(entry, markedLength != length);
        if (entry.index() != index || headOf(stored).getInt() != head.getInt(0)) {
            return null;
        }
        bytes.position(bytes.position() + HEAD_BYTES + length);
        return stored;
    }

    /** Reads entry {@code from} and its successors in this file up to {@code to}, until their size reaches {@code bytesMax}. */
    List<Entry> read(Disk disk, EntryData entryData, long from, long to, int bytesMax) throws IOException {
        long limit = Math.min(to + 1, next());
        long end = from + 1;
        while (end < limit && wholeBytesBefore(end) - wholeBytesBefore(from) < bytesMax) {
            end++;
        }
        ByteBuffer bytes = ByteBuffer.allocate(startOf(end) - startOf(from));
        try (DiskFile file = disk.openExisting(path)) {
            file.read(bytes, startOf(from));
        }
        bytes.flip();
        List<Entry> entries = new ArrayList<>();
        for (long index = from; index < end; index++) {
            StoredEntry stored = parse(bytes, index);
            Entry entry = stored == null ? null : stored.restore(entryData);
            if (entry == null) {
                throw new DamagedLogException("entry " + index + " in " + path
                        + (stored == null
                                ? " has a wrong checksum"
                                : " refers to a blob file of that directory which is damaged or missing"));
            }
            entries.add(entry);
        }
        return entries;
    }
}
