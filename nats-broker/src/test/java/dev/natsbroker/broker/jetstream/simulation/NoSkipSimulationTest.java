package dev.natsbroker.broker.jetstream.simulation;

import dev.natsbroker.broker.jetstream.engine.CrashingServer;
import dev.natsbroker.broker.jetstream.engine.DelayModel;
import dev.natsbroker.broker.jetstream.engine.NoSkipModel;
import dev.natsbroker.broker.runtime.Sweep;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;

/** The scenarios of {@link NoSkipModel}, on one server and on replicas. */
@Tag("full")
class NoSkipSimulationTest {
    @Sweep(4)
    void shouldCopyEveryJobAlthoughTheConsumerIsReset(long seed) throws IOException {
        run(seed, model -> model.resetConsumer(seed % 2 == 0));
    }

    @Sweep(3)
    void shouldSkipNothingOfAnOriginThatIsCreatedAgain(long seed) throws IOException {
        run(seed, NoSkipModel::createOriginAgain);
    }

    @Sweep(4)
    void shouldCopyEachMessageOfManySourcesOnce(long seed) throws IOException {
        List<String> removals = List.of(",'max_msgs':1", ",'retention':'interest'", ",'max_age':1000000000", "");
        run(seed, model -> model.removeCopiesOfManySources(removals.get(Math.floorMod(seed, 4))));
    }

    @Sweep(3)
    void shouldKeepDeniedJobsForAnotherReader(long seed) throws IOException {
        run(seed, model -> model.denyReader(List.of("explicit", "all", "none").get(Math.floorMod(seed, 3))));
    }

    @Sweep(3)
    void shouldDeliverEachDelayedMessageOnce(long seed) throws IOException {
        String retention = List.of("limits", "interest", "workqueue").get(Math.floorMod(seed, 3));
        CrashingServer server = new CrashingServer(seed, false);
        DelayModel.run(server, server.random, 1, retention);
        server.stop();
        FaultyCluster cluster = FaultyCluster.withRightClocks(seed);
        DelayModel.run(cluster, cluster.random, 3, retention);
        cluster.assertNoFaults();
    }

    private static void run(long seed, Consumer<NoSkipModel> scenario) throws IOException {
        CrashingServer server = new CrashingServer(seed, false);
        scenario.accept(new NoSkipModel(server, server.random, 1));
        server.stop();
        FaultyCluster cluster = new FaultyCluster(seed, false);
        scenario.accept(new NoSkipModel(cluster, cluster.random, 3));
        cluster.assertNoFaults();
    }
}
