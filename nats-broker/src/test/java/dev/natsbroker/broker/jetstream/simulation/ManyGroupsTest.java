package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.cluster.ClusterFigures;
import dev.natsbroker.broker.replication.ServerBudget;
import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three servers with a group for each of their lanes, as release 0.7.0 has made them on large nodes. */
@Tag("full")
@Seeded
class ManyGroupsTest {

    private static final int MANY = 32;
    private static final int CHECKPOINT_BYTES = 20_000;
    private static final String BODY = ".".repeat(1_000);

    private final ClusterSimulation cluster = new ClusterSimulation(Seeds.or(1), List.of(3));
    private final World world = cluster.world;
    private final SimulatedClient client = cluster.client;
    private List<String> streams = List.of();

    @AfterEach
    void expectNoFaults() {
        assertThat(world.faults).isEmpty();
    }

    private void found(int groups) {
        world.lanes = () -> groups;
        world.checkpointBytes = List.of(CHECKPOINT_BYTES);
        world.fullGroupsOnDisk = ServerBudget.USUAL_GROUPS;
        world.clockErrorAtStart = Duration.ZERO;
        cluster.found();
        streams = IntStream.range(0, groups).mapToObj(number -> "s" + number).toList();
        streams.forEach(this::create);
        assertThat(groups()).hasSize(groups);
        world.runFor(Duration.ofSeconds(62)); // each replica writes a checkpoint
    }

    private void create(String stream) {
        client.insist(
                "STREAM.CREATE." + stream,
                "{'name':'%s','num_replicas':3,'allow_direct':true,'duplicate_window':%d}"
                        .formatted(stream, Duration.ofDays(1).toNanos()),
                any -> true);
    }

    private List<ClusterFigures.Group> groups() {
        cluster.awaitHealth();
        return world.servers.get("S1").figures().groups();
    }

    private void publish(List<String> to, int from, int last) {
        for (int number = from; number <= last; number++) {
            List<String> id = List.of("Nats-Msg-Id: " + number);
            for (String stream : to) {
                client.gather(
                        "message " + number + " of " + stream,
                        answers -> client.ask(stream, id, BODY, answers),
                        ack -> !ack.hasStatus(503) && !ack.json().has("error"));
            }
        }
        world.runFor(Duration.ofSeconds(1));
    }

    private long bytesSinceCheckpoints() {
        return groups().stream()
                .mapToLong(group -> group.status().checkpoint().bytesSince())
                .sum();
    }

    @Test
    void shouldLeaveEachOfTheUsualGroupsItsWholeLog() {
        found(3);

        publish(streams, 1, 15);

        assertThat(bytesSinceCheckpoints()).isGreaterThan(3 * 15 * BODY.length());
    }

    @Test
    void shouldLeaveOneBusyGroupItsWholeLog() {
        found(MANY);
        publish(streams, 1, 1);

        publish(List.of("s0"), 2, 15);

        assertThat(bytesSinceCheckpoints()).isGreaterThan((MANY + 14) * BODY.length());
    }

    @Test
    void shouldWriteCheckpointsSoonerWhenManyGroupsAreBusy() {
        found(MANY);

        publish(streams, 1, 8);

        assertThat(bytesSinceCheckpoints()).isLessThanOrEqualTo(ServerBudget.USUAL_GROUPS * CHECKPOINT_BYTES);
    }

    /** The row of {@code BystanderTest} that needs a cluster: all other groups fill their part of the budgets, and one server lags. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldServeAQuietGroupBesideBusyOnesAndASlowServer(boolean isTrickling) {
        found(2 * ServerBudget.USUAL_GROUPS);
        if (isTrickling) {
            world.syncTimes.put("S3", Duration.ofSeconds(1));
        } else {
            world.cutOff.add("S3");
        }
        publish(streams, 1, 1);

        for (int number = 2; number <= 6; number++) {
            for (String busy : streams.subList(1, streams.size())) {
                IntStream.range(0, 20).forEach(i -> client.ask(busy, List.of(), BODY, ack -> {}));
            }
            publish(List.of("s0"), number, number);
        }

        assertThat(client.insist("STREAM.INFO.s0", "", any -> true)
                        .at("/state/messages")
                        .asInt())
                .isEqualTo(6);
    }

    @Test
    void shouldKeepAllGroupsWithFewerLanesAndWithManyAgain() {
        found(MANY);
        publish(streams, 1, 2);

        restart("S1", 1, 3);
        restart("S2", 2, 4);
        restart("S3", 4, 5);
        create("later");
        publish(List.of("later"), 1, 1);
        assertThat(groups()).hasSize(MANY);
        restart("S1", MANY, 6);
        restart("S2", MANY, 7);
        restart("S3", MANY, 8);

        world.runFor(Duration.ofSeconds(5)); // followers begin to answer direct gets
        for (SimulatedServer server : world.servers.values()) {
            assertThat(streams)
                    .allSatisfy(stream -> assertThat(client.sequencesAt(server.name, stream))
                            .as("%s on %s", stream, server.name)
                            .containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L));
        }
    }

    /** Each stream gets the message with this number while the server is down. */
    private void restart(String server, int lanes, int number) {
        world.servers.get(server).kill();
        publish(streams, number, number);
        world.lanes = () -> lanes;
        cluster.start(server, world.servers.get(server).disk.image(number % 2 == 0));
        cluster.awaitHealth();
    }
}
