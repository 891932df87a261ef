package dev.natsbroker.broker.jetstream.simulation;

import dev.natsbroker.broker.jetstream.engine.AllFeaturesModel;
import dev.natsbroker.broker.jetstream.engine.CrashingServer;
import dev.natsbroker.broker.jetstream.engine.ProducerModel;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** The program that {@link ReproducibleRunTest} starts. Its arguments are runs, such as {@code CLUSTER:7}. */
final class TracedRuns {
    /** Begins the line before each run. */
    static final String HEADING = "run ";

    enum Kind {
        CLUSTER,
        PRODUCERS,
        ALL_FEATURES,
        SINGLE_SERVER
    }

    private TracedRuns() {}

    public static void main(String[] runs) throws IOException {
        for (String run : runs) {
            String[] parts = run.split(":", 2);
            System.out.println(HEADING + run);
            System.out.println("passed with " + run(Kind.valueOf(parts[0]), Long.parseLong(parts[1])));
        }
    }

    /** Returns the next random number, which tells whether two runs have drawn equally many. */
    private static long run(Kind kind, long seed) throws IOException {
        return switch (kind) {
            case CLUSTER -> withLedgers(seed);
            case ALL_FEATURES -> onReplicas(seed, cluster -> new AllFeaturesModel(cluster, cluster.random, 3).run());
            case PRODUCERS ->
                onReplicas(seed, cluster -> new ProducerModel(cluster, cluster.random).run(List.of(3, 1)));
            case SINGLE_SERVER -> onSingleServer(seed);
        };
    }

    private static long withLedgers(long seed) {
        ClusterSimulation cluster = new ClusterSimulation(seed);
        cluster.world.trace("acknowledged", cluster.run());
        return cluster.world.random.nextLong();
    }

    private static long onReplicas(long seed, Consumer<FaultyCluster> model) {
        FaultyCluster cluster = new FaultyCluster(seed, isEncrypted(seed));
        model.accept(cluster);
        cluster.assertNoFaults();
        return cluster.random.nextLong();
    }

    private static long onSingleServer(long seed) throws IOException {
        CrashingServer server = new CrashingServer(seed, isEncrypted(seed));
        new AllFeaturesModel(server, server.random, 1).run();
        server.stop();
        return server.random.nextLong();
    }

    private static boolean isEncrypted(long seed) {
        return seed % 3 == 0;
    }
}
