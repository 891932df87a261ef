package dev.natsbroker.broker.jetstream.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.engine.disk.StoreRoot;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class NewStoreDirectoryTest {
    @Test
    void shouldOutliveAPowerCutWithAllParentsThatItNeeded() throws IOException {
        Path root = Path.of("/a/b/c/jetstream");
        for (long seed = 1; seed <= 20; seed++) {
            SimulatedDisk disk = new SimulatedDisk(seed);

            StoreRoot.open(disk, root).close();

            assertThat(disk.crash().isDirectory(root)).as("seed %d", seed).isTrue();
        }
    }
}
