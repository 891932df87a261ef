package dev.natsbroker.broker.jetstream.journal;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A range of the journal without an intact block. Entries in it may still be intact: they are located by their asset ids, which are random and
 * unknown to clients, and offered to those assets. Used once, by the recovering thread.
 */
final class DamagedRange {
    /** A part of a file. */
    record Place(Path path, long from, long to) {}

    private final long from;
    private final long to;
    private final List<Place> places;
    private long intact;
    private long attributed;

    /**
     * @param from the position where it begins
     * @param to the position where it ends; {@code from} if nothing shows that there was anything
     * @param places the file ranges that hold its bytes, in order
     */
    DamagedRange(long from, long to, List<Place> places) {
        this.from = from;
        this.to = to;
        this.places = places;
    }

    /**
     * Offers each candidate entry to its asset, and notifies the possibly affected assets of the loss.
     *
     * @param active the assets with entries before this range; those found here are added
     */
    void salvage(Disk disk, LongFunction<? extends @Nullable JournaledAsset> assets, Set<JournaledAsset> active)
            throws IOException {
        for (Place place : places) {
            ByteBuffer bytes = read(disk, place);
            int at = 0;
            while (at + BlockFormat.ENTRY_HEADER_BYTES <= bytes.capacity()) {
                at += offer(bytes, at, assets, active);
            }
        }
        long length = to - from;
        active.forEach(asset -> asset.endSalvage(Math.max(0, length - intact), unknown()));
    }

    /** The number of bytes that may have belonged to any asset. */
    long unknown() {
        return Math.max(0, to - from - attributed);
    }

    /** Whether each entry was found and proven intact. */
    boolean isWhole() {
        return intact >= to - from;
    }

    private static ByteBuffer read(Disk disk, Place place) throws IOException {
        try (DiskFile file = disk.openExisting(place.path())) {
            long end = Math.min(place.to(), file.size());
            ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(Math.max(0, end - place.from())));
            file.read(bytes, place.from());
            return bytes;
        }
    }

    /** Returns the number of bytes to advance. */
    private int offer(
            ByteBuffer bytes,
            int at,
            LongFunction<? extends @Nullable JournaledAsset> assets,
            Set<JournaledAsset> active) {
        int length = bytes.getInt(at);
        int start = at + BlockFormat.ENTRY_HEADER_BYTES;
        if (length < 0 || length > bytes.capacity() - start) {
            return 1;
        }
        long number = bytes.getLong(at + BlockFormat.ENTRY_ASSET);
        JournaledAsset asset = number == 0 ? null : assets.apply(number);
        if (asset == null) {
            return 1;
        }
        active.add(asset);
        int whole = BlockFormat.ENTRY_HEADER_BYTES + length;
        long position = Math.min(Math.max(to, from + 1), from + attributed + whole);
        attributed += whole;
        byte type = bytes.get(at + BlockFormat.ENTRY_TYPE);
        if (asset.salvage(type, bytes.array(), start, length, position, to > from)) {
            intact += whole;
            return whole;
        }
        return 1; // its length field may be the damaged part
    }
}
