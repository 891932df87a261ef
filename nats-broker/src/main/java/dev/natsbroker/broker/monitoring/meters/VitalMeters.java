package dev.natsbroker.broker.monitoring.meters;

import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.VitalSigns;
import dev.natsbroker.broker.vitals.DiskVitals;
import dev.natsbroker.broker.vitals.HeapUse;
import dev.natsbroker.broker.vitals.SyncTimes;
import java.time.Duration;
import java.util.Objects;

/** The vital signs of a server as meters. Lost links are among the {@link ServerMeters}. */
record VitalMeters(BrokerView view, MeterGroup meters) {
    void bind() {
        HeapUse heap = view.heapUse();
        meters.gauge("heap.live.bytes", "Heap in use after the last garbage collection", heap::liveBytes);
        meters.gauge("heap.max.bytes", "The limit of the heap", heap::maxBytes);
        VitalSigns signs = new VitalSigns(view);
        DiskVitals disk = signs.disk();
        if (disk != null) {
            bindDisk(meters.below("disk"), disk);
        }
        if (disk != null && signs.clocks() != null) {
            meters.gauge(
                    "commit.recent.seconds",
                    "The longest of the latest commits",
                    () -> seconds(disk.commits().timings().longest()));
            meters.gauge(
                    "clock.offset.seconds",
                    "The largest difference between this server's clock and that of another",
                    () -> largestOffset(signs));
        }
    }

    private static void bindDisk(MeterGroup ofDisk, DiskVitals disk) {
        SyncTimes syncs = disk.syncs();
        ofDisk.timer(
                "sync",
                "Syncs of all files of the store",
                () -> syncs.timings().count(),
                () -> syncs.timings().totalNanos());
        ofDisk.gauge(
                "sync.recent.seconds",
                "The longest of the latest syncs, including those that still run",
                () -> seconds(syncs.recent()));
        ofDisk.counter("failures", "Writes and syncs that have failed", disk::failures);
        ofDisk.gauge("writable", "0 while test writes fail", () -> disk.writeError() == null ? 1 : 0);
    }

    private static double largestOffset(VitalSigns signs) {
        return Objects.requireNonNull(signs.clocks()).others().values().stream()
                .mapToDouble(offset -> seconds(offset.abs()))
                .max()
                .orElse(0);
    }

    private static double seconds(Duration time) {
        return time.toNanos() / 1e9;
    }
}
