package dev.natsbroker.broker.jetstream.simulation;

import dev.natsbroker.broker.jetstream.engine.RestoreModel;
import dev.natsbroker.broker.runtime.Sweep;
import java.io.IOException;
import org.junit.jupiter.api.Tag;

/** The scenarios of {@link RestoreModel}. */
@Tag("full")
class RestoreSimulationTest {
    @Sweep(8)
    void shouldCopyEachMessageOfARestoredOriginOnce(long seed) throws IOException {
        RestoreModel.onTwoServers(seed).restoreLog(seed % 4 == 0);
    }

    @Sweep(4)
    void shouldCopyEachJobOfARestoredWorkQueueOnce(long seed) throws IOException {
        RestoreModel.onTwoServers(seed).restoreWorkQueue();
    }

    @Sweep(2)
    void shouldGoOnWhereTheBackupOfAnEmptyCopyWas(long seed) throws IOException {
        RestoreModel.onTwoServers(seed).restoreEmptyCopy();
    }

    @Sweep(3)
    void shouldDoTheSameInACluster(long seed) {
        FaultyCluster cluster = new FaultyCluster(seed, false);
        RestoreModel model = RestoreModel.inCluster(cluster, cluster.random);
        switch (Math.floorMod(seed, 3)) {
            case 0 -> model.restoreLog(seed % 2 == 0);
            case 1 -> model.restoreWorkQueue();
            default -> model.restoreEmptyCopy();
        }
        cluster.assertNoFaults();
    }
}
