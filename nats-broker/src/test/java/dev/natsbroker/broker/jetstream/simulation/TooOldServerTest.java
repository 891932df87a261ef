package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.peer.ReleaseNumber;
import dev.natsbroker.broker.monitoring.jetstream.JetStreamProblems;
import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster of this release meets servers of earlier ones. */
@Tag("full")
@Seeded
class TooOldServerTest {

    private static final Duration LONG = Duration.ofMinutes(2);
    private static final ReleaseNumber PREVIOUS = new ReleaseNumber(ReleaseNumber.OWN.number() - 1);
    private static final ReleaseNumber REFUSED = new ReleaseNumber(ReleaseNumber.OWN.number() - 2);

    private final ClusterSimulation cluster = new ClusterSimulation(Seeds.or(1), List.of(3));
    private final World world = cluster.world;
    private final SimulatedClient client = cluster.client;

    private List<String> linesOf(String server, String text) {
        return world.story.stream()
                .filter(line -> line.contains(" " + server + " ") && line.contains(text))
                .toList();
    }

    private List<String> healthOf(String server) {
        return JetStreamProblems.ofCluster(world.servers.get(server).figures(), (account, stream) -> true).stream()
                .map(Object::toString)
                .toList();
    }

    private Set<String> onlineAt(String server) {
        return world.servers
                .get(server)
                .ask(node -> CompletableFuture.completedFuture(
                        node.member().meta().livePeers().online().keySet()));
    }

    private void publish(int first, int last) {
        IntStream.rangeClosed(first, last)
                .forEach(number -> client.gather(
                        "message " + number,
                        answers -> client.ask("s", List.of("Nats-Msg-Id: " + number), "message", answers),
                        ack -> !ack.json().has("error")));
    }

    @Test
    void shouldRefuseAServerTwoReleasesBehindAndSayHowToGoOn() {
        cluster.found();

        OldServer.start(world, "old", REFUSED);
        world.runFor(LONG);

        String text = "server 'old' runs release " + REFUSED + ", which is too old";
        assertThat(linesOf("S1", text))
                .singleElement()
                .asString()
                .contains(
                        "ERROR",
                        "only with release " + PREVIOUS,
                        "Stop all servers and start all",
                        "release by release");
        assertThat(healthOf("S1")).singleElement().asString().contains(text);
        assertThat(onlineAt("S1")).containsExactly("S1", "S2", "S3");
    }

    @Test
    void shouldServeWithoutARefusedMemberAndTakeItBackWhenItIsUpgraded() {
        cluster.found();
        client.insist("STREAM.CREATE.s", "{'name':'s','num_replicas':3}", any -> true);
        publish(1, 3);
        SimulatedServer stopped = world.servers.get("S3");
        stopped.kill();
        OldServer old = OldServer.start(world, "S3", REFUSED);
        world.runFor(Duration.ofSeconds(10));
        publish(4, 6);

        old.kill();
        cluster.start("S3", stopped.disk.image(false));
        cluster.awaitHealth();

        assertThat(world.servers.keySet())
                .allSatisfy(server -> assertThat(healthOf(server)).isEmpty());
        client.insist("STREAM.INFO.s", "", info -> info.at("/state/messages").asInt(0) == 6);
    }

    @Test
    void shouldBeHealthyAgainWhenTheRefusedServerHasStopped() {
        cluster.found();
        OldServer old = OldServer.start(world, "old", REFUSED);
        world.runFor(Duration.ofSeconds(5));

        old.kill();
        world.runFor(Duration.ofSeconds(5));

        assertThat(healthOf("S1")).isEmpty();
        assertThat(world.servers.get("S1").figures().outdatedServers()).isEmpty();
    }

    @Test
    void shouldBootstrapNoClusterBesideARefusedServer() {
        List.of("S1", "S2", "S3").forEach(name -> cluster.start(name, new SimulatedDisk(1)));
        world.runFor(Duration.ofMillis(100)); // they listen, and their quiet period has not ended
        OldServer.start(world, "old", REFUSED);

        world.runFor(Duration.ofSeconds(20));

        assertThat(linesOf("S1", "belongs to cluster")).isEmpty();
        assertThat(healthOf("S1")).singleElement().asString().contains("too old");
    }

    @Test
    void shouldSayNothingOfThePreviousRelease() {
        cluster.found();

        OldServer.start(world, "previous", PREVIOUS);
        world.runFor(Duration.ofSeconds(5));

        assertThat(linesOf("S1", "too old")).isEmpty();
        assertThat(onlineAt("S1")).contains("previous");
    }

    @Test
    void shouldLeaveOutThePreviousReleaseWhileItMayReplicateWithARefusedServer() {
        cluster.found();
        OldServer.start(world, "previous", PREVIOUS);
        OldServer old = OldServer.start(world, "old", REFUSED);
        world.runFor(Duration.ofSeconds(5));
        assertThat(onlineAt("S1")).containsExactly("S1", "S2", "S3");

        old.kill();
        world.runFor(Duration.ofSeconds(5));

        assertThat(onlineAt("S1")).contains("previous");
    }
}
