package dev.natsbroker.broker.jetstream.journal;

import dev.natsbroker.broker.jetstream.journal.BlockReader.Begun;
import dev.natsbroker.broker.jetstream.journal.BlockReader.Block;
import dev.natsbroker.broker.jetstream.journal.DamagedRange.Place;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Locates the bytes of a lane's journal that no intact block covers. Owned by the recovering thread. */
final class UncoveredRanges {
    /** How far after the last block the search continues for data without a header. */
    private static final int SIGHT = 4 << 20;

    private final TreeMap<Long, Path> files = new TreeMap<>();
    private final List<Begun> incomplete = new ArrayList<>();
    private final Set<Path> brokenFiles = new HashSet<>();

    /** @param broken whether the file does not end as it should */
    void add(FileId id, Path path, List<Begun> begun, boolean broken) {
        files.put(id.generation(), path);
        if (broken) {
            brokenFiles.add(path);
        }
        incomplete.addAll(begun);
    }

    /** The last file, if it does not end as it should; missing ends of earlier files are noticed by the files after them. */
    @Nullable
    Path brokenEnd() {
        Path last = files.isEmpty() ? null : files.lastEntry().getValue();
        return last != null && brokenFiles.contains(last) ? last : null;
    }

    /** All incomplete blocks. */
    List<Begun> incomplete() {
        return incomplete;
    }

    /** The incomplete block that begins at {@code position}, if its header is readable. */
    @Nullable
    Begun begunAt(long position) {
        return incomplete.stream()
                .filter(begun -> begun.position() == position && begun.length() > 0)
                .findFirst()
                .orElse(null);
    }

    /** The file ranges between two blocks; {@code before} is null if no block precedes. */
    List<Place> between(@Nullable Block before, Block next) {
        long first = before == null ? Long.MIN_VALUE : before.file().generation();
        List<Place> places = new ArrayList<>();
        files.subMap(first, true, next.file().generation(), true).forEach((generation, path) -> {
            long from = startIn(generation, before);
            long to = generation == next.file().generation() ? next.offset() : Long.MAX_VALUE;
            places.add(new Place(path, from, to));
        });
        return places;
    }

    private static long startIn(long generation, @Nullable Block before) {
        return before != null && before.file().generation() == generation
                ? BlockFormat.alignUp(before.offset() + BlockFormat.BLOCK_HEADER_BYTES + before.length())
                : BlockFormat.FILE_HEADER_BYTES;
    }

    /** The file ranges after the last block, as far as a further block could reach. */
    List<Place> after(@Nullable Block last) {
        long first = last == null ? Long.MIN_VALUE : last.file().generation();
        List<Place> places = new ArrayList<>();
        files.tailMap(first, true).forEach((generation, path) -> {
            long from = startIn(generation, last);
            long to = from + SIGHT;
            for (Begun begun : incomplete) {
                if (begun.path().equals(path) && begun.offset() >= from && begun.length() > 0) {
                    to = Math.max(to, begun.offset() + BlockFormat.BLOCK_HEADER_BYTES + begun.length());
                }
            }
            places.add(new Place(path, from, to));
        });
        return places;
    }
}
