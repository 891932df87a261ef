package dev.natsbroker.broker.monitoring.vitals;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.monitoring.meters.BrokerMeters;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An idle single server notices when its disk or its heap goes bad, and when that has ended. */
class VitalChecksTest {
    private final FaultyMachine server = new FaultyMachine();

    VitalChecksTest() throws IOException {}

    @AfterEach
    void stop() {
        server.close();
    }

    private double gauge(String name) {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        try (BrokerMeters meters = new BrokerMeters(server.view())) {
            meters.bindTo(registry);
            return registry.get("nats.broker." + name).gauge().value();
        }
    }

    @Test
    void shouldFindASlowDisk() {
        server.delay = Duration.ofMillis(600);
        server.passUntil("warning: The disk of S is slow");
        assertThat(gauge("disk.sync.recent.seconds")).isGreaterThanOrEqualTo(0.6);

        server.delay = Duration.ZERO;
        server.passUntil();
    }

    @Test
    void shouldFindADiskThatCannotBeWritten() {
        server.disk.failWrites(any -> true);
        server.passUntil("problem: The disk of S cannot be written");
        assertThat(gauge("disk.writable")).isZero();

        server.disk.failWrites(any -> false);
        server.passUntil();
        assertThat(gauge("disk.writable")).isOne();
    }

    @Test
    void shouldFindAFileThatCannotBeDeletedAndSpareItsSuccessor() throws IOException {
        Disk disk = server.view().jetStream().engine().setup().disk();
        Path file = Path.of("/store/needless");
        disk.open(file).close();
        server.disk.failDeletes(file::equals);
        disk.discard(file);
        server.passUntil("warning: Server S cannot delete files");

        server.disk.failDeletes(any -> false);
        disk.open(file).close();
        server.passUntil();
        assertThat(server.disk.exists(file)).isTrue();
    }

    @Test
    void shouldFindAHeapThatCollectionsDoNotFree() {
        server.liveHeap.set(90 << 20);
        server.passUntil("warning: Server S is short of heap");
        assertThat(gauge("heap.live.bytes")).isEqualTo(90 << 20);

        server.liveHeap.set(70 << 20); // and the rest is garbage
        server.passUntil();
    }
}
