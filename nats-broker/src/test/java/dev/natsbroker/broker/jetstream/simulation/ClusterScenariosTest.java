package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.replica.Manifest;
import dev.natsbroker.broker.jetstream.replica.RecordFile;
import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Single situations, apart from the random histories of {@link ClusterSimulationTest}, which are run over thousands of seeds. */
@Tag("full")
@Seeded
class ClusterScenariosTest {

    @Test
    void shouldAnswerDirectGetsFromAReplicaWhileThereIsNoLeader() {
        ClusterSimulation cluster = new ClusterSimulation(Seeds.or(1)).found();
        JsonNode created = cluster.client.insist(
                "STREAM.CREATE.s", "{'name':'s','num_replicas':3,'allow_direct':true}", any -> true);
        cluster.client.gather("s", "value", ack -> !ack.json().has("error"));
        cluster.world.runFor(Duration.ofSeconds(2));

        String follower = created.at("/cluster/replicas/0/name").asString();
        cluster.world.servers.values().stream()
                .filter(server -> !server.name.equals(follower))
                .forEach(SimulatedServer::kill);

        assertThat(cluster.client.gather("$JS.API.DIRECT.GET.s.s", "", answer -> !answer.hasStatus(503)))
                .extracting(SimulatedClient.Heard::payload)
                .containsExactly("value");
    }

    @Test
    void shouldBelieveNoNonsenseOfAnotherServer() {
        ClusterSimulation cluster = new ClusterSimulation(Seeds.or(2), List.of(3)).found();
        SimulatedServer sender = cluster.world.servers.get("S1");
        String id = sender.figures().meta().status().group().split("-")[0];

        for (int length = 0; length < 300; length++) {
            byte[] nonsense = new byte[length];
            cluster.world.random.nextBytes(nonsense);
            sender.broadcast("heartbeat", length % 2 == 0 ? nonsense : "{}".getBytes(StandardCharsets.UTF_8));
            sender.broadcast("calls-" + id, nonsense);
        }

        cluster.client.insist("STREAM.CREATE.s", "{'name':'s','num_replicas':3}", any -> true);
        assertThat(cluster.world.story)
                .filteredOn(line -> line.contains("S2 WARN") && line.contains("its heartbeat cannot be read"))
                .hasSize(1);
        assertThat(cluster.world.faults).isEmpty();
    }

    @Test
    void shouldHandOverToAServerWithSpaceAndRejectMessagesWithoutOne() {
        ClusterSimulation cluster = new ClusterSimulation(Seeds.or(1)).found();
        String first = cluster.client
                .insist("STREAM.CREATE.s", "{'name':'s','num_replicas':3}", any -> true)
                .at("/cluster/leader")
                .asString();

        cluster.world.servers.get(first).disk.capacity(10 << 20);
        cluster.world.runFor(Duration.ofSeconds(10));
        assertThat(cluster.client
                        .gather("s", "one", any -> true)
                        .get(0)
                        .json()
                        .path("seq")
                        .asInt())
                .isOne();

        cluster.world.servers.values().forEach(server -> server.disk.capacity(10 << 20));
        cluster.world.runFor(Duration.ofSeconds(10));
        assertThat(cluster.client.gather("s", "two", any -> true).get(0).payload())
                .contains("10023");
        assertThat(cluster.client
                        .insist("STREAM.PURGE.s", "", any -> true)
                        .path("purged")
                        .asInt())
                .isOne();
    }

    /** Or a start would delete and create each of them again. */
    @Test
    void shouldWriteACheckpointAfterManyNewStreams() throws IOException {
        ClusterSimulation cluster = new ClusterSimulation(Seeds.or(761), List.of(3)); // so there are three groups
        cluster.world.checkpointBytes = List.of(Integer.MAX_VALUE);
        cluster.found();

        for (int i = 0; i < 320; i++) {
            cluster.client.order("STREAM.CREATE.s" + i, "{'name':'s" + i + "','num_replicas':3}");
            cluster.world.runFor(Duration.ofMillis(100));
        }

        assertThat(Duration.ofNanos(cluster.world.nanoTime()))
                .as("before the timer's checkpoint")
                .isLessThan(Duration.ofMinutes(1));
        SimulatedDisk disk = cluster.world.servers.get("S1").disk;
        List<String> stores = new ArrayList<>();
        for (Path manifest : disk.files(file -> file.endsWith("manifest"))) {
            stores.addAll(
                    new RecordFile<>(disk, manifest, Manifest.class).read().folders());
        }
        assertThat(stores).hasSizeGreaterThanOrEqualTo(100);
    }
}
