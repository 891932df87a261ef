package dev.natsbroker.broker.jetstream.simulation;

import dev.natsbroker.broker.jetstream.engine.FaultyServers;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/** Three to five servers with crashes, partitions, new leaders and moves. */
final class FaultyCluster implements FaultyServers {
    final Random random;

    private final ClusterSimulation cluster;
    private final World world;

    /** A server with a wrong clock only estimates the time of the others, so it may act a second early. */
    static FaultyCluster withRightClocks(long seed) {
        ClusterSimulation cluster = new ClusterSimulation(seed);
        cluster.world.clockErrorAtStart = Duration.ZERO;
        return new FaultyCluster(cluster, false);
    }

    FaultyCluster(long seed, boolean isEncrypted) {
        this(new ClusterSimulation(seed), isEncrypted);
    }

    private FaultyCluster(ClusterSimulation cluster, boolean isEncrypted) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.random = world.random;
        if (isEncrypted) {
            world.encrypting.addAll(List.of("S1", "S2", "S3", "S4", "S5"));
        }
        cluster.found();
    }

    @Override
    public void withFaults(int steps, List<String> streams, Runnable action) {
        for (int step = 0; step < steps; step++) {
            action.run();
            run(Duration.ofMillis(random.nextInt(world.any(List.of(5, 200)))));
            if (random.nextInt(10) == 0) {
                disturb(world.any(world.servers.values()), world.any(streams));
            }
        }
        run(Duration.ofSeconds(4));
        cluster.awaitHealth();
    }

    private void disturb(SimulatedServer server, String stream) {
        switch (random.nextInt(5)) {
            case 0 -> cluster.crash(server);
            case 1 -> cluster.endTerms();
            case 2 -> cluster.client.order("STREAM.LEADER.STEPDOWN." + stream, "");
            case 3 -> cluster.client.order("STREAM.PEER.REMOVE." + stream, "{'peer':'" + server.name + "'}");
            default -> {
                world.cutOff.add(server.name);
                world.after(Duration.ofSeconds(2), Runnable::run, () -> world.cutOff.remove(server.name));
            }
        }
    }

    @Override
    public void ask(String subject, List<String> headers, String body, Consumer<Answer> answers) {
        cluster.client.ask(subject, headers, body, passingTo(answers));
    }

    @Override
    public void publish(String subject, String reply, List<String> headers, String body, Consumer<Answer> answers) {
        cluster.client.ask(subject, reply, headers, body, passingTo(answers));
    }

    @Override
    public void send(String subject, byte[] payload, Consumer<Answer> answers) {
        cluster.client.send(subject, payload, passingTo(answers));
    }

    private static Consumer<SimulatedClient.Heard> passingTo(Consumer<Answer> answers) {
        return heard -> answers.accept(new Answer(heard.reply(), heard.headers(), heard.payload()));
    }

    @Override
    public void run(Duration time) {
        world.runFor(time);
    }

    @Override
    public long nanoTime() {
        return world.nanoTime();
    }

    @Override
    public long faults() {
        return cluster.faults();
    }

    void assertNoFaults() {
        cluster.assertNoFaults();
    }
}
