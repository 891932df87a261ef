package dev.natsbroker.broker.vitals;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.disk.LostWritesException;
import dev.natsbroker.broker.runtime.Timers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Proves that the store can be written, with one page that is written, synced and deleted. It does so when nothing was synced for half a minute,
 * and every two seconds while the disk is slow or fails, so that an idle server also learns when that ends. Owned by the thread of its timers,
 * and by the background thread while a probe runs.
 */
public final class DiskProbe {
    private static final long REVIEW_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int FAILURES_TO_REPORT = 3;
    private static final int PAGE_BYTES = 4096;

    private final DiskVitals vitals;
    private final Disk disk;
    private final Path folder;
    private final Executor background;
    private volatile boolean isRunning;
    private volatile boolean isStopped;
    private long knownSyncs;
    private long knownFailures;
    private long syncedAt;
    private long probedAt;
    private int failedProbes;

    /**
     * @param disk one that {@code vitals} watches
     * @param folder for temporary files, directly in the store
     */
    public DiskProbe(DiskVitals vitals, Disk disk, Path folder, Executor background) {
        this.vitals = vitals;
        this.disk = disk;
        this.folder = folder;
        this.background = background;
        this.syncedAt = vitals.nanoTime();
        this.probedAt = syncedAt;
    }

    /** Probes from now on; called on the thread of {@code timers}. */
    public void watch(Timers timers) {
        if (isStopped) {
            return;
        }
        timers.after(REVIEW_NANOS, () -> watch(timers));
        boolean isSlow = vitals.syncs().isSlow(); // also while a probe hangs: asking ends a period
        long now = vitals.nanoTime();
        if (!isRunning && (isIdle(now) || isSlow || isSuspect()) && now - probedAt >= REVIEW_NANOS / 2) {
            isRunning = true;
            probedAt = now;
            background.execute(this::probe);
        }
    }

    private boolean isIdle(long now) {
        long syncs = vitals.syncs().timings().count();
        if (syncs != knownSyncs) {
            knownSyncs = syncs;
            syncedAt = now;
        }
        return now - syncedAt >= IDLE_NANOS && now - probedAt >= IDLE_NANOS;
    }

    private boolean isSuspect() {
        return failedProbes > 0
                || vitals.failures() != knownFailures
                || vitals.syncs().recent().compareTo(SyncTimes.SLOW) >= 0;
    }

    private void probe() {
        String error = null;
        try {
            write();
        } catch (IOException e) {
            error = isLackOfSpace(e) ? null : Objects.requireNonNullElse(e.getMessage(), e.toString());
        } finally {
            failedProbes = error == null ? 0 : failedProbes + 1;
            vitals.writeError(failedProbes >= FAILURES_TO_REPORT ? error : null);
            knownFailures = vitals.failures();
            isRunning = false;
        }
    }

    private static boolean isLackOfSpace(IOException failure) {
        return failure instanceof DiskFullException
                || (failure instanceof LostWritesException lost && lost.isLackOfRoom());
    }

    private void write() throws IOException {
        Path store = Objects.requireNonNull(folder.getParent());
        if (!disk.exists(store)) { // and must not be made anew, where a volume was
            throw DiskFile.displaced(store);
        }
        disk.createDirectories(folder);
        Path path = folder.resolve("probe");
        try (DiskFile file = disk.open(path)) {
            file.write(ByteBuffer.allocate(PAGE_BYTES), 0);
            file.force();
        }
        disk.delete(path);
    }

    /** Begins no further probe. Any thread. */
    public void stop() {
        isStopped = true;
    }
}
