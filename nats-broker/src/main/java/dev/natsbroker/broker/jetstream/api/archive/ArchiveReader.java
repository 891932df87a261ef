package dev.natsbroker.broker.jetstream.api.archive;

import dev.natsbroker.broker.s2.S2Exception;
import dev.natsbroker.broker.s2.S2Reader;
import java.util.Arrays;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Reads an archive that arrives in chunks. Not thread-safe. */
public final class ArchiveReader {
    private static final int VARINT_MAX = 10;
    private static final String UNEXPECTED = "unexpected archive format";
    private static final long PART_MAX = 64L << 20;

    private final LongConsumer admission;
    private final S2Reader packed = new S2Reader();
    private byte[] bytes = new byte[0];
    private int start;
    private int end;
    private boolean begun;
    private boolean ended;
    private boolean isTar;
    private int at;
    private boolean isAdmitted;
    private boolean hasExcess;

    /** A reader for an archive that is trusted. */
    public ArchiveReader() {
        this(bytes -> {});
    }

    /** @param admission gets the {@link ArchiveEntry#memoryBytes} of each entry before it is unpacked, and throws to reject it */
    public ArchiveReader(LongConsumer admission) {
        this.admission = admission;
    }

    /** Adds the next chunk. */
    public void add(byte[] piece, int offset, int length) {
        if (ended) {
            hasExcess |= length > 0;
        } else {
            packed.add(piece, offset, length);
        }
    }

    /** Whether {@link #next} has found the tar file of a nats-server before 2.15, which {@link #nextOfTar} reads. */
    public boolean isTar() {
        return isTar;
    }

    /** The next decompressed bytes of a tar file; none if more input is needed. */
    public byte[] nextOfTar() {
        byte[] buffered = Arrays.copyOfRange(bytes, start, end);
        start = end;
        return buffered.length > 0 ? buffered : unpack();
    }

    /** The error for an archive that ends here, before it is complete. */
    public String problemAtEnd() {
        if (begun) {
            return "s2: corrupt input";
        }
        return end - start < ArchiveWriter.MAGIC.length ? "EOF" : UNEXPECTED;
    }

    /** Whether the end of the archive was read. */
    public boolean isComplete() {
        return ended && !hasExcess && !packed.isTorn();
    }

    /**
     * The next entry, or null if more input is needed.
     *
     * @throws ArchiveException if the input is not an archive, or is corrupt
     */
    public @Nullable ArchiveEntry next() {
        while (!ended) {
            ArchiveEntry entry = begun || begin() ? entry() : null;
            if (entry != null) {
                ended = entry.isEnd();
                return ended ? null : entry;
            }
            byte[] more = isTar ? new byte[0] : unpack();
            if (more.length == 0) {
                return null;
            }
            append(more);
        }
        return null;
    }

    private byte[] unpack() {
        try {
            return packed.next();
        } catch (S2Exception e) {
            throw new ArchiveException(String.valueOf(e.getMessage()));
        }
    }

    private void append(byte[] more) {
        if (bytes.length - end < more.length) {
            int used = end - start;
            bytes = Arrays.copyOf(Arrays.copyOfRange(bytes, start, end), Math.max(used + more.length, 2 * used));
            start = 0;
            end = used;
        }
        System.arraycopy(more, 0, bytes, end, more.length);
        end += more.length;
    }

    private boolean begin() {
        int length = ArchiveWriter.MAGIC.length;
        if (end - start < length) {
            return false;
        }
        if (!Arrays.equals(bytes, start, start + length, ArchiveWriter.MAGIC, 0, length)) {
            isTar = end - start >= TarUnpacker.BLOCK;
            if (isTar && !TarUnpacker.isHeader(bytes, start)) {
                throw new ArchiveException(UNEXPECTED);
            }
            return false;
        }
        start += length;
        begun = true;
        return true;
    }

    private @Nullable ArchiveEntry entry() {
        at = start;
        long[] numbers = new long[5];
        for (int i = 0; i < numbers.length; i++) {
            if (!hasVarint()) {
                return null;
            }
            numbers[i] = varint();
        }
        long name = part(numbers[0]);
        long headers = part(numbers[3]);
        long payload = part(numbers[4]);
        if (!isAdmitted) {
            admission.accept(ArchiveEntry.memoryBytesOf(name + headers + payload));
            isAdmitted = true;
        }
        if (end - at < name + headers + payload) {
            return null;
        }
        ArchiveEntry entry = new ArchiveEntry(
                bytes((int) name), numbers[1] >>> 1 ^ -(numbers[1] & 1), numbers[2], bytes((int) headers), bytes((int)
                        payload));
        start = at;
        isAdmitted = false;
        return entry;
    }

    private static long part(long length) {
        if (length < 0 || length > PART_MAX) {
            throw new ArchiveException("corrupt archive");
        }
        return length;
    }

    private byte[] bytes(int length) {
        at += length;
        return Arrays.copyOfRange(bytes, at - length, at);
    }

    private boolean hasVarint() {
        for (int i = at; i < end; i++) {
            if (bytes[i] >= 0) {
                return true;
            }
            if (i - at >= VARINT_MAX) {
                throw new ArchiveException("corrupt archive");
            }
        }
        return false;
    }

    private long varint() {
        long value = 0;
        int shift = 0;
        byte b;
        do {
            b = bytes[at++];
            value |= (b & 0x7fL) << shift;
            shift += 7;
        } while (b < 0);
        return value;
    }
}
