package dev.natsbroker.broker.jetstream.store.file.ids;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.store.DedupeTable;
import dev.natsbroker.broker.jetstream.store.MessageIdTable;
import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import dev.natsbroker.broker.jetstream.store.file.format.DamagedFileException;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * The content of one file of message ids. Immutable.
 *
 * <pre>
 *   body of a {@link FileFrame}:
 *   number of the first entry u64 | entries n u32 | n × (sequence u64 | date i64 | length u32 | id)
 * </pre>
 */
public final class IdPart {

    /** Reads or encodes the bytes of a file. Called in the background. */
    @FunctionalInterface
    public interface Source {
        byte[] bytes() throws IOException;
    }

    private static final int FIXED = 12;
    private static final int DATE_AT = 8;
    private static final int LENGTH_AT = 16;
    private static final int ENTRY = 20;

    private final FileFrame frame;
    private final long from;
    private final int[] starts;

    private IdPart(FileFrame frame) {
        this.frame = frame;
        this.from = Bytes.getLong(frame.bytes(), FileFrame.BODY);
        this.starts = new int[Bytes.getInt(frame.bytes(), FileFrame.BODY + Long.BYTES)];
        int at = FileFrame.BODY + FIXED;
        for (int i = 0; i < starts.length; i++) {
            starts[i] = at;
            at += ENTRY + Bytes.getInt(frame.bytes(), at + LENGTH_AT);
        }
    }

    static IdPart read(Disk disk, Path path, long asset) throws IOException {
        FileFrame frame = FileFrame.read(disk, path, FileFrame.IDS);
        if (frame.asset() != asset) {
            throw new DamagedFileException(path + " belongs to another stream");
        }
        return new IdPart(frame);
    }

    public static byte[] encode(long asset, DedupeTable.Entries entries) {
        int length = Math.toIntExact(FIXED + (long) ENTRY * entries.count() + entries.idBytes());
        byte[] bytes = FileFrame.allocate(FileFrame.IDS, asset, length);
        ByteBuffer body = new FileFrame(FileFrame.IDS, asset, bytes).body();
        body.putLong(entries.from()).putInt(entries.count());
        entries.forEach((sequence, date, ids, offset, idLength) ->
                body.putLong(sequence).putLong(date).putInt(idLength).put(ids, offset, idLength));
        return FileFrame.seal(bytes);
    }

    /** The same file for another store. */
    byte[] encodeFor(long asset) {
        return FileFrame.of(FileFrame.IDS, asset, Arrays.copyOfRange(frame.bytes(), FileFrame.BODY, frame.end()));
    }

    /** The number of the first entry. */
    long from() {
        return from;
    }

    /** The number after that of the last entry. */
    long to() {
        return from + starts.length;
    }

    long sequence(long number) {
        return Bytes.getLong(frame.bytes(), startOf(number));
    }

    long dateNanos(long number) {
        return Bytes.getLong(frame.bytes(), startOf(number) + DATE_AT);
    }

    void visit(long number, MessageIdTable.Visitor visitor) {
        int at = startOf(number);
        visitor.entry(
                sequence(number),
                dateNanos(number),
                frame.bytes(),
                at + ENTRY,
                Bytes.getInt(frame.bytes(), at + LENGTH_AT));
    }

    /** Visits the entries from a number on. */
    void forEach(long fromNumber, MessageIdTable.Visitor visitor) {
        for (long number = Math.max(from, fromNumber); number < to(); number++) {
            visit(number, visitor);
        }
    }

    private int startOf(long number) {
        return starts[(int) (number - from)];
    }
}
