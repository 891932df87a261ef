package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A stream that steps down leaves its group, without its neighbours and without a copy of its messages. */
@Tag("full")
@Seeded
class StreamStepDownTest {
    private static final int MESSAGES = 200;
    private static final int PAYLOAD_BYTES = 2_000;
    private static final Duration CHECKPOINT_TIME = Duration.ofSeconds(70);

    private final SharedGroup group = start(Seeds.or(761));
    private final World world = group.world;
    private final SimulatedClient client = group.client;

    /** With right clocks, since leaders avoid a wrong one. */
    private static SharedGroup start(long seed) {
        return new SharedGroup(seed, 3, 4_000, world -> world.clockErrorAtStart = Duration.ZERO);
    }

    @AfterEach
    void expectNoFaults() {
        assertThat(world.faults)
                .filteredOn(fault -> !fault.contains("is damaged and is repaired"))
                .isEmpty();
    }

    /** The first request has to succeed. */
    private void stepDown(String stream, String request) {
        world.runFor(Duration.ofSeconds(2)); // followers become current
        List<SimulatedClient.Heard> answers = new ArrayList<>();
        client.ask("$JS.API.STREAM.LEADER.STEPDOWN." + stream, List.of(), request, answers::add);
        world.runUntil(Duration.ofSeconds(10), () -> !answers.isEmpty());
        assertThat(answers)
                .singleElement()
                .matches(answer -> answer.json().path("success").asBoolean(false));
    }

    private void stepDownTo(String next) {
        stepDown("s", "{'placement':{'preferred':'" + next + "'}}");
        assertThat(group.leaderOf("s")).isEqualTo(next);
    }

    private void stepDown() {
        stepDownTo(group.followersOf("s").get(0));
    }

    @Test
    void shouldLeaveTheNeighbourItsLeaderAndItsAtomicBatch() {
        JsonNode before = group.info(group.neighbour).path("cluster");
        group.publish(group.neighbour, "", "Nats-Batch-Id: b", "Nats-Batch-Sequence: 1");

        stepDown();

        JsonNode end = group.publish(
                        group.neighbour, "", "Nats-Batch-Id: b", "Nats-Batch-Sequence: 2", "Nats-Batch-Commit: 1")
                .json();
        assertThat(end.path("count").asInt()).isEqualTo(2);
        assertThat(group.info(group.neighbour).at("/cluster/leader_since")).isEqualTo(before.path("leader_since"));
        assertThat(group.groupOf("s")).isNotEqualTo(before.path("raft_group").asString());
    }

    @Test
    void shouldNeedNoSpaceForASecondCopy() {
        group.fill("s", 1, MESSAGES, PAYLOAD_BYTES);
        world.runFor(Duration.ofSeconds(2));
        SimulatedDisk disk = world.servers.get("S1").disk;
        long before = disk.usedBytes();
        AtomicLong most = new AtomicLong();
        disk.observe(() -> most.accumulateAndGet(disk.usedBytes(), Math::max));

        stepDown();

        assertThat(most.get() - before).isBetween(1L, MESSAGES * PAYLOAD_BYTES / 4L);
        assertThat(group.info("s").at("/state/messages").asInt()).isEqualTo(MESSAGES);
        assertThat(group.publish("s", "", "Nats-Msg-Id: 1")
                        .json()
                        .path("duplicate")
                        .asBoolean())
                .isTrue();
    }

    @Test
    void shouldKeepWhenAConsumerWasActive() {
        client.insist(
                "CONSUMER.CREATE.s.c",
                "{'stream_name':'s','config':{'durable_name':'c','ack_policy':'explicit'}}",
                any -> true);
        group.publish("s", "");
        group.publish(group.publish("$JS.API.CONSUMER.MSG.NEXT.s.c", "").reply(), "+ACK");
        List<String> before = lastActive();

        stepDown();

        assertThat(lastActive()).hasSize(2).isEqualTo(before);
    }

    private List<String> lastActive() {
        return client.insist("CONSUMER.INFO.s.c", "", any -> true).findValuesAsString("last_active");
    }

    @Test
    void shouldChooseTheServerThatLeadsTheFewestStreamsAlsoIfItLeadsNoGroup() {
        String returned = group.followersOf("s").get(1);
        world.servers.get(returned).kill();
        world.runFor(Duration.ofSeconds(5));
        group.restart(returned, false);
        group.cluster.awaitHealth();
        String leader = group.leaderOf(group.neighbour);
        String third = world.servers.keySet().stream()
                .filter(server -> !server.equals(leader) && !server.equals(returned))
                .findFirst()
                .orElseThrow();
        group.create("more");
        group.lead("more", third); // or it might lead as few

        stepDown("s", "");

        assertThat(group.leaderOf("s")).isEqualTo(returned);
        assertThat(group.leaderOf(group.neighbour)).isEqualTo(leader);
    }

    @Test
    void shouldDivideStreamsThatStepDownAtOnceAmongTheOtherServers() {
        assertDividesStreams(group);
    }

    /** With this seed one server leads all groups, so that both successors want the same new one. */
    @Test
    void shouldNotTakeTheGroupThatAnotherStepDownIsAboutToUse() {
        assertDividesStreams(start(18));
    }

    private static void assertDividesStreams(SharedGroup group) {
        World world = group.world;
        SimulatedClient client = group.client;
        world.failsTransfers = false;
        IntStream.range(0, 12).forEach(number -> group.create("more" + number));
        String leader = group.leaderOf("s");
        List<String> followers = group.followersOf("s");
        List<String> others = client.insist("STREAM.NAMES", "", any -> true)
                .path("streams")
                .valueStream()
                .map(name -> name.asString())
                .filter(stream -> !group.leaderOf(stream).equals(leader))
                .toList();
        for (int i = 0; i < others.size(); i++) { // elections may have given one server far more than the other
            group.lead(others.get(i), followers.get(i % followers.size()));
        }
        List<String> led = IntStream.range(0, 12)
                .mapToObj(number -> "more" + number)
                .filter(stream -> group.leaderOf(stream).equals(leader))
                .toList();

        led.forEach(stream -> client.order("STREAM.LEADER.STEPDOWN." + stream, ""));
        world.runFor(Duration.ofSeconds(5));

        assertThat(led).map(group::leaderOf).hasSameElementsAs(followers);
    }

    @Test
    void shouldEraseMessagesBeforeAndAfterItInFilesThatHaveTwoNames() {
        group.fill("s", 1, 30, 200);
        world.runFor(CHECKPOINT_TIME);

        client.insist("STREAM.MSG.DELETE.s", "{'seq':5}", any -> true);
        stepDown();
        client.insist("STREAM.MSG.DELETE.s", "{'seq':10}", any -> true);
        world.runFor(CHECKPOINT_TIME);

        for (String server : List.copyOf(world.servers.keySet())) {
            group.restart(server, true);
            assertThat(group.client.sequencesAt(server, "s")).hasSize(28).doesNotContain(5L, 10L);
            assertThat(new Damage(world, world.servers.get(server).disk)
                            .toMessages(number -> number == 5 || number == 10))
                    .isZero();
        }
    }

    @Test
    void shouldRepairDamageThatItHasTakenAlongOnAllServers() {
        group.fill("s", 1, 30, 200);
        world.runFor(CHECKPOINT_TIME);
        for (SimulatedServer server : world.servers.values()) {
            int share = server.name.charAt(1) - '1';
            assertThat(new Damage(world, server.disk).toMessages(number -> number < 20 && number % 3 == share))
                    .isPositive();
        }

        stepDown();

        world.servers
                .keySet()
                .forEach(server ->
                        assertThat(group.client.sequencesAt(server, "s")).hasSize(30));
    }

    @Test
    void shouldSucceedWithoutOneServerWhichFetchesTheStreamLater() {
        group.fill("s", 1, 30, 200);
        List<String> followers = group.followersOf("s");
        world.servers.get(followers.get(0)).kill();
        world.runFor(Duration.ofSeconds(5));

        stepDownTo(followers.get(1));
        group.fill("s", 31, 35, 200);
        group.restart(followers.get(0), true);

        assertThat(group.client.sequencesAt(followers.get(0), "s")).hasSize(35);
    }

    @Test
    void shouldKeepTheLeaderIfTheSuccessorCannotWriteItsExport() {
        group.fill("s", 1, 30, 200);
        String leader = group.leaderOf("s");
        String next = group.followersOf("s").get(0);
        world.servers.get(next).disk.failWrites(file -> file.toString().contains("waiting"));

        group.orderStepDown("s", next);
        world.runFor(Duration.ofSeconds(6));

        group.fill("s", 31, 31, 200);
        assertThat(group.leaderOf("s")).isEqualTo(leader);
        assertThat(world.story).anyMatch(line -> line.contains("cannot take over stream"));
        world.runFor(Duration.ofSeconds(15));
        assertThat(group.cluster.filesOfStreams()).noneMatch(file -> file.contains("waiting"));
    }
}
