package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.jetstream.cluster.RescueReport;
import dev.natsbroker.broker.jetstream.meta.Site;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Groups that go on from one replica. Several seeds vary who leads, and what each disk has when its server ends. */
class LostMajorityTest {

    private static final StreamKey KEY = new StreamKey("A", "s");

    private ClusterSimulation cluster;
    private World world;
    private SimulatedClient client;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("test.seeds", 4));
    }

    private void found(long seed, int servers) {
        cluster = new ClusterSimulation(seed, List.of(servers)).found();
        world = cluster.world;
        client = cluster.client;
    }

    private static String config(String name, int replicas) {
        return "{'name':'" + name + "','num_replicas':" + replicas + "}";
    }

    /** Makes a stream with three messages, and returns its servers. */
    private List<String> fill(String name, int replicas) {
        client.insist("STREAM.CREATE." + name, config(name, replicas), any -> true);
        IntStream.rangeClosed(1, 3).forEach(sequence -> publish(name, sequence));
        return siteOf(name).servers();
    }

    private Site siteOf(String name) {
        return metaLeader()
                .ask(node -> CompletableFuture.completedFuture(node.member()
                        .meta()
                        .catalog()
                        .require(new StreamKey("A", name))
                        .site()));
    }

    private void publish(String stream, int sequence) {
        List<SimulatedClient.Heard> acks = client.gather(
                "message " + sequence + " of " + stream,
                answers -> client.ask(stream, List.of("Nats-Msg-Id: " + sequence), "m" + sequence, answers),
                ack -> !ack.json().has("error"));
        assertThat(acks.get(acks.size() - 1).json().path("seq").asInt()).isEqualTo(sequence);
    }

    private void expectMessages(String stream, int count) {
        client.insist(
                "STREAM.INFO." + stream,
                "",
                info -> info.at("/state/messages").asInt(0) == count
                        && info.at("/state/last_seq").asInt(0) == count);
        assertThat(world.faults).isEmpty();
    }

    private SimulatedServer metaLeader() {
        for (int i = 0; i < 60; i++) {
            for (SimulatedServer server : world.servers.values()) {
                if (server.isAlive() && server.figures().meta().isLeader()) {
                    return server;
                }
            }
            world.runFor(Duration.ofSeconds(1));
        }
        throw new AssertionError("No meta leader: " + world.story);
    }

    private void kill(String... names) {
        List.of(names).forEach(name -> world.servers.get(name).kill());
        world.runFor(Duration.ofSeconds(5));
    }

    private void restart(String name) {
        world.servers.get(name).kill();
        cluster.start(name, world.servers.get(name).disk.image(true));
    }

    private void empty(String name) {
        world.servers.get(name).kill();
        cluster.start(name, cluster.emptyDisk(name));
    }

    private int rescueMeta(String server, int quorum) {
        return world.servers
                .get(server)
                .ask(node -> CompletableFuture.completedFuture(
                        node.member().metaRescue().lowerQuorum(quorum)));
    }

    private RescueReport rescueStream(boolean isDryRun) {
        SimulatedServer leader = metaLeader();
        world.runFor(Duration.ofSeconds(2));
        return leader.ask(node -> node.member().streamRescue().rescue(KEY, isDryRun));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldRecoverTwoReplicasFromOneEmptyDiskAfterTheOther(long seed) {
        found(seed, 2 + (int) (seed % 2));
        int sequence = 3;

        for (String server : fill("s", 2)) {
            empty(server);
            publish("s", ++sequence);
            cluster.awaitHealth();
        }
        List.copyOf(world.servers.keySet()).forEach(this::restart);

        publish("s", 6);
        expectMessages("s", 6);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldRecoverIfTheSurvivorLosesPowerWhileItsReplicaIsTakenOver(long seed) {
        found(seed, 3);
        List<String> servers = fill("s", 2);
        SimulatedServer survivor = world.servers.get(servers.get(0));

        empty(servers.get(1));
        world.runUntil(
                Duration.ofMinutes(1), () -> world.story.stream().anyMatch(line -> line.contains("continues as")));
        survivor.disk.takeImageAfter(world.random.nextInt(25), true);
        world.runFor(Duration.ofSeconds(1));
        restart(survivor.name);

        publish("s", 4);
        cluster.awaitHealth();
        expectMessages("s", 4);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldScaleDownWithoutTheOtherServerAndKeepTheNeighboursOnHold(long seed) {
        found(seed, 3);
        List<String> servers = fill("s", 2);
        String neighbour = IntStream.range(0, 30)
                .mapToObj(i -> "other" + i)
                .filter(name -> !fill(name, 2).isEmpty()
                        && siteOf(name).group() == siteOf("s").group())
                .findFirst()
                .orElseThrow();
        kill(servers.get(1));

        client.insist("STREAM.UPDATE.s", config("s", 1), any -> true);
        publish("s", 4);
        List<SimulatedClient.Heard> acks = new ArrayList<>();
        client.ask(neighbour, List.of(), "on one disk", acks::add);
        world.runFor(Duration.ofSeconds(5));
        assertThat(acks).isEmpty();

        restart(servers.get(1));
        publish("s", 5);
        publish(neighbour, 4);
        cluster.awaitHealth();
        assertThat(siteOf(neighbour).servers()).isEqualTo(servers);
        assertThat(siteOf("s").servers()).containsExactly(servers.get(0));
        expectMessages("s", 5);
        expectMessages(neighbour, 4);
    }

    @Test
    void shouldWaitWhileTheOtherOfTwoIsOnlyAway() {
        found(1, 2);
        fill("s", 2);

        world.cutOff.add("S1");
        world.runFor(Duration.ofMinutes(1));

        assertThat(world.story).noneMatch(line -> line.contains("continues"));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldContinueFromTheLastServerAndSetAsideWhatReturns(long seed) {
        found(seed, 3);
        fill("s", 3);
        String oldReplica = ".*/" + siteOf("s").group() + "(\\.set-aside)?/data/.*";
        world.runFor(Duration.ofSeconds(2));
        kill("S1");
        publish("s", 4);
        fill("unseen", 1);
        kill("S2", "S3");
        restart("S1");
        world.runFor(Duration.ofSeconds(30));
        assertThat(world.servers.get("S1").figures().metaProblem()).isNotNull();

        assertThat(rescueMeta("S1", 1)).isEqualTo(2);
        assertThat(rescueStream(true).givenUp()).containsExactly("S2", "S3");
        RescueReport report = rescueStream(false);

        assertThat(report.mayLoseMessages()).isTrue();
        assertThat(report.streams())
                .singleElement()
                .extracting(RescueReport.Kept::lastSeq)
                .isEqualTo(3L);
        client.gather("s", "another fourth", ack -> ack.json().path("seq").asInt(0) >= 4);
        restart("S2");
        restart("S3");
        client.insist(
                "STREAM.INFO.s",
                "",
                info -> info.at("/cluster/replicas").size() == 2
                        && !info.path("cluster").has("desired"));
        cluster.awaitHealth();
        assertThat(client.insist("STREAM.MSG.GET.s", "{'seq':4}", any -> true)
                        .at("/message/data")
                        .asString())
                .isEqualTo(Base64.getEncoder().encodeToString("another fourth".getBytes(StandardCharsets.UTF_8)));
        assertThat(world.servers
                        .get("S2")
                        .disk
                        .files(file -> file.toString().replace('\\', '/').matches(oldReplica)))
                .isNotEmpty();
        expectMessages("unseen", 3);
    }

    @Test
    void shouldContinueTogetherWhenTwoOfFiveAreLeft() {
        found(1, 5);
        fill("s", 5);
        kill("S1", "S2", "S3");

        rescueMeta("S4", 1);
        rescueMeta("S5", 1);
        rescueStream(false);

        publish("s", 4);
        cluster.world.servers.keySet().removeAll(List.of("S1", "S2", "S3"));
        cluster.awaitHealth();
        assertThat(siteOf("s").servers()).containsExactly("S4", "S5");
    }

    @Test
    void shouldRefuseToRescueWhatHasALeader() {
        found(1, 3);
        fill("s", 3);

        assertThatThrownBy(() -> rescueMeta("S1", 1)).hasMessageContaining("leader is known");
        assertThatThrownBy(() -> rescueStream(false)).hasMessageContaining("the stream has a leader");
    }

    @Test
    void shouldBeUnwellWhenBothSidesOfAPartitionWereRescued() {
        found(1, 2);
        world.cutOff.add("S1");
        world.runFor(Duration.ofSeconds(10));
        rescueMeta("S1", 1);
        rescueMeta("S2", 1);
        world.runFor(Duration.ofSeconds(10));

        world.cutOff.clear();
        world.runFor(Duration.ofSeconds(3));

        assertThat(world.servers.values())
                .allMatch(server -> server.figures().metaProblem().contains("another JetStream cluster"));
    }

    @Test
    void shouldRefuseRequestsWhenTwoEmptiedServersHaveFoundedAnotherCluster() {
        found(1, 3);
        fill("s", 3);
        kill("S1", "S2", "S3");
        empty("S1");
        empty("S2");
        world.runFor(Duration.ofSeconds(15));

        restart("S3");
        world.runFor(Duration.ofSeconds(5));

        assertThat(world.servers.values())
                .allMatch(server -> server.figures().metaProblem().contains("another JetStream cluster"));
        kill("S1", "S2");
        empty("S1");
        empty("S2");
        world.runFor(Duration.ofSeconds(5));
        rescueMeta("S3", 1);
        rescueStream(false);
        publish("s", 4);
        cluster.awaitHealth();
    }
}
