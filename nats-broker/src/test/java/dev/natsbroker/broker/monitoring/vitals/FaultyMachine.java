package dev.natsbroker.broker.monitoring.vitals;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.findings.Findings;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.ManualClock;
import dev.natsbroker.broker.runtime.Slf4jLog;
import dev.natsbroker.broker.server.BrokerRuntime;
import dev.natsbroker.broker.server.service.Environment;
import dev.natsbroker.broker.server.service.Interceptors;
import dev.natsbroker.broker.server.service.Machine;
import dev.natsbroker.broker.vitals.HeapUse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

/** A broker with JetStream whose disk, heap and time a test controls. */
final class FaultyMachine extends Machine implements AutoCloseable {
    final SimulatedDisk disk = new SimulatedDisk(1);
    final AtomicLong liveHeap = new AtomicLong();

    /** The time that each operation of the disk takes. */
    volatile Duration delay = Duration.ZERO;

    private final ManualClock clock = new ManualClock(Instant.parse("2026-01-02T00:00:00Z"));
    private final AtomicLong delayed = new AtomicLong();
    private final BrokerRuntime runtime;

    FaultyMachine() throws IOException {
        disk.observe(() -> delayed.addAndGet(delay.toNanos()));
        BrokerOptions options = BrokerOptions.builder()
                .host("127.0.0.1")
                .port(0)
                .serverName("S")
                .jetStream(js -> js.enabled(true)
                        .storeDirectory(Path.of("/store"))
                        .maxFileBytes(1 << 20)
                        .lanes(1))
                .build();
        runtime = new BrokerRuntime(
                options, new Environment(clock, new Random(1), new Slf4jLog(), disk, this, Interceptors.NONE), null);
        runtime.start(null);
    }

    @Override
    public long nanoTime() {
        return clock.nanoTime() + delayed.get();
    }

    @Override
    public HeapUse heap() {
        return new HeapUse(100 << 20, () -> 99 << 20, liveHeap::get);
    }

    BrokerView view() {
        return runtime.view();
    }

    List<String> findings() {
        return new Findings(view())
                .ofSystem().stream()
                        .map(found -> found.severity().label() + ": " + found.title())
                        .toList();
    }

    void pass(Duration time) {
        clock.advance(time);
        view().jetStream().engine().setup().control().ask(() -> true).join();
    }

    /** Lets time pass until there are exactly these findings. */
    void passUntil(String... wanted) {
        Await.until(() -> List.of(wanted) + " instead of " + findings(), () -> {
            pass(Duration.ofSeconds(2));
            return findings().equals(List.of(wanted));
        });
    }

    @Override
    public void close() {
        runtime.stop();
    }
}
