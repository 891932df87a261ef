package dev.natsbroker.broker.jetstream.journal;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.SideBySide;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Recovers the journals of all lanes after a crash or a shutdown. Usage: {@link #replay}, then {@link #finish}, then {@link Journal#open} for
 * each lane at {@link #startPosition}. Owned by the thread that starts the server. Nothing on disk is changed before {@code finish}, so after
 * a crash in between the recovery simply starts over.
 *
 * <p>Rules, per lane:
 *
 * <ul>
 *   <li>Entries up to the checkpoint's position are skipped; later ones are replayed in order, each once.
 *   <li>Block positions are contiguous. A gap is <em>damage</em> if a later block shows that it had been synced (the field "forced"): it is
 *       reported, and what follows is replayed. Any later gap is the <em>torn tail</em> of a power loss: nothing in it was acknowledged to a
 *       client, and everything from there on is discarded, even intact blocks.
 *   <li>Hence damage within the very last syncs before a power loss counts as torn, along with what follows it; the report says how much was
 *       discarded.
 *   <li>If only the process has died ({@link BootMarker}), nothing is torn: every gap is damage.
 *   <li>Entries within damage that can be proven intact are replayed too ({@link DamagedRange}).
 *   <li>A file that is not a journal file, or has a newer version, fails the recovery with a {@link JournalFormatException}.
 * </ul>
 */
public final class JournalRecovery implements LogRecovery {
    private static final Pattern LANE = Pattern.compile("lane-\\d{1,9}");

    /** The last two are of nats-server, if it had an account named "journal". */
    private static final Set<String> NO_LANES = Set.of(BootMarker.NAME, "streams", "_js_");

    /** Each start begins at a multiple of this, far beyond what a crash can have hidden: no position is used twice. */
    private static final long START_STEP = 1L << 40;

    /** With less free disk space than this, spare files are deleted before the checkpoints are written. */
    private static final long LITTLE_SPACE = 16 << 20;

    private final Disk disk;
    private final Path directory;
    private final Predicate<Path> wanted;

    private final List<LaneRecovery> lanes = new ArrayList<>();
    private final List<Path> foreign = new ArrayList<>();
    private final Map<Long, Long> skippedAssets = new HashMap<>();
    private boolean scanned;
    private boolean isOfThisBoot;
    private long entries;
    private long skippedEntries;
    private long startPosition = START_STEP;

    /** Creates a recovery of the store's journals in {@code directory} ({@code <store>/journal}). */
    public JournalRecovery(Disk disk, Path directory) {
        this(disk, directory, any -> true);
    }

    /** The same for the lanes whose directories are {@code wanted}; the others may be in use. */
    JournalRecovery(Disk disk, Path directory, Predicate<Path> wanted) {
        this.wanted = wanted;
        this.disk = disk;
        this.directory = directory;
    }

    /** Whether {@code position} was assigned before the server start that {@code checkpoint} belongs to, whose recovery has already settled it. */
    public static boolean isOfEarlierStart(long position, long checkpoint) {
        return position / START_STEP < checkpoint / START_STEP;
    }

    @Override
    public RecoveryReport replay(LongFunction<? extends @Nullable JournaledAsset> assets) throws IOException {
        if (!scanned) {
            scan();
        }
        for (LaneRecovery lane : lanes) {
            lane.replay(
                    (asset, type, bytes, offset, length, position) -> {
                        JournaledAsset target = assets.apply(asset);
                        if (target == null) {
                            skippedEntries++;
                            skippedAssets.put(asset, position);
                        } else {
                            target.replay(type, bytes, offset, length, position);
                            entries++;
                        }
                    },
                    assets);
        }
        return report();
    }

    /** {@inheritDoc} So an unreadable file leaves the assets unchanged. */
    @Override
    public boolean scan() throws IOException {
        scanned = true;
        isOfThisBoot = BootMarker.isOfThisBoot(disk, directory);
        for (Path path : disk.list(directory)) {
            if (!wanted.test(path) || NO_LANES.contains(String.valueOf(path.getFileName()))) {
                continue;
            }
            Matcher lane = LANE.matcher(String.valueOf(path.getFileName()));
            if (lane.matches() && disk.isDirectory(path)) {
                lanes.add(new LaneRecovery(disk, path, isOfThisBoot));
            } else {
                foreign.add(path);
            }
        }
        long highest = 0;
        for (LaneRecovery lane : lanes) {
            lane.scan();
            highest = Math.max(highest, lane.highest());
        }
        startPosition = (highest / START_STEP + 1) * START_STEP;
        return lanes.stream().allMatch(lane -> lane.damages().isEmpty());
    }

    @Override
    public boolean lacksItsEnd() {
        return lanes.stream().anyMatch(LaneRecovery::lacksItsEnd);
    }

    @Override
    public boolean endsBefore(long position) {
        return position > 0 && lanes.stream().allMatch(lane -> lane.highest() < position);
    }

    @Override
    public long unknownBytes() {
        return lanes.stream().mapToLong(LaneRecovery::unknownBytes).sum();
    }

    private RecoveryReport report() {
        List<RecoveryReport.Damage> damages = new ArrayList<>();
        List<String> mended = new ArrayList<>();
        int torn = 0;
        long cut = 0;
        for (LaneRecovery lane : lanes) {
            damages.addAll(lane.damages());
            mended.addAll(lane.mended());
            foreign.addAll(lane.foreignFiles());
            torn += lane.tornBlocks();
            cut += lane.cutBytes();
        }
        return new RecoveryReport(entries, skippedEntries, skippedAssets, damages, mended, torn, cut, foreign);
    }

    @Override
    public boolean isMissing() {
        return startPosition == START_STEP && entries == 0 && lanes.stream().allMatch(LaneRecovery::isMissing);
    }

    @Override
    public void startBehind(long position) {
        startPosition = Math.max(startPosition, (position / START_STEP + 1) * START_STEP);
    }

    @Override
    public long startPosition() {
        return startPosition;
    }

    private void finish(JournaledAsset asset) throws IOException {
        asset.secure();
        if (asset.isDirty()) {
            JournaledAsset.CheckpointWork work = asset.checkpoint(startPosition);
            work.write();
            work.done();
        }
    }

    /** Finishes the recovery on the calling thread alone. */
    void finish(Iterable<? extends JournaledAsset> assets) throws IOException {
        finish(assets, task -> {});
    }

    /** {@inheritDoc} Files of a lane with damage are kept under another name ({@code .damaged}). */
    @Override
    public void finish(Iterable<? extends JournaledAsset> assets, Executor helpers) throws IOException {
        if (disk.usableBytes(directory) < LITTLE_SPACE) {
            for (LaneRecovery lane : lanes) {
                lane.deleteSpares();
            }
        }
        for (LaneRecovery lane : lanes) {
            lane.force(); // no asset may ever be ahead of the journal, nor ahead of another asset
        }
        List<SideBySide.Work> works = new ArrayList<>();
        for (JournaledAsset asset : assets) {
            works.add(() -> finish(asset));
        }
        SideBySide.run(helpers, works);
        for (LaneRecovery lane : lanes) {
            lane.finish(startPosition);
        }
        if (!isOfThisBoot) { // otherwise another lane may be reading it for its own recovery
            BootMarker.write(disk, directory); // last: writes torn by a power loss must never appear to be of this boot
        }
    }

    /**
     * Records the boot of the operating system, and the attachment of the disk, during which the journals are written. If both are unchanged at
     * recovery, only the process has died and the page cache has survived: no write is torn, and anything missing is damage.
     */
    private static final class BootMarker {
        static final String NAME = "boot";
        private static final int LENGTH_MAX = 256;

        private BootMarker() {}

        /** Whether the operating system has not rebooted since {@link #write}. */
        static boolean isOfThisBoot(Disk disk, Path journals) throws IOException {
            Path path = journals.resolve(NAME);
            if (disk.bootId().isEmpty() || !disk.exists(path)) {
                return false;
            }
            ByteBuffer bytes = ByteBuffer.allocate(LENGTH_MAX);
            try (DiskFile file = disk.openExisting(path)) {
                int length = file.read(bytes, 0);
                return new String(bytes.array(), 0, length, StandardCharsets.UTF_8).equals(idOf(disk, journals));
            }
        }

        private static String idOf(Disk disk, Path journals) {
            return (disk.bootId() + ' ' + disk.attachmentId(journals)).strip();
        }

        /** Not synced: a power loss that loses the marker causes a reboot anyway. */
        static void write(Disk disk, Path journals) throws IOException {
            Path path = journals.resolve(NAME);
            disk.delete(path);
            if (!disk.bootId().isEmpty()) {
                disk.createDirectories(journals);
                try (DiskFile file = disk.open(path)) {
                    file.write(ByteBuffer.wrap(idOf(disk, journals).getBytes(StandardCharsets.UTF_8)), 0);
                }
            }
        }
    }
}
