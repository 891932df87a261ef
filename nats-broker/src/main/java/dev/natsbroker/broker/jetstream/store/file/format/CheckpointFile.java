package dev.natsbroker.broker.jetstream.store.file.format;

import dev.natsbroker.broker.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The manifest of a stream at its last checkpoint. Files and parts of files that it does not reference are ignored: the journal holds
 * all later changes.
 *
 * <pre>
 *   body of a {@link FileFrame}:
 *   number u64 | journal position u64 | last sequence u64 | last time i64 | next consumer id u32 | segments n u32
 *   | n × (first u64 | last u64 | last time i64 | generation u32 | length u32 | flags u8: 1 sealed, 2 has an index file, 4 compressed)
 *   | {@link MissingData}
 * </pre>
 *
 * @param number counts the stream's checkpoints
 * @param position everything before this journal position is contained
 * @param last the last sequence
 * @param lastTime its timestamp
 * @param nextConsumer the id that the next consumer gets
 * @param segments the segments, oldest first
 * @param missing what a replica lacks; empty if it is complete
 */
public record CheckpointFile(
        long number,
        long position,
        long last,
        long lastTime,
        int nextConsumer,
        List<SegmentEntry> segments,
        byte[] missing) {
    private static final int FIXED = 40;
    private static final int SEGMENT = 33;

    /** A segment at the checkpoint: its valid length and its generation. */
    public record SegmentEntry(
            long first,
            long last,
            long lastTime,
            int generation,
            int length,
            boolean sealed,
            boolean indexed,
            boolean compressed) {}

    public byte[] encode(long asset) {
        return encode(asset, false, false);
    }

    /**
     * @param hasPacks whether the stream has a {@link ConsumerPack}
     * @param hasBlobs whether it has a blob file
     */
    public byte[] encode(long asset, boolean hasPacks, boolean hasBlobs) {
        int version = version(hasPacks, hasBlobs);
        byte[] bytes = FileFrame.allocate(
                FileFrame.CHECKPOINT, version, asset, FIXED + SEGMENT * segments.size() + missing.length);
        ByteBuffer body = new FileFrame(FileFrame.CHECKPOINT, asset, bytes).body();
        body.putLong(number).putLong(position).putLong(last).putLong(lastTime);
        body.putInt(nextConsumer).putInt(segments.size());
        for (SegmentEntry segment : segments) {
            body.putLong(segment.first()).putLong(segment.last()).putLong(segment.lastTime());
            body.putInt(segment.generation()).putInt(segment.length());
            body.put(
                    (byte) ((segment.sealed() ? 1 : 0) | (segment.indexed() ? 2 : 0) | (segment.compressed() ? 4 : 0)));
        }
        body.put(missing);
        return FileFrame.seal(bytes);
    }

    /** The lowest version that is possible, so that a release refuses only the streams that it cannot read. */
    private int version(boolean hasPacks, boolean hasBlobs) {
        if (segments.stream().anyMatch(SegmentEntry::compressed)) {
            return FileFrame.VERSION_WITH_COMPRESSION;
        }
        int withoutBlobs = hasPacks ? FileFrame.VERSION_WITH_PACKS : FileFrame.VERSION;
        return hasBlobs ? FileFrame.VERSION_WITH_BLOBS : withoutBlobs;
    }

    public static CheckpointFile read(Disk disk, Path path, long asset) throws IOException {
        FileFrame frame = FileFrame.read(disk, path, FileFrame.CHECKPOINT);
        ByteBuffer body = frame.body();
        if (frame.asset() != asset || body.remaining() < FIXED) {
            throw new DamagedFileException(path + " belongs to another stream");
        }
        long number = body.getLong();
        long position = body.getLong();
        long last = body.getLong();
        long lastTime = body.getLong();
        int nextConsumer = body.getInt();
        int count = body.getInt();
        if (count < 0 || (long) count * SEGMENT > body.remaining()) {
            throw new DamagedFileException(path + " contradicts itself");
        }
        List<SegmentEntry> segments = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            segments.add(segment(body));
        }
        byte[] missing = new byte[body.remaining()];
        body.get(missing);
        if (!MissingData.isWellFormed(missing)) {
            throw new DamagedFileException(path + " contradicts itself");
        }
        return new CheckpointFile(number, position, last, lastTime, nextConsumer, segments, missing);
    }

    private static SegmentEntry segment(ByteBuffer body) {
        long first = body.getLong();
        long last = body.getLong();
        long lastTime = body.getLong();
        int generation = body.getInt();
        int length = body.getInt();
        int flags = body.get();
        return new SegmentEntry(
                first, last, lastTime, generation, length, (flags & 1) != 0, (flags & 2) != 0, (flags & 4) != 0);
    }
}
