package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.operation.OperationState;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** Kills the first server that drives an operation in a certain state, even if that state lasts for no time. */
final class PowerCut {
    private final ClusterSimulation cluster;
    private final World world;
    private final String kind;
    private final String state;
    private SimulatedServer victim;

    /** Watches from now on. */
    PowerCut(ClusterSimulation cluster, String kind, String state) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.kind = kind;
        this.state = state;
        world.onClockReading = this::look;
    }

    /**
     * The states that are not final, as {@code /jsz} names them. A test that takes them from here fails for a new state that it does not reach.
     *
     * @param table the enum, below the package {@code jetstream}
     */
    static List<String> statesOf(String table) throws ClassNotFoundException {
        return Arrays.stream(Class.forName("dev.natsbroker.broker.jetstream." + table)
                        .getEnumConstants())
                .filter(state -> !((OperationState<?>) state).isFinal())
                .map(state -> state.toString().toLowerCase(Locale.ROOT))
                .toList();
    }

    static boolean isIn(SimulatedServer server, String kind, String state) {
        return server.isAlive()
                && server.operations().stream()
                        .anyMatch(
                                each -> each.kind().equals(kind) && each.state().equals(state));
    }

    private void look() {
        world.onClockReading = () -> {}; // the list reads the clock, too
        victim = world.servers.values().stream()
                .filter(server -> isIn(server, kind, state))
                .findFirst()
                .orElse(null);
        if (victim == null) {
            world.onClockReading = this::look;
        } else {
            world.tell("power cut of " + victim.name + " in " + state);
            victim.kill();
            victim.disk.takeImageAfter(0, true);
        }
    }

    /** Runs until the server is killed. */
    PowerCut await() {
        assertThat(world.runUntil(Duration.ofSeconds(30), () -> victim != null))
                .as("%s in state %s: %s", kind, state, world.story)
                .isTrue();
        return this;
    }

    /** Starts the server again two seconds after it is killed. */
    void restart() {
        await();
        world.runFor(Duration.ofSeconds(2));
        cluster.start(victim.name, victim.disk.image(true));
    }
}
