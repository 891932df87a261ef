package dev.natsbroker.broker.jetstream.api.archive;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.text.GoQuote;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Writes the files of a stream from the tar archive of a nats-server before 2.15 into a directory. The archive comes from a client, so only the
 * names of a stream's files are accepted. Used by one thread at a time, which blocks on disk I/O.
 *
 * <pre>
 * entry  header: name (100) … size, octal, at 124 … type at 156 … "ustar" at 257 … prefix (155) at 345 | content, padded to 512 bytes
 * </pre>
 */
public final class TarUnpacker {
    static final int BLOCK = 512;

    private static final Pattern STREAM_FILE = Pattern.compile(
            "meta\\.(inf|sum)|msgs/[a-z0-9]{1,10}\\.[a-z]{2,3}|obs/[^./\\\\\\x00]{1,255}/(meta\\.(inf|sum)|o\\.dat)");
    private static final Pattern PAX_PATH = Pattern.compile("^\\d+ path=(.*)$", Pattern.MULTILINE | Pattern.UNIX_LINES);
    private static final int PAX_BYTES_MAX = 8 << 10;

    /** What an entry costs at least, so that many empty files count against the limits. */
    private static final int ENTRY_COST = 1 << 10;

    private final Disk disk;
    private final Path directory;
    private final ByteBuffer header = ByteBuffer.allocate(BLOCK);
    private final ByteArrayOutputStream pax = new ByteArrayOutputStream();

    /** The file of the current entry; null for a PAX header, which describes the next entry. */
    private @Nullable Path file;

    private long size;
    private long position;
    private long cost;
    private long metadataBytes;
    private boolean isComplete;

    public TarUnpacker(Disk disk, Path directory) {
        this.disk = disk;
        this.directory = directory;
    }

    /** Whether a block is the header of an entry. */
    static boolean isHeader(byte[] bytes, int offset) {
        return new String(bytes, offset + 257, 5, StandardCharsets.US_ASCII).equals("ustar");
    }

    /** @throws ArchiveException if the bytes are not the next part of a valid archive */
    public void add(byte[] bytes) throws IOException {
        int at = 0;
        while (at < bytes.length && !isComplete) {
            long left = (size + BLOCK - 1 & -BLOCK) - position;
            int length = (int) Math.min(bytes.length - at, left > 0 ? left : header.remaining());
            if (left > 0) {
                write(bytes, at, (int) Math.max(0, Math.min(length, size - position)));
                position += length;
            } else if (!header.put(bytes, at, length).hasRemaining()) {
                beginEntry();
            }
            at += length;
        }
    }

    private void write(byte[] bytes, int offset, int length) throws IOException {
        if (file == null) {
            pax.write(bytes, offset, length);
        } else if (length > 0) {
            try (DiskFile opened = disk.open(file)) {
                opened.write(ByteBuffer.wrap(bytes, offset, length), position);
            }
        }
    }

    private void beginEntry() throws IOException {
        header.clear();
        isComplete = header.equals(ByteBuffer.allocate(BLOCK));
        if (isComplete) {
            return;
        }
        String octal = text(124, 12).trim();
        require(isHeader(header.array(), 0) && octal.matches("[0-7]+"), "corrupt archive");
        size = Long.parseLong(octal, 8);
        position = 0;
        cost += Math.max(ENTRY_COST, size);
        file = text(156, 1).equals("x") ? null : create(name());
        require(file != null || size <= PAX_BYTES_MAX, "corrupt archive");
        if (file != null && !file.startsWith(directory.resolve("msgs"))) {
            metadataBytes += Math.max(ENTRY_COST, size);
        }
        pax.reset();
    }

    private String name() {
        Matcher extended = PAX_PATH.matcher(pax.toString(StandardCharsets.UTF_8));
        String prefix = text(345, 155);
        String name = extended.find() ? extended.group(1) : (prefix.isEmpty() ? "" : prefix + '/') + text(0, 100);
        return name.replace('\\', '/'); // the separator of a server on Windows
    }

    private Path create(String name) throws IOException {
        require(
                !name.equals("errors.txt"),
                "the backup failed while it was taken, as its errors.txt says: take a new one");
        require(
                text(156, 1).matches("0?") && STREAM_FILE.matcher(name).matches(),
                "the archive has the entry " + GoQuote.quote(name) + ", which is no file of a stream");
        Path path = resolve(name);
        require(!disk.exists(path), "the archive has the entry " + GoQuote.quote(name) + " twice");
        disk.createDirectories(Objects.requireNonNull(path.getParent()));
        disk.open(path).close();
        return path;
    }

    private Path resolve(String name) {
        try {
            return directory.resolve(name);
        } catch (InvalidPathException e) {
            throw new ArchiveException("the archive has the entry " + GoQuote.quote(name)
                    + ", which cannot be a file name here: restore it on a server on Linux with a UTF-8 locale");
        }
    }

    private String text(int offset, int length) {
        return new String(header.array(), offset, length, StandardCharsets.UTF_8).split("\0", 2)[0];
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new ArchiveException(otherwise);
        }
    }

    /** The bytes that the entries so far take on disk, including all that the current one announces. */
    public long cost() {
        return cost;
    }

    /** The part of the {@link #cost} that is not messages, and is read into memory as a whole. */
    public long metadataBytes() {
        return metadataBytes;
    }

    /** Whether the end of the archive was read. */
    public boolean isComplete() {
        return isComplete;
    }
}
