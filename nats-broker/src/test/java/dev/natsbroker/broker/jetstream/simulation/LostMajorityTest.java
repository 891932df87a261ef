package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.cluster.RescueReport;
import dev.natsbroker.broker.jetstream.meta.Assignment;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import dev.natsbroker.broker.runtime.Sweep;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Groups that go on from one replica. Several seeds vary who leads, and what each disk has when its server ends. */
@Tag("full")
@Seeded
class LostMajorityTest {

    private static final Duration UNTIL_CHECKPOINT = Duration.ofSeconds(70);

    private List<Integer> checkpointBytes = List.of(500, 4_000, 100_000);
    private ClusterSimulation cluster;
    private World world;
    private SimulatedClient client;

    private void found(long seed, int servers) {
        cluster = new ClusterSimulation(seed, List.of(servers));
        world = cluster.world;
        world.checkpointBytes = checkpointBytes;
        cluster.found();
        client = cluster.client;
    }

    private static String config(String name, int replicas) {
        return "{'name':'" + name + "','num_replicas':" + replicas + "}";
    }

    /** Makes a stream with three messages, and returns its servers. */
    private List<String> fill(String name, int replicas) {
        client.insist("STREAM.CREATE." + name, config(name, replicas), any -> true);
        IntStream.rangeClosed(1, 3).forEach(sequence -> publish(name, sequence));
        return assignmentOf(name).servers();
    }

    /** Makes streams until one shares the group of {@code stream}. */
    private String neighbourOf(String stream, int replicas) {
        return IntStream.range(0, 40)
                .mapToObj(i -> "other" + i)
                .filter(name -> !fill(name, replicas).isEmpty()
                        && assignmentOf(name).group() == assignmentOf(stream).group())
                .findFirst()
                .orElseThrow();
    }

    /** Steps a stream that has a neighbour down until it lies in another group. */
    private void moveToSibling(String stream) {
        long group = assignmentOf(stream).group();
        for (int i = 0; assignmentOf(stream).group() == group; i++) {
            assertThat(i).as("step-downs").isLessThan(20);
            client.order("STREAM.LEADER.STEPDOWN." + stream, "");
            world.runFor(Duration.ofSeconds(3));
        }
    }

    private List<Path> filesOf(String server, String pattern) {
        return world.servers
                .get(server)
                .disk
                .files(file -> file.toString().replace('\\', '/').matches(pattern));
    }

    private List<String> linesOf(String server, String text) {
        return world.story.stream()
                .filter(line -> line.contains(" " + server + " ") && line.contains(text))
                .toList();
    }

    private void remove(String server) {
        metaLeader()
                .ask(node -> node.member()
                        .maintenance()
                        .remove(node.member().meta().catalog().servers().get(server)));
    }

    private Assignment assignmentOf(String name) {
        return metaLeader()
                .ask(node -> CompletableFuture.completedFuture(node.member()
                        .meta()
                        .catalog()
                        .require(new StreamKey("A", name))
                        .assignment()));
    }

    private void publish(String stream, int sequence) {
        List<SimulatedClient.Heard> acks = client.gather(
                "message " + sequence + " of " + stream,
                answers ->
                        client.ask(stream, List.of("Nats-Msg-Id: " + sequence), "message-" + sequence + ';', answers),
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
        return rescue("s", "", isDryRun);
    }

    private RescueReport rescue(String stream, String server, boolean isDryRun) {
        SimulatedServer leader = metaLeader();
        world.runFor(Duration.ofSeconds(2));
        return leader.ask(node -> node.member().rescue(new StreamKey("A", stream), server, isDryRun));
    }

    @Sweep(4)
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

    /** Taking a replica over needs fewer operations of the disk than this. */
    static IntStream diskOperations() {
        return IntStream.range(0, 24);
    }

    /** The stream has just stepped down, so that its files wait for the log to import them again. */
    @ParameterizedTest
    @MethodSource("diskOperations")
    void shouldRecoverIfTheSurvivorLosesPowerWhileItsReplicaIsTakenOver(int operations) {
        SimulatedServer survivor = loseOneOfTwoAfterAStepDown(operations);
        AtomicBoolean hasBegun = new AtomicBoolean();
        survivor.disk.observe(() -> {
            if (!hasBegun.get()
                    && !filesOf(survivor.name, ".*\\.earlier/data/waiting/.*").isEmpty()) {
                hasBegun.set(true);
                survivor.disk.takeImageAfter(operations, true);
            }
        });

        assertThat(world.runUntil(Duration.ofMinutes(1), survivor.disk::isImageTaken))
                .isTrue();
        restart(survivor.name);

        publish("s", 4);
        cluster.awaitHealth();
        expectMessages("s", 4);
    }

    @Test
    void shouldKeepAStreamThatHasSteppedDownSinceTheLastCheckpoint() {
        loseOneOfTwoAfterAStepDown(Seeds.or(1));
        assertThat(world.runUntil(
                        Duration.ofMinutes(1),
                        () -> !filesOf("S1", ".*/waiting/.*").isEmpty()))
                .isTrue();

        publish("s", 4);

        cluster.awaitHealth();
        expectMessages("s", 4);
    }

    /** Returns the survivor, which has restarted. */
    private SimulatedServer loseOneOfTwoAfterAStepDown(long seed) {
        checkpointBytes = List.of(100_000);
        found(seed, 2);
        fill("s", 2);
        neighbourOf("s", 2);
        moveToSibling("s");
        kill("S1", "S2");
        restart("S1");
        empty("S2");
        return world.servers.get("S1");
    }

    @Sweep(4)
    void shouldRecoverFromAnEmptyDiskAlthoughTheSurvivorIsDamaged(long seed) {
        found(seed, 3);
        List<String> servers = fill("s", 2);
        world.runFor(UNTIL_CHECKPOINT);
        kill(servers.get(1));
        damageSecondMessage(servers.get(0));

        empty(servers.get(1));

        publish("s", 4);
        assertThat(client.insist("STREAM.INFO.s", "", any -> true)
                        .at("/state/messages")
                        .asInt())
                .isEqualTo(3);
        assertThat(world.faults).anyMatch(line -> line.contains("no replica has"));
    }

    /** The server is restarted, and finds the damage. */
    private void damageSecondMessage(String server) {
        world.servers.get(server).kill();
        SimulatedDisk disk = world.servers.get(server).disk.image(true);
        assertThat(new Damage(world, disk).toMessages(number -> number == 2)).isOne();
        cluster.start(server, disk);
        world.runFor(Duration.ofSeconds(5));
    }

    @Sweep(4)
    void shouldScaleDownWithoutTheOtherServerAndKeepTheNeighboursOnHold(long seed) {
        found(seed, 3);
        List<String> servers = fill("s", 2);
        String neighbour = neighbourOf("s", 2);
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
        assertThat(assignmentOf(neighbour).servers()).isEqualTo(servers);
        assertThat(assignmentOf("s").servers()).containsExactly(servers.get(0));
        expectMessages("s", 5);
        expectMessages(neighbour, 4);
    }

    @Test
    void shouldWaitWhileTheOtherOfTwoIsOnlyAway() {
        found(Seeds.or(1), 2);
        fill("s", 2);

        world.cutOff.add("S1");
        world.runFor(Duration.ofMinutes(1));

        assertThat(world.story).noneMatch(line -> line.contains("continues"));
    }

    @Sweep(4)
    void shouldContinueFromTheLastServerAndSetAsideWhatReturns(long seed) {
        found(seed, 3);
        fill("s", 3);
        String oldReplica = ".*/" + assignmentOf("s").group() + "(\\.set-aside)?/data/.*";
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
        assertThat(filesOf("S2", oldReplica)).isNotEmpty();
        expectMessages("unseen", 3);
    }

    /** A request that has had no effect yet is forgotten, and sent again. */
    @ParameterizedTest
    @MethodSource("diskOperations")
    void shouldContinueIfTheLastServerLosesPowerDuringTheRescues(int operations) {
        found(operations, 3);
        fill("s", 3);
        world.runFor(Duration.ofSeconds(2));
        kill("S2", "S3");

        rescueMeta("S1", 1);
        losePowerAfter("S1", operations);
        if (world.servers.get("S1").figures().metaProblem() != null) {
            rescueMeta("S1", 1);
        }
        metaLeader().ask(node -> {
            node.member().rescue(new StreamKey("A", "s"), "", false);
            return CompletableFuture.completedFuture(true);
        });
        losePowerAfter("S1", operations);
        if (!world.servers.get("S1").figures().streamProblems().isEmpty()) {
            rescueStream(false);
        }

        publish("s", 4);
        expectMessages("s", 4);
    }

    static List<String> metaRescueStates() throws ClassNotFoundException {
        return PowerCut.statesOf("cluster.MetaRescue$Step");
    }

    @ParameterizedTest
    @MethodSource("metaRescueStates")
    void shouldForgetALoweredQuorumButNotANewEpochAtAPowerCut(String state) {
        found(Seeds.or(1), 3);
        fill("s", 3);
        kill("S2", "S3");

        rescueMeta("S1", 1);
        new PowerCut(cluster, "meta rescue", state).restart();
        world.runFor(Duration.ofSeconds(10));

        if (state.equals("lowered")) {
            assertThat(world.servers.get("S1").figures().metaProblem()).isNotNull();
            assertThat(rescueMeta("S1", 1)).isEqualTo(2);
        }
        rescueStream(false);
        publish("s", 4);
        expectMessages("s", 4);
        assertThat(world.servers.get("S1").operations()).isEmpty();
    }

    static List<String> rescueStates() throws ClassNotFoundException {
        return PowerCut.statesOf("cluster.StreamRescue$Step");
    }

    @ParameterizedTest
    @MethodSource("rescueStates")
    void shouldRescueAStreamOrLeaveItAsItWasIfTheMetaLeaderLosesPower(String state) {
        found(Seeds.or(1), 5);
        List<String> servers = fill("s", 3);
        long group = assignmentOf("s").group();
        world.runFor(Duration.ofSeconds(2));
        kill(servers.get(1), servers.get(2));

        metaLeader().order(node -> node.member().rescue(new StreamKey("A", "s"), "", false));
        new PowerCut(cluster, "rescue", state).restart();
        world.runFor(Duration.ofSeconds(10));

        if (assignmentOf("s").group() == group) {
            assertThat(state).isNotEqualTo("electing");
            rescueStream(false);
        }
        publish("s", 4);
        expectMessages("s", 4);
    }

    private void losePowerAfter(String server, int operations) {
        SimulatedDisk disk = world.servers.get(server).disk;
        disk.takeImageAfter(operations, true);
        world.runUntil(Duration.ofSeconds(5), disk::isImageTaken);
        restart(server);
        world.runFor(Duration.ofSeconds(10));
    }

    @Test
    void shouldContinueTogetherWhenTwoOfFiveAreLeft() {
        found(Seeds.or(1), 5);
        fill("s", 5);
        kill("S1", "S2", "S3");

        rescueMeta("S4", 1);
        rescueMeta("S5", 1);
        rescueStream(false);

        publish("s", 4);
        cluster.world.servers.keySet().removeAll(List.of("S1", "S2", "S3"));
        cluster.awaitHealth();
        assertThat(assignmentOf("s").servers()).containsExactly("S4", "S5");
    }

    @Test
    void shouldLetTheOperatorChooseIfTheLatestReplicaIsDamaged() {
        found(Seeds.or(1), 5);
        fill("s", 5);
        world.runFor(Duration.ofSeconds(2));
        kill("S4");
        publish("s", 4);
        world.runFor(UNTIL_CHECKPOINT);
        kill("S1", "S2", "S3");
        restart("S4");
        damageSecondMessage("S5");
        rescueMeta("S4", 2);
        rescueMeta("S5", 2);

        assertThatThrownBy(() -> rescueStream(false))
                .hasMessageContaining("server 'S5' has the latest log")
                .hasMessageContaining("compare [S4, S5]");
        assertThatThrownBy(() -> rescue("s", "S1", false)).hasMessageContaining("server 'S1' is not online with data");
        assertThat(rescue("s", "S4", true).server()).isEqualTo("S4");
        RescueReport report = rescue("s", "S5", false);

        assertThat(report.streams())
                .extracting(RescueReport.Kept::lastSeq, RescueReport.Kept::missing)
                .containsExactly(tuple(4L, 1L));
        publish("s", 5);
        assertThat(filesOf("S4", ".*\\.set-aside/.*")).isNotEmpty();
    }

    @Test
    void shouldReportWhatALoneSurvivorGivesUp() {
        found(Seeds.or(1), 5);
        List<String> servers = fill("s", 3);
        world.runFor(UNTIL_CHECKPOINT);
        kill(servers.get(1), servers.get(2));
        damageSecondMessage(servers.get(0));

        RescueReport report = rescueStream(false);

        assertThat(report.streams()).extracting(RescueReport.Kept::missing).containsExactly(1L);
    }

    @Test
    void shouldKeepTheCopyOfAStreamWhoseStepDownTheSurvivorHasMissed() {
        found(Seeds.or(1), 5);
        List<String> servers = fill("s", 3);
        String survivor = servers.get(0);
        String neighbour = neighbourOf("s", 3);
        String oldCopy = ".*/data/" + assignmentOf("s").copy() + "/.*\\.seg";
        world.runFor(UNTIL_CHECKPOINT);
        kill(survivor);
        moveToSibling("s");
        kill(servers.get(1), servers.get(2));
        restart(survivor);
        world.runFor(Duration.ofSeconds(5));

        assertThat(rescue(neighbour, "", false).warning()).contains("has missed that [", "s'] have left the group");
        world.runFor(UNTIL_CHECKPOINT);
        assertThat(filesOf(survivor, oldCopy)).isNotEmpty();

        restart(servers.get(1));
        restart(servers.get(2));
        world.runFor(
                Duration.ofMinutes(6)); // the rescued group has ended, because its streams have got their replicas back
        assertThat(filesOf(survivor, oldCopy))
                .isNotEmpty()
                .allMatch(file -> file.toString().contains(".set-aside"));
    }

    @Test
    void shouldLeaveARescuedStreamInItsCluster() {
        found(Seeds.or(1), 6);
        List<String> servers = fill("s", 3);
        world.servers.values().forEach(server -> server.cluster = servers.contains(server.name) ? "C" : "D");
        world.runFor(Duration.ofSeconds(2));
        kill(servers.get(1), servers.get(2));

        rescueStream(false);
        world.runFor(Duration.ofSeconds(20));

        assertThat(assignmentOf("s").servers()).containsExactly(servers.get(0));
    }

    @Sweep(4)
    void shouldStopAFormerMajorityThatWasRemovedWhileItWasCutOff(long seed) {
        found(seed, 3);
        fill("s", 3);
        world.runFor(Duration.ofSeconds(2));
        world.cutOff.addAll(List.of("S2", "S3"));
        world.runFor(Duration.ofSeconds(10));
        rescueMeta("S1", 1);
        world.runFor(Duration.ofSeconds(5));
        rescueStream(false);
        remove("S2");
        remove("S3");

        // The real log sends a removed server nothing.
        world.cutOff.forEach(name -> world.servers.get(name).isLagging = true);
        world.cutOff.clear();
        world.runFor(Duration.ofSeconds(10));

        for (String server : List.of("S2", "S3")) {
            assertThat(world.servers.get(server).listensTo("s")).as(server).isFalse();
            assertThat(linesOf(server, "was removed from the cluster")).hasSize(1);
            assertThat(filesOf(server, ".*\\.set-aside/data/.*")).isNotEmpty();
        }
        publish("s", 4);
    }

    @Test
    void shouldNotWarnAnEmptyServerOfWhatHappenedBeforeItCame() {
        checkpointBytes = List.of(100_000);
        found(Seeds.or(1), 3);
        fill("s", 3);
        world.runFor(Duration.ofSeconds(2));
        kill("S2", "S3");
        rescueMeta("S1", 1);
        rescueStream(false);
        remove("S2");
        world.story.clear();

        empty("S2");
        empty("S3");
        cluster.awaitHealth();

        assertThat(linesOf("S2", "WARN")).allMatch(line -> line.contains("the clock of"));
        assertThat(filesOf("S2", ".*\\.set-aside/.*")).isEmpty();
    }

    @Test
    void shouldSayWhatToDoWithoutAMetaLeader() {
        found(Seeds.or(1), 3);
        empty("S1");
        empty("S2");

        world.runFor(Duration.ofSeconds(20));

        assertThat(linesOf("S3", "the meta group has no leader"))
                .singleElement()
                .asString()
                .contains("a majority of [S1, S2, S3]", "META.RESCUE");
    }

    @Test
    void shouldShowTheLoweredQuorumUntilItExpires() {
        found(Seeds.or(1), 5);
        kill("S1", "S2", "S3", "S4");

        assertThat(rescueMeta("S5", 2)).isEqualTo(3);
        world.runFor(Duration.ofMinutes(4));
        assertThat(world.servers.get("S5").figures().loweredQuorum()).isEqualTo(2);
        world.runFor(Duration.ofMinutes(2));
        restart("S4");
        world.runFor(Duration.ofSeconds(10));

        assertThat(world.servers.get("S5").figures().loweredQuorum()).isZero();
        assertThat(world.story).noneMatch(line -> line.contains("continues"));
    }

    @Test
    void shouldRejectToRescueAStreamWhileAnOlderVersionRuns() {
        found(Seeds.or(1), 5);
        List<String> servers = fill("s", 3);
        kill(servers.get(1), servers.get(2));
        OldServer.start(world, "older", OldServer.RELEASE_2);

        assertThatThrownBy(() -> rescueStream(true)).hasMessageContaining("server 'older' runs release 0.4 or earlier");
    }

    @Test
    void shouldRejectToRescueTheMetaGroupWhileAnOlderVersionRuns() {
        found(Seeds.or(1), 3);
        kill("S2", "S3");
        OldServer.start(world, "S2", OldServer.RELEASE_2);
        world.runFor(Duration.ofSeconds(5));

        assertThatThrownBy(() -> rescueMeta("S1", 1)).hasMessageContaining("server 'S2' runs release 0.4 or earlier");
    }

    @Test
    void shouldIgnoreAnOlderVersionOnceTheMetaGroupIsContinued() {
        found(Seeds.or(1), 3);
        kill("S2", "S3");
        rescueMeta("S1", 1);
        metaLeader();

        OldServer.start(world, "older", OldServer.RELEASE_2);
        world.runFor(Duration.ofSeconds(5));

        assertThat(linesOf("S1", "server 'older' runs release 0.4 or earlier")).hasSize(1);
        assertThat(world.servers.get("S1").figures().metaProblem()).isNull();
    }

    @Test
    void shouldRejectToRescueWhatHasALeader() {
        found(Seeds.or(1), 3);
        fill("s", 3);

        assertThatThrownBy(() -> rescueMeta("S1", 1)).hasMessageContaining("leader is known");
        assertThatThrownBy(() -> rescueStream(false)).hasMessageContaining("the stream has a leader");
    }

    @Test
    void shouldBeUnwellWhenBothSidesOfAPartitionWereRescued() {
        found(Seeds.or(1), 2);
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
    void shouldRejectRequestsWhenTwoEmptiedServersHaveFoundedAnotherCluster() {
        found(Seeds.or(1), 3);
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
