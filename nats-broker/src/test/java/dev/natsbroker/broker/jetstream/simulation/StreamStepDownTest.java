package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.SimulatedDisk;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A stream that steps down leaves its group, without its neighbours and without a copy of its messages. */
class StreamStepDownTest {
    private static final int MESSAGES = 200;
    private static final int PAYLOAD_BYTES = 2_000;

    private final ClusterSimulation cluster = new ClusterSimulation(761); // three servers
    private final World world = cluster.world;
    private final SimulatedClient client = cluster.client;
    private String neighbour = "";

    @BeforeEach
    void createStreams() {
        world.checkpointBytes = List.of(4_000);
        cluster.found();
        for (String name : List.of("s", "a", "b", "c")) {
            client.insist(
                    "STREAM.CREATE." + name,
                    "{'name':'" + name + "','num_replicas':3,'allow_atomic':true}",
                    any -> true);
            neighbour = servers(name).path("raft_group").equals(servers("s").path("raft_group")) ? name : neighbour;
        }
        assertThat(neighbour).isNotEqualTo("s");
    }

    @AfterEach
    void expectNoFaults() {
        assertThat(world.faults).isEmpty();
    }

    private JsonNode info(String stream) {
        return client.insist(
                "STREAM.INFO." + stream, "", info -> info.path("cluster").has("leader"));
    }

    private JsonNode servers(String stream) {
        return info(stream).path("cluster");
    }

    private SimulatedClient.Heard publish(String subject, String body, String... headers) {
        return client.gather(subject, answers -> client.ask(subject, List.of(headers), body, answers), any -> true)
                .get(0);
    }

    private void stepDown() {
        world.runFor(Duration.ofSeconds(2)); // followers become current
        String next = servers("s").at("/replicas/0/name").asString();
        client.order("STREAM.LEADER.STEPDOWN.s", "{'placement':{'preferred':'" + next + "'}}");
        client.insist(
                "STREAM.INFO.s",
                "",
                info -> info.at("/cluster/leader").asString("").equals(next));
    }

    @Test
    void shouldLeaveTheNeighbourItsLeaderAndItsAtomicBatch() {
        JsonNode before = servers(neighbour);
        publish(neighbour, "", "Nats-Batch-Id: b", "Nats-Batch-Sequence: 1");

        stepDown();

        JsonNode end = publish(neighbour, "", "Nats-Batch-Id: b", "Nats-Batch-Sequence: 2", "Nats-Batch-Commit: 1")
                .json();
        assertThat(end.path("count").asInt()).isEqualTo(2);
        assertThat(servers(neighbour).path("leader_since")).isEqualTo(before.path("leader_since"));
        assertThat(servers("s").path("raft_group")).isNotEqualTo(before.path("raft_group"));
    }

    @Test
    void shouldNeedNoSpaceForASecondCopy() {
        for (int i = 0; i < MESSAGES; i++) {
            publish("s", "x".repeat(PAYLOAD_BYTES), "Nats-Msg-Id: " + i);
        }
        world.runFor(Duration.ofSeconds(2));
        SimulatedDisk disk = world.servers.get("S1").disk;
        long before = disk.usedBytes();
        AtomicLong most = new AtomicLong();
        disk.observe(() -> most.accumulateAndGet(disk.usedBytes(), Math::max));

        stepDown();

        assertThat(most.get() - before).isBetween(1L, MESSAGES * PAYLOAD_BYTES / 4L);
        assertThat(info("s").at("/state/messages").asInt()).isEqualTo(MESSAGES);
        assertThat(publish("s", "", "Nats-Msg-Id: 0").json().path("duplicate").asBoolean())
                .isTrue();
    }

    @Test
    void shouldKeepWhenAConsumerWasActive() {
        client.insist(
                "CONSUMER.CREATE.s.c",
                "{'stream_name':'s','config':{'durable_name':'c','ack_policy':'explicit'}}",
                any -> true);
        publish("s", "");
        publish(publish("$JS.API.CONSUMER.MSG.NEXT.s.c", "").reply(), "+ACK");
        List<String> before = lastActive();

        stepDown();

        assertThat(lastActive()).hasSize(2).isEqualTo(before);
    }

    private List<String> lastActive() {
        return client.insist("CONSUMER.INFO.s.c", "", any -> true).findValuesAsString("last_active");
    }
}
