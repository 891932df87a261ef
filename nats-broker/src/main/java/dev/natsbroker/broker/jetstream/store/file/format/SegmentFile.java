package dev.natsbroker.broker.jetstream.store.file.format;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.disk.SideBySide;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The content of a segment. It is in the segment's own file up to the first record that a blob file holds. From there on it consists of
 * {@linkplain Extent extents}: of blob files, and of the segment's <em>inline file</em> for the bytes between those. What a missing or short file
 * lacks reads as zeros, so that the checksums confine the loss to those records. Used by one thread, except for the work of {@link #sync}.
 *
 * <p>The own file may instead be a {@link CompressedSegment}, which has no extents and is only read. All offsets are those of the content.
 */
public final class SegmentFile implements DiskFile {
    private static final int SECTOR_BYTES = 512;

    private final Disk disk;
    private final Path path;
    private final DiskFile own;
    private final ExtentList extents;
    private @Nullable DiskFile inline;

    /** The blob file that was read last. */
    private @Nullable BlobName blobName;

    private @Nullable DiskFile blob;

    /** Whether the own file has yet to be asked if it is compressed. */
    private boolean mayBeCompressed;

    private @Nullable CompressedSegment compressed;

    private SegmentFile(Disk disk, Path path, ExtentList extents, DiskFile own, boolean mayBeCompressed) {
        this.mayBeCompressed = mayBeCompressed;
        this.disk = disk;
        this.path = path;
        this.extents = extents;
        this.own = own;
    }

    /** Opens an uncompressed segment, which is created if it does not exist. */
    public static SegmentFile open(Disk disk, Path path) throws IOException {
        return new SegmentFile(disk, path, new ExtentList(disk, path), disk.open(path), false);
    }

    /** Opens a segment; fails if its own file does not exist. */
    public static SegmentFile openExisting(Disk disk, Path path) throws IOException {
        StreamFiles.SegmentName name = StreamFiles.segmentName(path);
        boolean isRewritten = name != null && name.generation() > 0;
        return new SegmentFile(disk, path, new ExtentList(disk, path), disk.openExisting(path), isRewritten);
    }

    /** Null if the own file is not compressed. */
    public @Nullable CompressedSegment compressed() throws IOException {
        if (mayBeCompressed) {
            compressed = CompressedSegment.in(own);
            mayBeCompressed = false;
        }
        return compressed;
    }

    /** Writes the list of extents and its copy again if one of them is damaged, before the other one is too. */
    public void mendExtents() throws IOException {
        try {
            if (extents.lacksRedundancy()) {
                extents.sync().run();
            }
        } catch (DiskFullException e) {
            // the next start tries again
        }
    }

    public boolean hasExtents() {
        return !extents.isEmpty();
    }

    /** The blob files that hold some of its first {@code length} bytes, each with the offset at which those end. */
    public Map<BlobName, Integer> blobs(int length) {
        Map<BlobName, Integer> ends = new TreeMap<>();
        for (Extent extent : extents.all()) {
            BlobName name = extent.blob();
            if (name != null && extent.offset() < length) {
                ends.merge(name, extent.endingAt(Math.min(extent.end(), length)).sourceEnd(), Math::max);
            }
        }
        return ends;
    }

    /** The file that has the byte at {@code offset}. */
    public Path pathAt(int offset) {
        Extent next = offset < extents.end() ? extents.atOrAfter(offset) : null;
        return next == null || next.offset() > offset ? path : pathOf(next);
    }

    private Path pathOf(Extent extent) {
        BlobName name = extent.blob();
        return name == null ? StreamFiles.inlineOf(path) : name.in(Objects.requireNonNull(path.getParent()));
    }

    /** For the operator: the files of a damaged range, each with an offset. If some are missing or too short, the others are not blamed. */
    public String placeOf(int offset, int length) throws IOException {
        CompressedSegment blocks = compressed();
        if (blocks != null) {
            return blocks.fileOffsetOf(offset) + " of " + path;
        }
        Map<Path, String> present = new LinkedHashMap<>();
        Map<Path, String> lacking = new LinkedHashMap<>();
        int at = offset;
        while (at - offset < length && at < extents.end()) {
            Extent next = extents.atOrAfter(at);
            boolean isInside = next.offset() <= at;
            Path file = pathAt(at);
            DiskFile source = isInside ? sourceOf(next) : own;
            String place = (isInside ? next.sourceOffset() + at - next.offset() : at) + " of " + file;
            if (source == null || source.size() < (isInside ? next.sourceEnd() : next.offset())) {
                lacking.putIfAbsent(
                        file, place + (source == null ? " (the file is missing)" : " (the file is too short)"));
            } else {
                present.putIfAbsent(file, place);
            }
            at = isInside ? next.end() : next.offset();
        }
        if (at == offset) {
            Path list = StreamFiles.extentsOf(path);
            return disk.exists(list) ? extents.all().size() * Extent.BYTES + " of " + list : offset + " of " + path;
        }
        return String.join(" and at ", (lacking.isEmpty() ? present : lacking).values());
    }

    /** How many of its first {@code length} bytes are in this blob file. */
    public int bytesIn(BlobName name, int length) {
        return extents.all().stream()
                .filter(extent -> name.equals(extent.blob()) && extent.offset() < length)
                .mapToInt(extent -> Math.min(extent.end(), length) - extent.offset())
                .sum();
    }

    /** Whether its files are long enough for its first {@code length} bytes. */
    public boolean holds(int length) throws IOException {
        CompressedSegment blocks = compressed();
        if (blocks != null) {
            return blocks.size() >= length;
        }
        int at = 0;
        for (Extent extent : extents.all()) {
            if (extent.offset() < length) {
                DiskFile source = sourceOf(extent);
                int needed = extent.endingAt(Math.min(extent.end(), length)).sourceEnd();
                if (source == null
                        || source.size() < needed
                        || (extent.offset() > at && own.size() < extent.offset())) {
                    return false;
                }
                at = extent.end();
            }
        }
        return at >= length || own.size() >= length;
    }

    @Override
    public long size() throws IOException {
        CompressedSegment blocks = compressed();
        if (blocks != null) {
            return blocks.size();
        }
        return extents.isEmpty() ? own.size() : extents.end();
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        CompressedSegment blocks = compressed();
        if (blocks != null) {
            return blocks.read(target, position);
        }
        if (extents.isEmpty()) {
            return own.read(target, position);
        }
        int bytes = (int) Math.max(0, Math.min(target.remaining(), extents.end() - position));
        forEachPart(target, position, bytes, (extent, part, at) -> {
            DiskFile source = extent == null ? own : sourceOf(extent);
            if (source != null) {
                source.read(part, at);
            }
            while (part.hasRemaining()) {
                part.put((byte) 0);
            }
        });
        return bytes;
    }

    /** Appends, or overwrites. The ranges that are in blob files stay as they are: an erasure has to replace those files first. */
    @Override
    public void write(ByteBuffer source, long position) throws IOException {
        requireUncompressed();
        if (extents.isEmpty()) {
            own.write(source, position);
        } else if (position < extents.end()) {
            forEachPart(source, position, source.remaining(), (extent, part, at) -> {
                if (extent == null || extent.blob() == null) {
                    (extent == null ? own : inline()).write(part, at);
                }
            });
        } else {
            appendInline(source, (int) position);
        }
    }

    private void requireUncompressed() throws IOException {
        if (compressed != null) {
            throw new IOException(path + " is compressed, and cannot be changed in place");
        }
    }

    /** Keeps the bytes at their offsets within sectors, by which a recovery recognizes an interrupted erasure. */
    private void appendInline(ByteBuffer source, int position) throws IOException {
        int free = extents.inlineEnd();
        Extent extent =
                new Extent(position, source.remaining(), null, free + Math.floorMod(position - free, SECTOR_BYTES));
        inline().write(source, extent.sourceOffset());
        extents.add(extent);
    }

    /** Appends a range of a blob file at {@code position}, the end. */
    public void refer(BlobName name, int offset, int length, int position) throws IOException {
        if (extents.isEmpty() && own.size() > position) {
            own.truncate(position);
        }
        extents.add(new Extent(position, length, name, offset));
    }

    private interface Transfer {
        /** @param extent null for the own file */
        void run(@Nullable Extent extent, ByteBuffer part, long sourceOffset) throws IOException;
    }

    private void forEachPart(ByteBuffer buffer, long position, int bytes, Transfer transfer) throws IOException {
        long at = position;
        while (at < position + bytes) {
            Extent next = extents.atOrAfter(at);
            boolean isInside = next.offset() <= at;
            int length = (int) (Math.min(position + bytes, isInside ? next.end() : next.offset()) - at);
            ByteBuffer part = buffer.slice(buffer.position(), length);
            transfer.run(isInside ? next : null, part, isInside ? next.sourceOffset() + at - next.offset() : at);
            buffer.position(buffer.position() + length);
            at += length;
        }
    }

    /** Null if the file is missing. */
    private @Nullable DiskFile sourceOf(Extent extent) throws IOException {
        BlobName name = extent.blob();
        if (name == null) {
            return inline != null || disk.exists(StreamFiles.inlineOf(path)) ? inline() : null;
        }
        if (!name.equals(blobName)) {
            closeBlob();
            try {
                blob = disk.openExisting(name.in(Objects.requireNonNull(path.getParent())));
            } catch (NoSuchFileException e) {
                return null;
            }
            blobName = name;
        }
        return blob;
    }

    private DiskFile inline() throws IOException {
        if (inline == null) {
            inline = disk.open(StreamFiles.inlineOf(path));
        }
        return inline;
    }

    @Override
    public void truncate(long size) throws IOException {
        requireUncompressed();
        if (!extents.isEmpty()) {
            extents.truncate((int) Math.min(size, extents.end()));
            if (extents.inlineEnd() > 0) {
                inline().truncate(extents.inlineEnd());
            } else {
                closeInline();
                disk.delete(StreamFiles.inlineOf(path));
            }
        }
        if (extents.isEmpty()) {
            own.truncate(size);
        }
    }

    /** The work that makes the present content durable, but for the blob files. It may run on any thread, while this stays open. */
    public SideBySide.Work sync() throws IOException {
        if (extents.isEmpty()) {
            return own::force;
        }
        DiskFile between = extents.inlineEnd() > 0 ? inline() : null;
        SideBySide.Work list = extents.sync();
        return () -> {
            own.force();
            if (between != null) {
                between.force();
            }
            list.run();
        };
    }

    /** Syncs what {@link #write} has overwritten. What it has appended needs {@link #sync}. */
    @Override
    public void force() throws IOException {
        own.force();
        if (inline != null) {
            inline.force();
        }
    }

    @Override
    public boolean isAt(Path expected) {
        return own.isAt(expected);
    }

    /** Closes the blob file that was read last; the next read opens it again. */
    public void closeBlob() throws IOException {
        DiskFile open = blob;
        blob = null;
        blobName = null;
        if (open != null) {
            open.close();
        }
    }

    private void closeInline() throws IOException {
        DiskFile open = inline;
        inline = null;
        if (open != null) {
            open.close();
        }
    }

    @Override
    @SuppressWarnings("try") // each file is closed even if another one fails to
    public void close() throws IOException {
        try (own;
                extents;
                Closeable unused = this::closeInline) {
            closeBlob();
        }
    }
}
