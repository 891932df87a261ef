package dev.natsbroker.broker.jetstream.engine.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.disk.PowerCutError;
import dev.natsbroker.broker.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestoredStoreTest {
    private static final Path DATA = Path.of("/data/jetstream");
    private static final Path CLUSTER = DATA.resolve("cluster");
    private static final Path REQUEST = Path.of("/data/restore-pending");
    private static final List<Path> GENERATIONS =
            List.of(CLUSTER.resolve("1f/meta/log/generations"), CLUSTER.resolve("1f/group/log/generations"));
    private static final List<Path> OTHERS = List.of(
            CLUSTER.resolve("identity"),
            CLUSTER.resolve("1f/meta/log/vote"),
            CLUSTER.resolve("1f/new/data/generations"));

    @Test
    void shouldLeaveAStoreAloneWithoutARequest() throws IOException {
        SimulatedDisk disk = new SimulatedDisk(1);
        create(disk, GENERATIONS);

        assertThat(prepare(disk)).isFalse();
        assertThat(GENERATIONS).allMatch(disk::exists);
    }

    @Test
    void shouldOnlyDeleteTheRequestOfASingleServer() throws IOException {
        SimulatedDisk disk = new SimulatedDisk(1);
        create(disk, List.of(REQUEST));

        assertThat(prepare(disk)).isTrue();
        assertThat(prepare(disk.crash())).isFalse();
    }

    @Test
    void shouldFinishAfterAPowerFailureAtAnyPoint() throws IOException {
        for (int seed = 0; seed < 200; seed++) {
            SimulatedDisk disk = new SimulatedDisk(seed);
            create(disk, GENERATIONS);
            create(disk, OTHERS);
            create(disk, List.of(REQUEST));
            disk.cutPowerAfter(seed % 10);
            boolean isInterrupted = catchThrowableOfType(PowerCutError.class, () -> prepare(disk)) != null;
            SimulatedDisk restarted = disk.crash();

            if (isInterrupted) {
                prepare(restarted);
            }

            assertThat(restarted.crash().files(any -> true)).as("seed %s", seed).hasSameElementsAs(OTHERS);
        }
    }

    private static boolean prepare(SimulatedDisk disk) throws IOException {
        return RestoredStore.prepareIfRequested(disk, DATA, CLUSTER);
    }

    private static void create(SimulatedDisk disk, List<Path> files) throws IOException {
        for (Path file : files) {
            Folders.make(disk, file.getParent());
            disk.open(file).close();
            disk.syncDirectory(file.getParent());
        }
    }
}
