package dev.natsbroker.broker.replication.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.vitals.DiskVitals;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** A log whose oldest file cannot be deleted goes on, but does not claim to have erased it. */
class UndeletableLogTest {

    private final LogStoreTest log = new LogStoreTest() {
        @Override
        Disk over(SimulatedDisk simulated) {
            return new DiskVitals(() -> 0).undeleted().over(simulated);
        }
    };

    @Test
    void shouldAppendAndOpenButNotErase() throws IOException {
        try (LogStore store = log.create()) {
            log.append(store, 1, 30);
            Path oldest =
                    LogSegment.list(log.disk, Path.of("/store/group")).get(0).path();
            log.disk.failDeletes(oldest::equals);
            store.forget(20, 0);
            assertThat(store.erase(25)).isFalse();
            log.append(store, 1, 10);
        }
        try (LogStore store = log.open()) {
            assertThat(store.durable()).isEqualTo(39);
            assertThat(store.erase(25)).isFalse();
        }
        log.disk.failDeletes(any -> false);
        try (LogStore store = log.open()) {
            assertThat(store.erase(25)).isTrue();
        }
    }
}
