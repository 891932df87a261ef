package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.cluster.ClusterNode;
import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The server that drives a step-down, a move or a leadership transfer loses power in each of its states. */
@Tag("full")
@Seeded
class InterruptedOperationTest {
    private static final int MESSAGES = 12;
    private static final int PAYLOAD_BYTES = 400;

    static List<String> stepDownStates() throws ClassNotFoundException {
        return PowerCut.statesOf("cluster.StepDown$Step");
    }

    static List<String> exportStates() throws ClassNotFoundException {
        return PowerCut.statesOf("cluster.ExportStage$Step");
    }

    static List<String> copyStates() throws ClassNotFoundException {
        return PowerCut.statesOf("cluster.CopyStage$Step");
    }

    static List<String> transferStates() throws ClassNotFoundException {
        return PowerCut.statesOf("cluster.GroupTransfer$Step");
    }

    private static SharedGroup filledGroup() {
        SharedGroup group = new SharedGroup(Seeds.or(1), 3, 2_000);
        group.fill("s", 1, MESSAGES, PAYLOAD_BYTES);
        return group;
    }

    private static void failExports(SimulatedServer server, boolean fails) {
        server.disk.failWrites(file -> fails && file.toString().contains("waiting"));
    }

    private static void assertWhole(SharedGroup group) {
        group.fill("s", MESSAGES, MESSAGES + 1, PAYLOAD_BYTES);
        group.cluster.assertSettles();
        group.world
                .servers
                .keySet()
                .forEach(server ->
                        assertThat(group.client.sequencesAt(server, "s")).hasSize(MESSAGES + 1));
    }

    private static void assertArrives(MovingStream stream) {
        stream.publish(2);
        stream.awaitServers(stream.target);
        stream.cluster.assertSettles();
        stream.assertWholeOn(stream.target);
    }

    private static void awaitMoveIn(String state, World world) {
        assertThat(world.runUntil(
                        Duration.ofSeconds(30),
                        () -> world.servers.values().stream().anyMatch(server -> PowerCut.isIn(server, "move", state))))
                .isTrue();
    }

    @ParameterizedTest
    @MethodSource("stepDownStates")
    void shouldKeepAStreamWhoseOldLeaderFails(String state) {
        SharedGroup group = filledGroup();
        String successor = group.followersOf("s").get(0);
        if (state.endsWith("_group")) { // the successor leads no group after its restart
            group.world.servers.get(successor).kill();
            group.world.runFor(Duration.ofSeconds(5));
            group.restart(successor, false);
            group.cluster.awaitHealth();
            group.world.runFor(Duration.ofSeconds(2));
            group.world.outvoted.add(successor); // nor a new one
        }

        group.orderStepDown("s", successor);
        PowerCut cut = new PowerCut(group.cluster, "step-down", state).await();
        group.world.outvoted.clear();
        cut.restart();

        assertWhole(group);
    }

    @ParameterizedTest
    @MethodSource("exportStates")
    void shouldKeepAStreamWhoseSuccessorFails(String state) {
        SharedGroup group = filledGroup();
        String successor = group.followersOf("s").get(0);
        failExports(group.world.servers.get(successor), state.equals("abandoning"));

        group.orderStepDown("s", successor);
        new PowerCut(group.cluster, "move in place", state).restart();

        assertWhole(group);
    }

    @ParameterizedTest
    @MethodSource("transferStates")
    void shouldKeepTheStreamsOfAGroupWhoseLeaderFailsWhileItLeaves(String state) {
        SharedGroup group = filledGroup();

        group.world.servers.get(group.leaderOf("s")).order(ClusterNode::leave);
        new PowerCut(group.cluster, "leadership transfer", state).restart();

        assertWhole(group);
    }

    @ParameterizedTest
    @MethodSource("exportStates")
    void shouldCompleteAMoveThatIsInterruptedWhileItExports(String state) {
        MovingStream stream = new MovingStream(Seeds.or(2), MESSAGES, PAYLOAD_BYTES);
        stream.world.servers.values().forEach(server -> failExports(server, state.equals("abandoning")));

        stream.orderReplacement();
        new PowerCut(stream.cluster, "move", state).restart();
        stream.world.servers.values().forEach(server -> failExports(server, false));

        assertArrives(stream);
    }

    @ParameterizedTest
    @MethodSource("copyStates")
    void shouldCompleteAMoveThatIsInterruptedWhileItCopies(String state) {
        MovingStream stream = new MovingStream(Seeds.or(2), MESSAGES, PAYLOAD_BYTES);
        World world = stream.world;
        SimulatedServer newServer = world.servers.get(stream.newServer);

        stream.orderReplacement();
        switch (state) {
            case "advancing" -> awaitMoveIn("copying_deletions", world); // the export has such a state, too
            case "restarting" -> {
                newServer.losesRepairs = true;
                awaitMoveIn("repairing", world);
                stream.erase(5);
                newServer.losesRepairs = false;
            }
            case "retrying" -> {
                awaitMoveIn("copying_deletions", world);
                world.servers.values().forEach(server -> server.losesCalls = true);
                if (world.servers.values().stream()
                        .anyMatch(server ->
                                server.isMetaLeader() && PowerCut.isIn(server, "move", "copying_deletions"))) {
                    stream.cluster.logOf("meta").endTerm(); // its calls to itself are not lost
                }
            }
            default -> {}
        }
        new PowerCut(stream.cluster, "move", state).restart();
        world.servers.values().forEach(server -> server.losesCalls = false);

        assertArrives(stream);
    }
}
