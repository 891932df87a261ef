package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas that were away or are damaged get what they lack from the others, and no more. */
@Tag("full")
@Seeded
class RepairTest {
    private static final String PADDING = ".".repeat(1_000);
    private static final Duration SETTLING = Duration.ofSeconds(70);

    private final ClusterSimulation cluster = threeServers();
    private final World world = cluster.world;
    private final SimulatedClient client = cluster.client;
    private int published;

    private static ClusterSimulation threeServers() {
        ClusterSimulation cluster = new ClusterSimulation(Seeds.or(761), List.of(3));
        cluster.world.checkpointBytes = List.of(20_000);
        return cluster.found();
    }

    @Test
    void shouldFetchWhatWasMissedAndNoMore() {
        String neighbour = createWithNeighbour("s");
        publish("s", 300);
        publish(neighbour, 300);
        stop("S3");
        publish("s", 100);
        world.runFor(SETTLING);

        SimulatedServer returned = start("S3");
        cluster.awaitHealth();

        assertThat(returned.receivedCallBytes).isBetween(100_000L, 125_000L);
        assertThat(client.sequencesAt("S3", "s")).hasSize(400);
        assertThat(client.sequencesAt("S3", neighbour)).hasSize(300);
    }

    @Test
    void shouldLearnOfDeletionsConsumersAndIdsThatWereMissed() {
        create("s");
        addConsumer("old");
        addConsumer("gone");
        publish("s", 30);
        stop("S3");
        publish("s", 30);
        client.insist("STREAM.PURGE.s", "{'seq':4}", any -> true);
        client.insist("STREAM.MSG.DELETE.s", "{'seq':10}", any -> true);
        client.insist("STREAM.MSG.DELETE.s", "{'seq':40}", any -> true);
        client.insist("CONSUMER.DELETE.s.gone", "", any -> true);
        addConsumer("new");
        client.gather("$JS.API.CONSUMER.MSG.NEXT.s.old", "1", any -> true);
        world.runFor(SETTLING);

        start("S3");
        cluster.awaitHealth();
        world.runFor(SETTLING);

        assertThat(new Damage(world, disk("S3")).toMessages(number -> number == 10))
                .as("erased")
                .isZero();
        assertThat(client.sequencesAt("S3", "s")).hasSize(55).doesNotContain(3L, 10L, 40L);
        lead("S3", "s");
        assertThat(client.insist("CONSUMER.NAMES.s", "", any -> true)
                        .path("consumers")
                        .toString())
                .isEqualTo("[\"new\",\"old\"]");
        assertThat(deliveredOf("old")).isEqualTo(4);
        assertThat(send("s", 40).json().path("duplicate").asBoolean()).isTrue();
    }

    @Test
    void shouldLoseNothingWhileNoReplicaCanRead() {
        create("s");
        addConsumer("c");
        publish("s", 30);
        world.runFor(SETTLING);
        List<String> delivered = new ArrayList<>();

        world.servers.values().forEach(server -> server.disk.failAllReads(true));
        for (int second = 0; second < 20; second++) {
            if (second == 8) {
                world.servers.values().forEach(server -> server.disk.failAllReads(false));
            }
            client.ask("$JS.API.CONSUMER.MSG.NEXT.s.c", List.of(), "30", each -> delivered.add(each.payload()));
            world.runFor(Duration.ofSeconds(1));
        }
        cluster.awaitHealth();

        assertThat(delivered.stream().filter(text -> !text.isEmpty()).distinct())
                .hasSize(30);
        assertThat(world.story)
                .anyMatch(line -> line.contains("Cannot read"))
                .noneMatch(line -> line.contains("damaged"));
        List.of("S1", "S2", "S3")
                .forEach(server -> assertThat(client.sequencesAt(server, "s")).hasSize(30));
    }

    @Test
    void shouldRefuseAKeyThatIsLostOnAllReplicasAlsoOnANewOne() {
        create("s");
        publish("s", 30);
        world.runFor(SETTLING);
        world.servers.values().forEach(server -> new Damage(world, server.disk).toMessages(number -> number == 30));
        client.order("STREAM.MSG.GET.s", "{'last_by_subj':'s'}");
        world.runFor(SETTLING);
        stop("S3");
        cluster.start("S3", cluster.emptyDisk("S3"));
        cluster.awaitHealth();

        for (String server : List.of("S1", "S2", "S3")) {
            lead(server, "s");
            client.gather(
                    "$JS.API.STREAM.MSG.GET.s",
                    "{'last_by_subj':'s'}",
                    answer -> answer.payload().contains("message 30 is damaged"));
        }
    }

    @Test
    void shouldResumeAfterARestart() {
        create("s");
        stop("S3");
        publish("s", 2_000);
        world.runFor(SETTLING);
        SimulatedServer first = start("S3");
        world.runUntil(SETTLING, () -> first.receivedCallBytes > 900_000);
        first.losesRepairs = true;
        world.runFor(SETTLING);
        assertThat(first.figures().streamProblems().values())
                .singleElement(STRING)
                .containsPattern("lacks \\d+ of its messages");
        first.kill();

        SimulatedServer second = start("S3");
        cluster.awaitHealth();

        assertThat(first.receivedCallBytes + second.receivedCallBytes).isLessThan(2_300_000);
        assertThat(client.sequencesAt("S3", "s")).hasSize(2_000);
    }

    @Test
    void shouldCountForTheMajorityWhileItCatchesUpAndKeepTheLogForTheThird() {
        String neighbour = createWithNeighbour("s");
        stop("S3");
        publish("s", 1_000);
        world.runFor(SETTLING);
        SimulatedServer returned = start("S3");
        world.runUntil(SETTLING, () -> returned.receivedCallBytes > 100_000);
        returned.losesRepairs = true;
        stop("S2");

        publish(neighbour, 100);
        world.runFor(SETTLING);

        assertThat(client.sequencesAt("S3", neighbour)).hasSize(100);
        assertThat(returned.listensTo(SimulatedClient.DIRECT_GET + "s")).isFalse();
        assertThat(client.insist("STREAM.INFO.s", "", any -> true)
                        .at("/cluster/replicas/1")
                        .toString())
                .contains("\"name\":\"S3\",\"current\":false")
                .containsPattern("\"lag\":\\d{3}");
        SimulatedServer third = start("S2");
        world.runFor(SETTLING);
        assertThat(third.receivedCallBytes).as("it follows the log").isLessThan(10_000);
        assertThat(client.sequencesAt("S2", neighbour)).hasSize(100);
    }

    @Test
    void shouldSkipOnlyTheLogThatAMajorityHasApplied() {
        assertSkipsOnlyAppliedLog(Duration.ZERO);
    }

    /** The follower has restarted, and so has only its latest checkpoint to offer. */
    @Test
    void shouldWaitForTheCheckpointOfALeaderWhoseHeartbeatIsLate() {
        assertSkipsOnlyAppliedLog(Duration.ofSeconds(1));
    }

    @Test
    void shouldTakeTheCheckpointOfAFollowerIfTheLeaderIsNeverHeard() {
        create("s");
        stop("S3");
        publish("s", 100);
        world.runFor(SETTLING);
        world.servers.get(leaderOf("s")).losesHeartbeats = true;

        SimulatedServer returned = start("S3");

        assertThat(world.runUntil(Duration.ofSeconds(10), () -> returned.receivedCallBytes > 100_000))
                .isTrue();
    }

    private void assertSkipsOnlyAppliedLog(Duration leaderUnheardFor) {
        String neighbour = createWithNeighbour("s");
        stop("S3");
        publish("s", 100);
        world.runFor(SETTLING);
        stop("S2");
        damage("S2", number -> number == 100);
        start("S2").losesRepairs = true;
        publish(neighbour, 500);
        world.runFor(SETTLING);

        SimulatedServer leader = world.servers.get("S1");
        leader.losesHeartbeats = !leaderUnheardFor.isZero();
        SimulatedServer third = start("S3");
        world.runFor(leaderUnheardFor);
        leader.losesHeartbeats = false;
        world.runFor(SETTLING);

        assertThat(third.receivedCallBytes).as("the rest comes by the log").isLessThan(200_000);
        assertThat(client.sequencesAt("S3", neighbour)).hasSize(500);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldMendDifferentMessagesOnAllServers(boolean isThirdAway) {
        create("s");
        publish("s", 30);
        stopAll();
        damage("S1", number -> number % 3 == 0);
        damage("S2", number -> number % 3 == 1);
        damage("S3", number -> number % 3 == 2);

        List<String> started = isThirdAway ? List.of("S1", "S2") : List.of("S1", "S2", "S3");
        started.forEach(this::start);

        started.forEach(server -> assertThat(client.sequencesAt(server, "s")).hasSize(30));
        assertThat(world.story).noneMatch(line -> line.contains("no replica has"));
    }

    @Test
    void shouldKeepTheOnlyIntactMessageOfAReplicaWhoseManifestIsDamaged() {
        create("s");
        stop("S3");
        publish("s", 100);
        world.runFor(SETTLING);
        publish("s", 5);
        world.runFor(Duration.ofSeconds(1));
        world.servers.get("S2").kill();
        stop("S1");
        damage("S1", number -> number == 103);
        assertThat(new Damage(world, disk("S2")).toAll("manifest")).isPositive();

        List.of("S1", "S2", "S3").forEach(this::start);

        List.of("S1", "S2", "S3")
                .forEach(server -> assertThat(client.sequencesAt(server, "s")).hasSize(105));
        assertThat(world.story).anyMatch(line -> line.contains("has restored its manifest from a copy"));
    }

    @ParameterizedTest
    @CsvSource({
        ".state,.ids,checkpoint",
        "manifest,.meta,.state",
        "manifest(.copy)?,.meta,.state",
        "manifest,manifest,manifest",
        "checkpoint,checkpoint,checkpoint",
        ".idx,.meta,.ids"
    })
    void shouldMendDifferentFilesOnAllServers(String first, String second, String third) {
        create("s");
        addConsumer("c");
        publish("s", 30);
        client.insist("STREAM.MSG.DELETE.s", "{'seq':10}", any -> true);
        client.gather("$JS.API.CONSUMER.MSG.NEXT.s.c", "1", any -> true);
        stopAll();
        Map.of("S1", first, "S2", second, "S3", third)
                .forEach((server, ending) -> assertThat(new Damage(world, disk(server)).toAll(ending))
                        .isPositive());

        List.of("S1", "S2", "S3").forEach(this::start);

        for (String server : List.of("S1", "S2", "S3")) {
            assertThat(client.sequencesAt(server, "s")).hasSize(29);
            lead(server, "s");
            assertThat(deliveredOf("c")).isOne();
            assertThat(send("s", 10).json().path("duplicate").asBoolean()).isTrue();
        }
    }

    /** The index that is made from a damaged segment lacks the damaged message, and only the checkpoint says that it is missing. */
    @Test
    void shouldRememberDamageThroughACrashBetweenANewIndexAndItsCheckpoint() throws IOException {
        create("s");
        for (int number = 1; number <= 40; number++) { // several in a segment
            client.gather("s", "message-" + number + ';', ack -> ack.json().has("seq"));
        }
        stop("S3");
        SimulatedDisk disk = disk("S3").image(false);
        Path index = disk.files(file -> Damage.isOfReplica(file) && file.endsWith("00000000000000000001.idx"))
                .get(0);
        disk.delete(index);
        assertThat(new Damage(world, disk).toMessages(number -> number == 3)).isOne();
        disk.observe(() -> {
            if (disk.exists(index)) {
                disk.image(false);
            }
        });
        cluster.start("S3", disk);
        world.servers.get("S3").losesRepairs = true;
        published = 40;
        publish("s", 30); // enough for a checkpoint
        assertThat(world.runUntil(SETTLING, disk::isImageTaken)).isTrue();
        world.servers.get("S3").kill();

        cluster.start("S3", disk.image(false));

        assertThat(client.sequencesAt("S3", "s")).hasSize(70);
    }

    @Test
    void shouldFetchAStreamWhoseFolderHasGone() throws IOException {
        create("s");
        publish("s", 30);
        stop("S3");
        Folders.remove(
                disk("S3"),
                disk("S3").files(file -> file.endsWith("stream.meta")).get(0).getParent());

        start("S3");

        assertThat(client.sequencesAt("S3", "s")).hasSize(30);
    }

    @Test
    void shouldWaitForTheServerThatMayHaveAMessageAndServeTheNeighbours() {
        String neighbour = createWithNeighbour("s");
        publish("s", 30);
        stopAll();
        damage("S1", number -> number == 10);
        damage("S2", number -> number == 10);
        start("S1");
        start("S2");

        askForMessageTen();
        publish(neighbour, 1);
        world.runFor(SETTLING);

        assertThat(world.servers.values().stream()
                        .flatMap(server -> server.isAlive()
                                ? server.figures().streamProblems().values().stream()
                                : Stream.empty()))
                .hasSize(2)
                .allMatch(problem ->
                        problem.contains("from sequence 10 on, and waits for server 'S3', which is offline"));
        start("S3");
        assertThat(client.sequencesAt("S1", "s")).hasSize(30);
        assertThat(client.sequencesAt("S2", "s")).hasSize(30);
    }

    @Test
    void shouldGiveUpOnlyWhatNoReplicaHas() {
        create("s");
        publish("s", 30);
        stopAll();
        damage("S1", number -> number == 10 || number == 11);
        damage("S2", number -> number == 10 || number == 11);
        damage("S3", number -> number == 10);

        List.of("S1", "S2", "S3").forEach(this::start);

        for (String server : List.of("S1", "S2", "S3")) {
            assertThat(client.sequencesAt(server, "s")).hasSize(29).doesNotContain(10L);
        }
        assertThat(client.insist("STREAM.INFO.s", "", any -> true)
                        .at("/state/lost/msgs")
                        .toString())
                .isEqualTo("[10]");
        assertThat(world.story)
                .anyMatch(line -> line.contains("no replica has 1 of its messages, from sequence 10 on"));
    }

    @Test
    void shouldMendTheLeaderWithoutAnElection() {
        create("s");
        publish("s", 30);
        stopAll();
        List.of("S1", "S2", "S3").forEach(this::start);
        cluster.awaitHealth();
        damage(leaderOf("s"), number -> number == 10);
        world.story.clear();

        askForMessageTen();

        assertThat(client.insist("STREAM.MSG.GET.s", "{'seq':10}", any -> true)
                        .at("/message/seq")
                        .asInt())
                .isEqualTo(10);
        assertThat(world.story)
                .anyMatch(line -> line.contains("is damaged"))
                .noneMatch(line -> line.contains("leads group"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            s   | {'seq':30}
            s   | {'seq':30,'batch':5}
            s   | {'multi_last':['s']}
            s.s | ""
            """)
    void shouldHaveADirectGetRepeatedThatFindsDamage(String subject, String request) {
        create("s");
        publish("s", 30);
        stopAll();
        List.of("S1", "S2", "S3").forEach(this::start);
        cluster.awaitHealth();
        world.runFor(SETTLING);
        damage("S2", number -> number == 30);
        List<SimulatedClient.Heard> answers = new ArrayList<>();

        client.get(world.servers.get("S2"), subject, request, answers::add);
        world.runFor(SETTLING);

        assertThat(answers).singleElement().matches(answer -> answer.hasStatus(503));
        assertThat(client.sequencesAt("S2", "s")).hasSize(30);
    }

    @Test
    void shouldEndTheBatchOfAnotherClientWhenADirectGetFindsDamage() {
        create("s");
        publish("s", 600);
        stopAll();
        List.of("S1", "S2", "S3").forEach(this::start);
        cluster.awaitHealth();
        world.runFor(SETTLING);
        damage("S2", number -> number == 1);

        List<SimulatedClient.Heard> answers = new ArrayList<>();
        client.get(world.servers.get("S2"), "s", "{'seq':2,'batch':600}", answers::add);
        client.get(world.servers.get("S2"), "s", "{'seq':1}", any -> {});
        world.runFor(SETTLING);

        assertThat(answers).last().matches(answer -> answer.hasStatus(503));
    }

    @Test
    void shouldTellOfAConsumerWhoseFilesHaveGoneAndFetchIt() throws IOException {
        create("s");
        addConsumer("c");
        publish("s", 30);
        client.gather("$JS.API.CONSUMER.MSG.NEXT.s.c", "1", any -> true);
        world.runFor(SETTLING);
        stop("S3");
        for (Path file : disk("S3").files(file -> file.toString().contains("consumers"))) {
            disk("S3").delete(file);
        }

        start("S3");
        cluster.awaitHealth();

        assertThat(world.faults).anyMatch(line -> line.matches("S3 .*The file of a consumer is missing.*"));
        lead("S3", "s");
        assertThat(deliveredOf("c")).isOne();
    }

    @Test
    void shouldRemoveADamagedMessageOfAWorkQueueThatIsAcknowledged() {
        client.insist("STREAM.CREATE.s", "{'name':'s','num_replicas':3,'retention':'workqueue'}", any -> true);
        addConsumer("c");
        publish("s", 30);
        String reply = client.gather("$JS.API.CONSUMER.MSG.NEXT.s.c", "1", any -> true)
                .get(0)
                .reply();
        world.runFor(SETTLING);
        damage(leaderOf("s"), number -> number == 1);

        client.gather(reply, "+ACK", any -> true);

        assertThat(client.insist("STREAM.INFO.s", "", any -> true)
                        .at("/state/first_seq")
                        .asInt())
                .isEqualTo(2);
    }

    private String create(String stream) {
        String config = "{'name':'%s','num_replicas':3,'allow_direct':true,'duplicate_window':%d}";
        return client.insist(
                        "STREAM.CREATE." + stream,
                        config.formatted(stream, Duration.ofDays(10).toNanos()),
                        any -> true)
                .at("/cluster/raft_group")
                .asString();
    }

    /** Returns another stream of the same group. */
    private String createWithNeighbour(String stream) {
        String group = create(stream);
        return Stream.of("a", "b", "c", "d", "e", "f", "g", "h", "i", "j")
                .filter(other -> create(other).equals(group))
                .findFirst()
                .orElseThrow();
    }

    private void addConsumer(String name) {
        String config = "{'stream_name':'s','config':{'durable_name':'" + name + "','ack_policy':'explicit'}}";
        client.insist("CONSUMER.CREATE.s." + name, config, any -> true);
    }

    private long deliveredOf(String consumer) {
        return client.insist("CONSUMER.INFO.s." + consumer, "", any -> true)
                .at("/delivered/stream_seq")
                .asLong();
    }

    private void publish(String stream, int count) {
        IntStream.range(0, count).forEach(i -> send(stream, ++published));
    }

    private SimulatedClient.Heard send(String stream, int number) {
        List<SimulatedClient.Heard> answers = client.gather(
                "message " + number,
                heard -> client.ask(
                        stream, List.of("Nats-Msg-Id: " + number), "message-" + number + ';' + PADDING, heard),
                answer -> !answer.hasStatus(503) && !answer.json().has("error"));
        return answers.get(answers.size() - 1);
    }

    private void askForMessageTen() {
        client.gather(
                "$JS.API.STREAM.MSG.GET.s",
                "{'seq':10}",
                answer -> answer.payload().contains("10008"));
    }

    private String leaderOf(String stream) {
        return client.insist(
                        "STREAM.INFO." + stream,
                        "",
                        info -> info.path("cluster").has("leader"))
                .at("/cluster/leader")
                .asString();
    }

    private void lead(String server, String stream) {
        for (int i = 0; !leaderOf(stream).equals(server); i++) {
            assertThat(i).as("attempts to make %s the leader", server).isLessThan(50);
            client.order("STREAM.LEADER.STEPDOWN." + stream, "{'placement':{'preferred':'" + server + "'}}");
            world.runFor(Duration.ofSeconds(1));
        }
    }

    private SimulatedDisk disk(String server) {
        return world.servers.get(server).disk;
    }

    private void damage(String server, IntPredicate messages) {
        assertThat(new Damage(world, disk(server)).toMessages(messages)).isPositive();
    }

    private void stop(String server) {
        world.runFor(Duration.ofSeconds(1));
        assertThat(world.runUntil(SETTLING, world.servers.get(server).stop()::isDone))
                .isTrue();
    }

    /** After a checkpoint, so that no log has the messages any more. */
    private void stopAll() {
        world.runFor(SETTLING);
        world.servers.values().forEach(SimulatedServer::kill);
    }

    private SimulatedServer start(String server) {
        cluster.start(server, disk(server).image(false));
        return world.servers.get(server);
    }
}
