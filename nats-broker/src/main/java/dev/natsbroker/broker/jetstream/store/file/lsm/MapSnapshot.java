package dev.natsbroker.broker.jetstream.store.file.lsm;

import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a {@link DiskMap} at one moment: captured on the stream's lane, and written by another thread. The map is derived data, so a
 * checkpoint does not depend on it: without a manifest, the next start rebuilds the map.
 */
public final class MapSnapshot {

    private final RunFiles files;
    private final List<RunJob> flushes;
    private final List<RunInfo> runs;
    private final byte[] header;

    MapSnapshot(RunFiles files, List<RunJob> flushes, List<RunInfo> runs, byte[] header) {
        this.files = files;
        this.flushes = flushes;
        this.runs = runs;
        this.header = header;
    }

    /** Waits for the runs, and makes them durable with the manifest of a checkpoint. */
    public void write(long asset, long checkpoint, long position) throws IOException {
        List<RunInfo> all = allRuns();
        if (all != null) {
            writeManifest(files, new MapManifest(position, files.seed(), all, header).encode(asset), checkpoint);
        }
    }

    /** Like {@link #write}, for another store at position 0, which gets hard links to the runs. */
    public void export(Path streamDirectory, long asset, long checkpoint) throws IOException {
        List<RunInfo> all = allRuns();
        if (all == null) {
            return;
        }
        RunFiles target = files.in(streamDirectory);
        files.disk().createDirectories(target.directory());
        for (RunInfo run : all) {
            if (!files.disk().link(files.run(run.id()), target.run(run.id()))) {
                return;
            }
        }
        writeManifest(target, new MapManifest(0, files.seed(), all, header).encode(asset), checkpoint);
    }

    /** Null if a flush has failed, which the lane handles. */
    private @Nullable List<RunInfo> allRuns() {
        List<RunInfo> all = new ArrayList<>();
        try {
            for (RunJob flush : flushes) {
                all.add(flush.await());
            }
        } catch (IOException e) {
            return null;
        }
        all.addAll(runs);
        return all;
    }

    private static void writeManifest(RunFiles target, byte[] manifest, long checkpoint) throws IOException {
        try {
            FileFrame.replace(target.disk(), target.manifest(checkpoint), manifest);
            target.disk().syncDirectory(target.directory());
        } catch (DiskFullException | NoSuchFileException e) {
            // the checkpoint may free space, and must not fail for derived data
        }
    }
}
