package dev.natsbroker.broker.jetstream.blob;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.SmallFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * What a log stores in place of bytes some of which are in blob files. Big-endian.
 *
 * <pre>
 *   | original length u32 | n u32 | n × reference | the other bytes |
 *
 *   reference   | place in the original u32 | length u32 | blob id u64 | offset in the blob u32 | CRC-32C u32 |
 * </pre>
 *
 * @param originalLength the length of the bytes that it stands for
 * @param references ascending
 */
public record Stub(int originalLength, List<Reference> references, ByteBuffer otherBytes) {
    private static final int HEADER_BYTES = 8;
    private static final int REFERENCE_BYTES = 24;

    /** A range of the original that is in a blob file. */
    public record Reference(int at, int length, long blob, int offset, int checksum) {}

    /**
     * The bytes that a stub stands for.
     *
     * @param erased where the records begin that their stream has erased in the log's own file, for lack of space
     * @param damaged where the other ranges begin that are not as they were written
     */
    public record Original(ByteBuffer bytes, Set<Integer> erased, Set<Integer> damaged) {
        public boolean isWhole() {
            return erased.isEmpty() && damaged.isEmpty();
        }

        public boolean isErased(int at) {
            return !erased.isEmpty() && erased.contains(at);
        }

        public boolean isDamaged(int at) {
            return !damaged.isEmpty() && damaged.contains(at);
        }
    }

    static int lengthOf(ByteBuffer original, List<Piece> moved) {
        int length = HEADER_BYTES + original.remaining();
        for (int i = 0; i < moved.size(); i++) {
            length += REFERENCE_BYTES - moved.get(i).length;
        }
        return length;
    }

    static void write(ByteBuffer original, List<Piece> moved, ByteBuffer target) {
        target.putInt(original.remaining()).putInt(moved.size());
        ByteBuffer view = original.duplicate();
        CRC32C crc = new CRC32C();
        for (int i = 0; i < moved.size(); i++) {
            Piece piece = moved.get(i);
            crc.reset();
            crc.update(view.limit(piece.at + piece.length).position(piece.at));
            target.putInt(piece.at - original.position()).putInt(piece.length);
            target.putLong(Objects.requireNonNull(piece.blob).id()).putInt(piece.offset);
            target.putInt((int) crc.getValue());
        }
        int from = original.position();
        for (int i = 0; i < moved.size(); i++) {
            Piece piece = moved.get(i);
            target.put(view.limit(piece.at).position(from));
            from = piece.at + piece.length;
        }
        target.put(view.limit(original.limit()).position(from));
    }

    /** Parses a stub; null if the bytes contradict themselves. */
    public static @Nullable Stub parse(ByteBuffer stored) {
        ByteBuffer bytes = stored.slice();
        if (bytes.remaining() < HEADER_BYTES) {
            return null;
        }
        int originalLength = bytes.getInt();
        int count = bytes.getInt();
        if (count <= 0 || count > bytes.remaining() / REFERENCE_BYTES) {
            return null;
        }
        List<Reference> references = new ArrayList<>(count);
        long end = 0;
        long moved = 0;
        for (int i = 0; i < count; i++) {
            Reference next =
                    new Reference(bytes.getInt(), bytes.getInt(), bytes.getLong(), bytes.getInt(), bytes.getInt());
            if (next.at < end || next.length <= 0 || next.offset < 0) {
                return null;
            }
            references.add(next);
            end = (long) next.at + next.length;
            moved += next.length;
        }
        return end <= originalLength && moved + bytes.remaining() == originalLength
                ? new Stub(originalLength, references, bytes.slice())
                : null;
    }

    /** Reads the original, with the blob files in {@code directory}. Blocks on disk I/O. */
    public Original restore(Disk disk, Path directory) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(originalLength);
        ByteBuffer others = otherBytes.duplicate();
        Map<Long, List<Reference>> byBlob = new LinkedHashMap<>();
        for (Reference reference : references) {
            bytes.put(others.limit(others.position() + reference.at - bytes.position()));
            bytes.position(reference.at + reference.length);
            byBlob.computeIfAbsent(reference.blob, id -> new ArrayList<>()).add(reference);
        }
        bytes.put(others.limit(otherBytes.limit())).flip();
        for (Map.Entry<Long, List<Reference>> each : byBlob.entrySet()) {
            read(disk, BlobFiles.path(directory, each.getKey()), each.getValue(), bytes);
        }
        Map<Boolean, Set<Integer>> changed = references.stream()
                .filter(reference -> !isIntact(reference, bytes))
                .collect(Collectors.partitioningBy(
                        reference -> RecordHead.isErased(bytes, reference.at, reference.length),
                        Collectors.mapping(Reference::at, Collectors.toSet())));
        return new Original(bytes, changed.getOrDefault(true, Set.of()), changed.getOrDefault(false, Set.of()));
    }

    /** The blob files that have the damaged ranges of what was restored. */
    public List<Path> damagedFiles(Original original, Path directory) {
        return references.stream()
                .filter(reference -> original.isDamaged(reference.at))
                .map(reference -> BlobFiles.path(directory, reference.blob))
                .distinct()
                .toList();
    }

    private static void read(Disk disk, Path path, List<Reference> wanted, ByteBuffer into) throws IOException {
        try (DiskFile file = disk.openExisting(path)) {
            for (Reference reference : wanted) {
                file.read(into.slice(reference.at, reference.length), reference.offset);
            }
        } catch (NoSuchFileException e) {
            // its ranges stay zeros, which their checksums reject
        }
    }

    private static boolean isIntact(Reference reference, ByteBuffer original) {
        return SmallFiles.checksum(original.slice(reference.at, reference.length)) == reference.checksum;
    }
}
