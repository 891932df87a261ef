package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.transport.simulation.Line;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Breaks a {@link SimulatedNetwork} as chance says. */
final class RandomFaults {
    private final SimulatedNetwork network;
    private final RandomGenerator random;
    private final Consumer<String> story;
    private final Consumer<SimulatedServer> beforeEnd;

    /** @param beforeEnd is notified of a server that is about to end */
    RandomFaults(SimulatedNetwork network, Consumer<String> story, Consumer<SimulatedServer> beforeEnd) {
        this.network = network;
        this.random = network.scheduler().random();
        this.story = story;
        this.beforeEnd = beforeEnd;
    }

    void strike() {
        switch (random.nextInt(11)) {
            case 0, 1, 2 -> breakLine("cut ", line -> line.cut(untilNoticed(), untilNoticed()));
            case 3, 4 -> breakLine("hold ", Line::hold);
            case 5 -> partition();
            case 6 -> pause();
            case 7 -> replaceRemotes();
            default ->
                endOrStart(
                        network.servers().get(random.nextInt(network.servers().size())));
        }
    }

    private void breakLine(String how, Consumer<Line> fault) {
        List<Line> lines = network.lines();
        if (!lines.isEmpty()) {
            // The newest one may be in the middle of its handshake.
            Line line = lines.get(random.nextInt(4) == 0 ? lines.size() - 1 : random.nextInt(lines.size()));
            story.accept(how + line);
            fault.accept(line);
        }
    }

    /** Sometimes the other end has connected again by then. */
    private Duration untilNoticed() {
        return Duration.ofMillis(random.nextInt(3) == 0 ? random.nextInt(5_000) : 0);
    }

    /** Some servers may be on neither side, and reach both. */
    private void partition() {
        List<List<SimulatedServer>> sides = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        int used = 2 + random.nextInt(2);
        network.servers().forEach(server -> sides.get(random.nextInt(used)).add(server));
        story.accept("separate " + sides.get(0) + " from " + sides.get(1));
        sides.get(0).forEach(one -> sides.get(1).forEach(other -> network.separate(one, other)));
    }

    /** Sometimes so long that servers give up the connections on which nothing arrives. */
    private void pause() {
        Duration time = Duration.ofMillis(random.nextInt(random.nextInt(3) == 0 ? 150_000 : 5_000));
        story.accept("wait " + time);
        network.pass(time);
    }

    /** Two reloads remove the remotes of a server, and add them again. */
    private void replaceRemotes() {
        List<SimulatedServer> dialing = network.running().stream()
                .filter(server -> server.conf().contains("remotes: [{"))
                .toList();
        if (!dialing.isEmpty()) {
            SimulatedServer server = dialing.get(random.nextInt(dialing.size()));
            story.accept("replace the remotes of " + server);
            String whole = server.conf();
            server.reload(conf -> conf.replaceAll("remotes: \\[.*]", "remotes: []"));
            network.scheduler().takeSteps(random.nextInt(1 << random.nextInt(8)));
            server.reload(conf -> whole);
        }
    }

    private void endOrStart(SimulatedServer server) {
        boolean starts = !server.isRunning() || random.nextBoolean();
        if (server.isRunning()) {
            end(server);
        }
        if (starts) {
            story.accept("start " + server);
            server.start();
        }
    }

    private void end(SimulatedServer server) {
        beforeEnd.accept(server);
        if (random.nextBoolean()) {
            story.accept("stop " + server);
            server.stop();
        } else {
            story.accept("take the power of " + server);
            server.losePower();
        }
    }
}
