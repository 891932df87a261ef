package dev.natsbroker.broker.jetstream.simulation;

import dev.natsbroker.broker.jetstream.engine.KeyedWorkModel;
import dev.natsbroker.broker.runtime.Sweep;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;

/** The rules of {@link KeyedWorkModel} on replicas, through crashes, partitions, new leaders and moves. */
class ReplicatedKeyedWorkTest implements KeyedWorkModel.Servers {
    private ClusterSimulation cluster;
    private World world;

    @Sweep(6)
    void shouldKeepOrderAndEachPoisonMessageInOnePlace(long seed) {
        cluster = new ClusterSimulation(seed).found();
        world = cluster.world;
        KeyedWorkModel model = new KeyedWorkModel(this, world.random);
        model.create(3, seed % 2 == 0 ? "limits" : "workqueue");

        withFaults(200, model::work);
        model.auditDeadLetters();
        withFaults(50, () -> {
            model.redrive();
            model.work();
        });

        model.auditRedrive();
        cluster.assertNoFaults();
    }

    private void withFaults(int steps, Runnable action) {
        for (int step = 0; step < steps; step++) {
            action.run();
            run(Duration.ofMillis(world.random.nextInt(world.any(List.of(5, 200)))));
            if (world.random.nextInt(10) == 0) {
                disturb(world.any(world.servers.values()), world.any(List.of("jobs", "dead")));
            }
        }
        run(Duration.ofSeconds(4));
        cluster.awaitHealth();
    }

    private void disturb(SimulatedServer server, String stream) {
        switch (world.random.nextInt(5)) {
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
    public void ask(String subject, String body, BiConsumer<String, String> answers) {
        cluster.client.ask(subject, List.of(), body, heard -> answers.accept(heard.reply(), heard.payload()));
    }

    @Override
    public void run(Duration time) {
        world.runFor(time);
    }
}
