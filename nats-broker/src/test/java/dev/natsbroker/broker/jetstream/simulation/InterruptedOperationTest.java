package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The server that drives a step-down or a move loses power in each of its states. */
@Tag("full")
class InterruptedOperationTest {

    private static final int MESSAGES = 12;
    private static final int PAYLOAD_BYTES = 400;

    private static void crashIn(String state, ClusterSimulation cluster) {
        World world = cluster.world;
        Supplier<Optional<SimulatedServer>> driver = () -> world.servers.values().stream()
                .filter(server -> server.isIn(state))
                .findAny();
        assertThat(world.runUntil(Duration.ofSeconds(30), () -> driver.get().isPresent()))
                .as("%s in %s", state, world.story)
                .isTrue();
        SimulatedServer server = driver.get().orElseThrow();
        server.kill();
        world.runFor(Duration.ofSeconds(2));
        cluster.start(server.name, server.disk.image(true));
    }

    private static void assertSettles(ClusterSimulation cluster) {
        cluster.world.runFor(Duration.ofSeconds(25));
        assertThat(cluster.world.servers.values())
                .allMatch(server -> server.figures().operations().isEmpty());
        assertThat(cluster.filesOfStreams()).noneMatch(file -> file.contains("waiting") || file.contains("former"));
        assertThat(cluster.world.faults).isEmpty();
    }

    private static void assertWhole(SharedGroup group) {
        group.fill("s", MESSAGES, MESSAGES + 1, PAYLOAD_BYTES);
        assertSettles(group.cluster);
        group.world
                .servers
                .keySet()
                .forEach(server ->
                        assertThat(group.client.sequencesAt(server, "s")).hasSize(MESSAGES + 1));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "draining",
                "freezing",
                "moving",
                "starting",
                "stopping",
                "exporting",
                "importing",
                "committing",
                "advancing",
                "abandoning"
            })
    void shouldKeepAStreamThatStepsDown(String state) {
        SharedGroup group = new SharedGroup(1, 3, 2_000);
        group.fill("s", 1, MESSAGES, PAYLOAD_BYTES);
        String successor = group.followersOf("s").get(0);
        if (state.equals("abandoning")) {
            group.world
                    .servers
                    .get(successor)
                    .disk
                    .failWrites(file -> file.toString().contains("waiting"));
        }

        group.orderStepDown("s", successor);
        crashIn(state, group.cluster);

        assertWhole(group);
    }

    @ParameterizedTest
    @ValueSource(strings = {"adding_group", "transferring_group"})
    void shouldKeepAStreamWhoseSuccessorLeadsNoGroup(String state) {
        SharedGroup group = new SharedGroup(1, 3, 2_000);
        group.fill("s", 1, MESSAGES, PAYLOAD_BYTES);
        String successor = group.followersOf("s").get(0);
        group.world.servers.get(successor).kill();
        group.world.runFor(Duration.ofSeconds(5));
        group.restart(successor, false);
        group.cluster.awaitHealth();
        group.world.runFor(Duration.ofSeconds(2));

        group.orderStepDown("s", successor);
        crashIn(state, group.cluster);

        assertWhole(group);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "surveying",
                "requesting_export",
                "stopping",
                "exporting",
                "importing",
                "committing",
                "advancing",
                "repairing",
                "copying_messages",
                "copying_deletions",
                "verifying",
                "copying_consumers"
            })
    void shouldCompleteAMove(String state) {
        MovingStream stream = new MovingStream(2, MESSAGES, PAYLOAD_BYTES);

        stream.orderReplacement();
        crashIn(state, stream.cluster);
        stream.publish(2);

        stream.awaitServers(stream.target);
        assertSettles(stream.cluster);
        stream.assertWholeOn(stream.target);
    }
}
