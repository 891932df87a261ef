package dev.natsbroker.broker.monitoring;

import dev.natsbroker.broker.disk.SimulatedDisk;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test a {@link ConsumerScenario} on a disk in memory. */
abstract class ConsumerScenarioFixture {

    final SimulatedDisk disk = new SimulatedDisk(1);
    ConsumerScenario server;

    @BeforeEach
    final void startScenario(@TempDir Path folder) {
        server = new ConsumerScenario(folder, disk);
    }

    @AfterEach
    final void stopScenario() {
        server.close();
    }
}
