package dev.natsbroker.broker.jetstream.journal;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.jetstream.blob.BlobFiles;
import dev.natsbroker.broker.jetstream.journal.BlockReader.Begun;
import dev.natsbroker.broker.jetstream.journal.BlockReader.Block;
import dev.natsbroker.broker.jetstream.journal.DamagedRange.Place;
import dev.natsbroker.broker.jetstream.journal.RecoveryReport.Damage;
import dev.natsbroker.broker.jetstream.journal.legacy.DowngradeGuard;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Reads one lane's directory; see {@link JournalRecovery} for the rules. Owned by the recovering thread. */
final class LaneRecovery {
    private static final String CHANGES_LOST =
            ". Streams report their lost messages where later ones reveal the gap. The last messages of other streams may be lost,"
                    + " deleted messages may reappear, and consumers may redeliver acknowledged messages";

    private final Disk disk;
    private final Path directory;
    private final List<Path> files = new ArrayList<>();

    /** Those without a torn block, in which a later recovery would find nothing beyond its checkpoint. */
    private final List<Path> wholeFiles = new ArrayList<>();

    private final RecoveredBlobs blobs;
    private final List<Path> foreignFiles = new ArrayList<>();
    private final List<Damage> damages = new ArrayList<>();
    /** The reported damages whose descriptions may be extended after salvage. */
    private final Map<DamagedRange, Integer> holes = new HashMap<>();

    private final List<String> mended = new ArrayList<>();
    private final List<Block> blocks = new ArrayList<>();
    /** The damaged range that precedes each block, by block number. */
    private final Map<Integer, DamagedRange> lostPieces = new HashMap<>();

    private final UncoveredRanges places = new UncoveredRanges();
    /** Whether only the process has died, so that nothing can be torn. */
    private final boolean isOfThisBoot;

    private boolean lacksItsEnd;

    private long unknownBytes;

    private long damagedRecordBytes;
    private long highest;
    private long cutBytes;

    LaneRecovery(Disk disk, Path directory, boolean isOfThisBoot) {
        this.disk = disk;
        this.directory = directory;
        this.blobs = new RecoveredBlobs(disk, directory);
        this.isOfThisBoot = isOfThisBoot;
    }

    List<Damage> damages() {
        return damages;
    }

    /** Whether it is unknown what is missing at the end. */
    boolean lacksItsEnd() {
        return lacksItsEnd;
    }

    /** The number of damaged bytes that may have belonged to any asset; known after the replay. */
    long unknownBytes() {
        return unknownBytes;
    }

    List<String> mended() {
        return mended;
    }

    List<Path> foreignFiles() {
        return foreignFiles;
    }

    long cutBytes() {
        return cutBytes;
    }

    int tornBlocks() {
        return places.incomplete().size();
    }

    /** Syncs the files that were read: after a kill their content may be only in the page cache. */
    void force() throws IOException {
        blobs.force(blocks.stream().mapToLong(Block::forced).max().orElse(Long.MAX_VALUE));
        for (Path path : files) {
            try (DiskFile file = disk.openExisting(path)) {
                file.force();
            }
        }
        if (!files.isEmpty()) {
            disk.syncDirectory(directory);
        }
    }

    /** Whether there is neither a marker nor a file. */
    boolean isMissing() {
        return highest == 0 && files.isEmpty();
    }

    /** The highest position or generation of this lane. */
    long highest() {
        return highest;
    }

    /** Finds the blocks to replay. */
    void scan() throws IOException {
        long checkpoint = CheckpointMarker.read(disk, directory);
        List<Path> names = disk.list(directory).stream()
                .filter(path -> !DowngradeGuard.isAt(path))
                .toList();
        for (Path path : names) {
            scanName(path, checkpoint);
        }
        blocks.sort(Comparator.comparingLong(Block::position));
        for (Block block : blocks) {
            highest = Math.max(highest, block.end());
        }
        Block before = null;
        if (checkpoint >= 0) {
            highest = Math.max(highest, checkpoint);
            while (!blocks.isEmpty() && blocks.get(0).end() <= checkpoint) {
                before = blocks.remove(0);
            }
        } else if (checkpoint == CheckpointMarker.DAMAGED || !files.isEmpty()) {
            checkpoint = blocks.isEmpty() ? highest : blocks.get(0).position();
            mended.add("The checkpoint marker in " + directory
                    + " is missing or damaged: everything in the journal is replayed");
        }
        if (checkpoint >= 0) {
            keepWhatFollows(checkpoint, before);
        }
        if (isOfThisBoot) {
            noteMissingFiles(names);
        }
    }

    private void scanName(Path path, long checkpoint) throws IOException {
        String name = String.valueOf(path.getFileName());
        FileId id = FileId.parse(path);
        if (id != null) {
            highest = Math.max(highest, id.generation());
        }
        if (id != null && name.endsWith(BlockFormat.IN_USE)) {
            files.add(path);
            try (BlockReader reader = new BlockReader(disk, path, id)) {
                List<Block> found = reader.scan();
                blocks.addAll(found);
                for (Block block : found) {
                    if (block.isStub() && block.end() > checkpoint) {
                        blobs.check(block, reader.stubOf(block));
                    }
                }
                boolean isBroken = reader.isBroken(found);
                places.add(id, path, reader.incomplete(), isBroken);
                if (!isBroken && reader.incomplete().isEmpty()) {
                    wholeFiles.add(path);
                }
                if (reader.mended() > 0) {
                    mended.add(path + " had " + reader.mended()
                            + " blocks with one flipped bit each, which was corrected");
                }
            }
        } else if (BlobFiles.isBlob(path)) {
            blobs.add(path);
        } else if (!isOurs(name, id)) {
            foreignFiles.add(path);
        }
    }

    private static boolean isOurs(String name, @Nullable FileId id) {
        return name.equals(CheckpointMarker.NAME)
                || name.equals(CheckpointMarker.NAME + CheckpointMarker.TEMPORARY)
                || name.endsWith(BlobFiles.SUFFIX + BlockFormat.DAMAGED)
                || id != null
                        && (name.endsWith(BlockFormat.SPARE)
                                || name.endsWith(BlockFormat.DAMAGED)
                                || name.endsWith(BlockFormat.BEGUN));
    }

    /** Walks the blocks by position and classifies each gap. */
    private void keepWhatFollows(long checkpoint, @Nullable Block last) throws IOException {
        long forced = isOfThisBoot ? Long.MAX_VALUE : checkpoint;
        for (Block block : blocks) {
            forced = Math.max(forced, block.forced());
        }
        long expected = checkpoint;
        Block before = last;
        int kept = 0;
        for (Block block : blocks) {
            if (block.position() < expected) {
                throw new JournalFormatException("The block at " + block.offset() + " of " + block.path()
                        + " overlaps the one before it: files of different journals are in " + directory
                        + ". They were left untouched");
            }
            if (block.position() > expected) {
                long to = Math.min(forced, block.position());
                if (to > expected) {
                    String where = " before offset " + block.offset() + " of "
                            + block.path().getFileName();
                    lost(kept, new DamagedRange(expected, to, places.between(before, block)), expected, to, where);
                }
                if (block.position() > forced) {
                    break;
                }
            }
            if (blobs.lackRecordsOf(block)) {
                if (block.end() > forced) {
                    break; // a block and its records are synced together, so a power loss may leave either
                }
                lacksRecords(block);
            }
            expected = block.end();
            before = block;
            kept++;
        }
        List<Block> cut = blocks.subList(kept, blocks.size());
        for (Block block : cut) {
            cutBytes += block.end() - block.position();
        }
        cut.clear();
        if (isOfThisBoot) {
            lookBehind(before, expected);
        }
    }

    private void lacksRecords(Block block) {
        damages.add(new Damage(
                directory,
                block.position(),
                block.end(),
                "The journal in " + directory + " is damaged: its blob files lack messages of the block at offset "
                        + block.offset() + " of " + block.path().getFileName()
                        + ": " + blobs.damagedFilesOf(block) + ". Their streams report them as lost"));
    }

    /** Searches after the last intact block: if the final block is damaged, no later block reveals it. */
    private void lookBehind(@Nullable Block last, long expected) {
        Begun begun = places.begunAt(expected);
        long to = begun == null ? expected : begun.end();
        highest = Math.max(highest, to);
        DamagedRange piece = new DamagedRange(expected, to, places.after(last));
        Path broken = places.brokenEnd();
        if (broken != null) {
            lostPieces.put(blocks.size(), piece);
            lacksEnd(broken, "truncated or wiped");
        } else if (begun == null) {
            lostPieces.put(blocks.size(), piece); // most likely there is nothing
        } else {
            String where =
                    " at offset " + begun.offset() + " of " + begun.path().getFileName();
            lost(blocks.size(), piece, expected, to, where);
        }
    }

    private void lost(int number, DamagedRange piece, long from, long to, String where) {
        lostPieces.put(number, piece);
        holes.put(piece, damages.size());
        damages.add(new Damage(
                directory,
                from,
                to,
                "The journal in " + directory + " is damaged: " + (to - from) + " bytes of entries" + where
                        + " cannot be read as a whole (positions " + from + " to " + to + ")"));
    }

    /** A missing file in the middle is noticed by the files after it, a missing last one only by its empty marker file. */
    private void noteMissingFiles(List<Path> names) {
        long latest = files.stream()
                .mapToLong(file -> Objects.requireNonNull(FileId.parse(file)).generation())
                .max()
                .orElse(-1);
        for (Path path : names) {
            FileId id = FileId.parse(path);
            if (id != null
                    && path.toString().endsWith(BlockFormat.BEGUN)
                    && id.generation() > latest
                    && !names.contains(path.resolveSibling(id.name(BlockFormat.SPARE)))) {
                lacksEnd(path.resolveSibling(id.name(BlockFormat.IN_USE)), "missing");
            }
        }
    }

    private void lacksEnd(Path file, String how) {
        lacksItsEnd = true;
        damages.add(new Damage(
                directory,
                highest,
                highest,
                "The journal's last file " + file + " is " + how
                        + ": the latest changes of streams are lost, unless their own files have them"));
    }

    /** Replays the blocks that were found, in order. */
    void replay(BlockReader.EntryTarget target, LongFunction<? extends @Nullable JournaledAsset> assets)
            throws IOException {
        Set<JournaledAsset> active = new LinkedHashSet<>();
        BlockReader.EntryTarget noting = (number, type, bytes, offset, length, position) -> {
            JournaledAsset asset = lostPieces.isEmpty() ? null : assets.apply(number);
            if (asset != null) {
                active.add(asset);
            }
            target.entry(number, type, bytes, offset, length, position);
        };
        BlockReader.EntryTarget damaged = (number, type, bytes, offset, length, position) -> {
            JournaledAsset asset = assets.apply(number);
            if (asset != null && !asset.salvage(type, bytes, offset, length, position, true)) {
                damagedRecordBytes += length;
                asset.endSalvage(length, damagedRecordBytes);
            }
        };
        blobs.offerTo(assets);
        int next = 0;
        salvageBefore(next, assets, active);
        while (next < blocks.size()) {
            Block first = blocks.get(next);
            try (BlockReader reader = new BlockReader(disk, first.path(), first.file())) {
                while (next < blocks.size() && blocks.get(next).file().equals(first.file())) {
                    reader.feed(blocks.get(next++), noting, damaged);
                    salvageBefore(next, assets, active);
                }
            }
        }
    }

    private void salvageBefore(
            int number, LongFunction<? extends @Nullable JournaledAsset> assets, Set<JournaledAsset> active)
            throws IOException {
        DamagedRange piece = lostPieces.get(number);
        if (piece != null) {
            piece.salvage(disk, assets, active);
            unknownBytes += piece.unknown();
            Integer hole = piece.isWhole() ? null : holes.get(piece);
            if (hole != null) {
                damages.set(hole, damages.get(hole).with(CHANGES_LOST));
            }
        }
    }

    private void discardWholeFiles() throws IOException {
        for (Path file : wholeFiles) {
            FileId id = Objects.requireNonNull(FileId.parse(file));
            disk.discard(file.resolveSibling(id.name(BlockFormat.BEGUN)), file);
        }
    }

    void deleteSpares() throws IOException {
        for (Path path : disk.list(directory)) {
            if (FileId.parse(path) != null && path.toString().endsWith(BlockFormat.SPARE)) {
                disk.discard(path);
            }
        }
    }

    /**
     * Discards everything before {@code position}. The files are not recycled: they may hold entries that were not applied (torn ones, or
     * those of an incomplete group), which the next recovery could find after its last block. A spare may have
     * been in use and have lost its new name in a power loss, or hold messages that were erased.
     */
    void finish(long position) throws IOException {
        CheckpointMarker.write(disk, directory, position);
        // Markers first: after a kill they would indicate that the files are missing.
        if (damages.isEmpty()) {
            discardWholeFiles();
        }
        for (Path path : disk.list(directory)) {
            if (path.toString().endsWith(BlockFormat.BEGUN)) {
                disk.delete(path);
            }
        }
        for (Path file : files) {
            FileId id = Objects.requireNonNull(FileId.parse(file));
            if (!damages.isEmpty()) {
                disk.move(file, file.resolveSibling(id.name(BlockFormat.DAMAGED)));
            } else if (!wholeFiles.contains(file)) {
                disk.delete(file);
            }
        }
        blobs.finish(!damages.isEmpty());
        deleteSpares();
        disk.syncDirectory(directory);
    }

    /** Locates the bytes of a lane's journal that no intact block covers. Owned by the recovering thread. */
    private static final class UncoveredRanges {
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
}
