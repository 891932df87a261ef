package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.store.file.format.DamagedFileException;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.jetstream.store.file.format.SequenceRanges;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The index file of a sealed segment. It is derived from the segment, so it can be discarded.
 *
 * <pre>
 *   body of a {@link FileFrame}:
 *   first u64 | generation u32 | segment length u32 | last sequence u64 | last time i64
 *   | delete ranges r u32 | subjects s u32 | subject bytes b u32 | entries n u32
 *   | r × (from u64, to u64) | n × offset i32 (-1: no message) | n × subject number i32 | n × size u32
 *   | s × length u16 | b bytes of subjects
 * </pre>
 *
 * <p>A <em>sparse</em> file has rows only for the m entries with a message: n is -1 - m, and m × entry u32 precede the offsets. Releases up to
 * 0.5.0 take it for damaged, and rebuild it.
 */
final class IndexFile {
    private IndexFile() {}

    static SegmentContents read(Disk disk, Path path, long asset) throws IOException {
        FileFrame frame = FileFrame.read(disk, path, FileFrame.INDEX);
        ByteBuffer body = frame.body();
        // A lower asset id is that of the store from which the segment was exported.
        if (frame.asset() > asset || body.remaining() < IndexLayout.FIXED) {
            throw new DamagedFileException(path + " belongs to another stream");
        }
        long first = body.getLong();
        int generation = body.getInt();
        int length = body.getInt();
        long last = body.getLong();
        long lastTime = body.getLong();
        int ranges = body.getInt();
        int[] starts = new int[Math.max(0, body.getInt()) + 1];
        int subjectBytes = body.getInt();
        body.getInt();
        IndexLayout layout = IndexLayout.of(frame.bytes());
        long expected = 16L * ranges + layout.rowBytes() + 2L * (starts.length - 1) + subjectBytes;
        if (ranges < 0 || subjectBytes < 0 || body.remaining() != expected) {
            throw new DamagedFileException(path + " contradicts itself");
        }
        SequenceRanges deletes = new SequenceRanges();
        for (int i = 0; i < ranges; i++) {
            deletes.add(body.getLong(), body.getLong());
        }
        int[] present = layout.isSparse() ? ints(body, layout.rows()) : null;
        int entries =
                present == null ? layout.rows() : Arrays.stream(present).max().orElse(-1) + 1;
        int[] offsets = column(body, present, entries, SegmentIndex.NONE);
        int[] locals = column(body, present, entries, SegmentIndex.NONE);
        int[] sizes = column(body, present, entries, 0);
        for (int i = 1; i < starts.length; i++) {
            starts[i] = starts[i - 1] + (body.getShort() & 0xFFFF);
        }
        byte[] subjects = new byte[subjectBytes];
        body.get(subjects);
        return new SegmentContents(
                first, generation, length, last, lastTime, deletes, entries, offsets, locals, sizes, subjects, starts);
    }

    /** @param present the entries that have a row; null if all have */
    private static int[] column(ByteBuffer body, int @Nullable [] present, int entries, int absent) {
        if (present == null) {
            return ints(body, entries);
        }
        int[] values = new int[entries];
        Arrays.fill(values, absent);
        for (int entry : present) {
            values[entry] = body.getInt();
        }
        return values;
    }

    private static int[] ints(ByteBuffer body, int count) {
        int[] values = new int[count];
        body.asIntBuffer().get(values);
        body.position(body.position() + 4 * count);
        return values;
    }

    static byte[] encode(long asset, SegmentContents contents) {
        int entries = contents.entries();
        int subjects = contents.subjectCount();
        SequenceRanges deletes = contents.deletes();
        int[] present = sparseEntriesOf(contents);
        long rowBytes = present == null
                ? (long) IndexLayout.ROW_BYTES * entries
                : (long) IndexLayout.SPARSE_ROW_BYTES * present.length;
        long size = IndexLayout.FIXED + 16L * deletes.size() + rowBytes + 2L * subjects + contents.subjects().length;
        byte[] bytes = FileFrame.allocate(FileFrame.INDEX, asset, Math.toIntExact(size));
        ByteBuffer body = new FileFrame(FileFrame.INDEX, asset, bytes).body();
        body.putLong(contents.first()).putInt(contents.generation()).putInt(contents.length());
        body.putLong(contents.last()).putLong(contents.lastTime());
        body.putInt(deletes.size())
                .putInt(subjects)
                .putInt(contents.subjects().length)
                .putInt(present == null ? entries : ~present.length);
        deletes.forEach((from, to) -> body.putLong(from).putLong(to));
        if (present != null) {
            putAll(body, present, present.length);
        }
        putColumn(body, contents.offsets(), present, entries);
        putColumn(body, contents.locals(), present, entries);
        putColumn(body, contents.sizes(), present, entries);
        for (int i = 0; i < subjects; i++) {
            body.putShort((short) (contents.starts()[i + 1] - contents.starts()[i]));
        }
        body.put(contents.subjects());
        return FileFrame.seal(bytes);
    }

    /** The entries with a message; null if the file is not to be sparse. */
    private static int @Nullable [] sparseEntriesOf(SegmentContents contents) {
        int[] offsets = contents.offsets();
        int messages = 0;
        for (int i = 0; i < contents.entries(); i++) {
            messages += offsets[i] >= 0 ? 1 : 0;
        }
        return IndexLayout.prefersSparse(contents.entries(), messages, contents.length())
                ? IntStream.range(0, contents.entries())
                        .filter(i -> offsets[i] >= 0)
                        .toArray()
                : null;
    }

    private static void putColumn(ByteBuffer body, int[] values, int @Nullable [] present, int entries) {
        if (present == null) {
            putAll(body, values, entries);
        } else {
            Arrays.stream(present).forEach(entry -> body.putInt(values[entry]));
        }
    }

    private static void putAll(ByteBuffer body, int[] values, int count) {
        body.asIntBuffer().put(values, 0, count);
        body.position(body.position() + 4 * count);
    }
}
