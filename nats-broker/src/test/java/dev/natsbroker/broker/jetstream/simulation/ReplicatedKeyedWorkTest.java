package dev.natsbroker.broker.jetstream.simulation;

import dev.natsbroker.broker.jetstream.engine.AllFeaturesModel;
import dev.natsbroker.broker.jetstream.engine.KeyedWorkModel;
import dev.natsbroker.broker.runtime.Sweep;
import org.junit.jupiter.api.Tag;

/** The rules of {@link KeyedWorkModel} and {@link AllFeaturesModel} on replicas. */
@Tag("full")
class ReplicatedKeyedWorkTest {
    @Sweep(value = 6, varied = 2)
    void shouldKeepOrderAndEachPoisonMessageInOnePlace(long seed) {
        FaultyCluster cluster = new FaultyCluster(seed, false);

        new KeyedWorkModel(cluster, cluster.random).run(3, seed % 2 == 0 ? "limits" : "workqueue", seed / 2 % 2 == 1);

        cluster.assertNoFaults();
    }

    @Sweep(value = 8, varied = 3)
    void shouldAccountForEveryMessageWithAllFeaturesTogether(long seed) {
        FaultyCluster cluster = new FaultyCluster(seed, seed % 3 == 0);

        new AllFeaturesModel(cluster, cluster.random, 3).run();

        cluster.assertNoFaults();
    }
}
