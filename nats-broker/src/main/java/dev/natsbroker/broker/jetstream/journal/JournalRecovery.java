package dev.natsbroker.broker.jetstream.journal;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.SideBySide;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the journals of all lanes after a crash or a stop. Use: {@link #replay}, then {@link #finish}, then {@link Journal#open} for
 * each lane from {@link #startPosition}. Owned by the thread that starts the server; nothing is changed on the disk before
 * {@code finish}, so that a crash in between only means to begin again.
 *
 * <p>Rules, per lane:
 *
 * <ul>
 *   <li>Entries up to the checkpoint's position are left out; those after it are fed in order, each once.
 *   <li>Positions of blocks follow each other without a gap. A gap is <em>damage</em> as far as a later block says that the device
 *       had everything there ("forced"): it is reported, and what follows is replayed. Beyond that a gap is the <em>torn tail</em>
 *       of a loss of power: no client has an answer for it, and everything from there on is cut, even whole blocks.
 *   <li>Hence what was damaged in the very last forces before a loss of power counts as torn, with what follows it: the report
 *       tells how much was cut.
 *   <li>If only the process has ended ({@link BootMarker}), nothing is torn: every gap is damage.
 *   <li>In damage, entries that can be proven intact are fed as well ({@link DamagedRange}).
 *   <li>A file that is none of ours, or of a newer version, ends the recovery with a {@link JournalFormatException}.
 * </ul>
 */
public final class JournalRecovery implements LogRecovery {
    private static final Pattern LANE = Pattern.compile("lane-(\\d{1,9})");

    /** Each start begins at a multiple of this, far beyond what a crash can have hidden: no position is used twice. */
    private static final long START_STEP = 1L << 40;

    /** With less left on the device, spare files are not worth their space. */
    private static final long LITTLE_SPACE = 16 << 20;

    private final Disk disk;
    private final Path directory;

    private final List<LaneRecovery> lanes = new ArrayList<>();
    private final List<Integer> laneNumbers = new ArrayList<>();
    private final List<Path> foreign = new ArrayList<>();
    private boolean scanned;
    private long entries;
    private long skippedEntries;
    private long startPosition = START_STEP;

    /** A recovery of the store's journals in {@code directory} ({@code <store>/journal}). */
    public JournalRecovery(Disk disk, Path directory) {
        this.disk = disk;
        this.directory = directory;
    }

    /** Whether {@code position} was given before the start that {@code checkpoint} was made in or after: that start has decided about it. */
    public static boolean isOfEarlierStart(long position, long checkpoint) {
        return position / START_STEP < checkpoint / START_STEP;
    }

    /**
     * Feeds every entry after the checkpoints to its asset.
     *
     * @param assets the asset of a number, or null if there is none (any more): its entries are skipped
     * @throws JournalFormatException if a file cannot be read by this version
     */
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
                        } else {
                            target.replay(type, bytes, offset, length, position);
                            entries++;
                        }
                    },
                    assets);
        }
        return report();
    }

    /**
     * Looks at all files, before the first entry is fed: one that cannot be read leaves the assets as they are.
     *
     * @return whether everything is there that an asset may need
     * @throws JournalFormatException if a file cannot be read by this version
     */
    @Override
    public boolean scan() throws IOException {
        scanned = true;
        boolean isOfThisBoot = BootMarker.isOfThisBoot(disk, directory);
        for (Path path : disk.list(directory)) {
            Matcher lane = LANE.matcher(String.valueOf(path.getFileName()));
            if (lane.matches() && disk.isDirectory(path)) {
                int number = Integer.parseInt(lane.group(1));
                lanes.add(new LaneRecovery(disk, path, isOfThisBoot));
                laneNumbers.add(number);
            } else if (!path.endsWith(BootMarker.NAME)) {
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

    /** Whether the last file of a lane is missing, so that any of its streams may lack what came last. */
    @Override
    public boolean lacksItsEnd() {
        return lanes.stream().anyMatch(LaneRecovery::lacksItsEnd);
    }

    /** How many bytes of damaged pieces may have been entries of any asset; known when everything was replayed. */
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
        return new RecoveryReport(entries, skippedEntries, damages, mended, torn, cut, foreign);
    }

    /** Whether there is nothing of a journal at all. */
    @Override
    public boolean isMissing() {
        return startPosition == START_STEP && entries == 0 && lanes.stream().allMatch(LaneRecovery::isMissing);
    }

    /** Makes the journals start after {@code position}, which an asset knows of: it may have outlived its journal. */
    @Override
    public void startBehind(long position) {
        startPosition = Math.max(startPosition, (position / START_STEP + 1) * START_STEP);
    }

    /** Where the journals begin now: higher than every position before. */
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

    /** The same, on the calling thread alone. */
    void finish(Iterable<? extends JournaledAsset> assets, int laneCount) throws IOException {
        finish(assets, laneCount, task -> {});
    }

    /**
     * Makes the replayed state durable, so that the old journals are not needed any more. Files of a lane with damage are kept under another name
     * ({@code .damaged}).
     *
     * @param assets all assets; the dirty ones are checkpointed here and now
     * @param laneCount how many lanes there will be; files of others are deleted
     * @param helpers do that for several assets at the same time, with the calling thread
     */
    @Override
    public void finish(Iterable<? extends JournaledAsset> assets, int laneCount, Executor helpers) throws IOException {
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
        for (int i = 0; i < lanes.size(); i++) {
            lanes.get(i).finish(startPosition, laneNumbers.get(i) < laneCount);
        }
        BootMarker.write(disk, directory); // last: what a loss of power has torn must never seem to be of this run
    }
}
