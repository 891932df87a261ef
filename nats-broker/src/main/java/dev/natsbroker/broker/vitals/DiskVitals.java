package dev.natsbroker.broker.vitals;

import dev.natsbroker.broker.disk.Disk;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** What is known of the disk of a store. Thread-safe. */
public final class DiskVitals {
    private final LongSupplier nanoTime;
    private final SyncTimes syncs;
    private final DiskWaits waits;
    private final RecentDurations commits = new RecentDurations();
    private final UndeletedFiles undeleted = new UndeletedFiles();
    private final AtomicLong failures = new AtomicLong();
    private volatile @Nullable String writeError;

    /** @param nanoTime the time in which the disk works */
    public DiskVitals(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.syncs = new SyncTimes(nanoTime);
        this.waits = new DiskWaits(nanoTime);
    }

    /** A disk that does the same, and is measured. */
    public Disk watch(Disk disk) {
        return new TimedDisk(disk, syncs, waits, failures::incrementAndGet);
    }

    public UndeletedFiles undeleted() {
        return undeleted;
    }

    public DiskWaits waits() {
        return waits;
    }

    public SyncTimes syncs() {
        return syncs;
    }

    /** How long the blocks that this server proposes take to reach the disks of a majority. */
    public RecentDurations commits() {
        return commits;
    }

    long nanoTime() {
        return nanoTime.getAsLong();
    }

    /** How many writes and syncs have failed since the start. */
    public long failures() {
        return failures.get();
    }

    /** Why nothing can be written; null if the disk works, or is only full. */
    public @Nullable String writeError() {
        return writeError;
    }

    void writeError(@Nullable String error) {
        writeError = error;
    }
}
