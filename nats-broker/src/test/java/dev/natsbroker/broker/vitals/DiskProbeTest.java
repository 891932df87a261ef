package dev.natsbroker.broker.vitals;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.runtime.ManualClock;
import dev.natsbroker.broker.runtime.Timers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DiskProbeTest implements Timers.Wakeup {
    private static final Path FOLDER = Path.of("/store/scratch");

    private final ManualClock clock = new ManualClock(Instant.EPOCH);
    private final SimulatedDisk disk = new SimulatedDisk(1);
    private final DiskVitals vitals = new DiskVitals(clock::nanoTime);

    @BeforeEach
    void startProbing() throws IOException {
        disk.createDirectories(FOLDER.getParent());
        new DiskProbe(vitals, vitals.watch(disk), FOLDER, Runnable::run).watch(new Timers(clock, this));
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            clock.advance(Duration.ofSeconds(1));
        }
    }

    @Test
    void shouldSyncTwiceAMinuteAndLeaveNoFile() {
        pass(130);

        assertThat(vitals.syncs().timings().count()).isEqualTo(4);
        assertThat(disk.files(any -> true)).isEmpty();
    }

    @Test
    void shouldNotProbeAStoreThatSyncs() {
        long before = disk.operations();

        for (int i = 0; i < 6; i++) {
            vitals.syncs().end(vitals.syncs().begin(), true);
            pass(20);
        }

        assertThat(disk.operations()).isEqualTo(before);
    }

    @Test
    void shouldReportNeitherOneFailureNorAFullDisk() {
        disk.failWrites(any -> true);
        pass(30);
        assertThat(vitals.failures()).isOne();
        assertThat(vitals.writeError()).isNull();

        disk.failWrites(any -> false);
        disk.lackSpaceFor(any -> true);
        pass(120);
        assertThat(vitals.writeError()).isNull();
    }

    @Override
    public void execute(Runnable task) {
        task.run();
    }

    @Override
    public Future<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return new CompletableFuture<>();
    }
}
