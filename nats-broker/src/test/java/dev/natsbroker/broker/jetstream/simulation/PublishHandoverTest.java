package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.simulation.SimulatedClient.Heard;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A client publishes numbers without message ids and never retries, while the stream changes its leader. Only even ones have a reply subject. */
@Tag("full")
@Seeded
class PublishHandoverTest {
    private static final Duration INTERVAL = Duration.ofMillis(10);

    private final ClusterSimulation cluster = new ClusterSimulation(Seeds.or(1), List.of(3));
    private final World world = cluster.world;
    private final SimulatedClient client = cluster.client;
    private final Map<Integer, List<Heard>> answers = new TreeMap<>();
    private SimulatedServer leader;
    private AdversarialGroup log;
    private int published;

    @BeforeEach
    void createStream() {
        world.checkpointBytes = List.of(1 << 20);
        world.failsTransfers = false;
        cluster.found();
        String group = client.insist(
                        "STREAM.CREATE.s",
                        config(3),
                        info -> info.path("cluster").has("leader"))
                .at("/cluster/raft_group")
                .asString();
        log = cluster.logOf(group.substring(group.lastIndexOf('-') + 1));
        world.runFor(Duration.ofSeconds(2));
        leader = world.servers.get(leaderName());
        publishFor(Duration.ofMillis(100));
    }

    @AfterEach
    void expectNoFaults() {
        assertThat(world.faults).isEmpty();
    }

    @Test
    void shouldStoreAllInOrderDuringAStepDown() {
        client.order("STREAM.LEADER.STEPDOWN.s", "");

        publishUntilReplaced();

        assertAllStoredInOrder();
    }

    @ParameterizedTest
    @ValueSource(strings = {"step-down", "shutdown", "pause"})
    void shouldStoreEachOfManyEqualPublishes(String change) {
        switch (change) {
            case "step-down" -> client.order("STREAM.LEADER.STEPDOWN.s", "");
            case "shutdown" -> leader.stop();
            default -> {
                world.runFor(Duration.ofSeconds(1));
                leader.pause(Duration.ofMillis(1_500).toNanos());
                log.endTerm(Duration.ofSeconds(1));
            }
        }

        for (int i = 0; i < 300; i++) {
            client.publish("s", "", "0");
            world.runFor(INTERVAL);
        }

        assertThat(leaderName()).isNotEqualTo(leader.name);
        assertThat(stored()).filteredOn(number -> number == 0).hasSize(300);
    }

    @Test
    void shouldStoreAllInOrderIfTheSuccessorStepsDownBeforeItHasInherited() {
        List<String> others = world.servers.keySet().stream()
                .filter(name -> !name.equals(leader.name))
                .toList();
        client.order("STREAM.LEADER.STEPDOWN.s", "{'placement':{'preferred':'" + others.get(0) + "'}}");
        while (!world.servers.get(others.get(0)).listensTo("s")) {
            publishFor(INTERVAL);
        }

        leader.pause(Duration.ofMillis(800).toNanos());
        client.order("STREAM.LEADER.STEPDOWN.s", "{'placement':{'preferred':'" + others.get(1) + "'}}");
        publishFor(Duration.ofSeconds(2));

        assertThat(leaderName()).isEqualTo(others.get(1));
        assertAllStoredInOrder();
    }

    @Test
    void shouldStoreAllInOrderWhileTheLeaderShutsDown() {
        leader.stop();

        publishUntilReplaced();

        assertAllStoredInOrder();
    }

    @Test
    void shouldStoreAllInOrderDuringMovesToOneServerAndBack() {
        for (int replicas : List.of(1, 3)) {
            client.order("STREAM.UPDATE.s", config(replicas));
            publishFor(Duration.ofSeconds(2));
            assertThat(client.insist(
                                    "STREAM.INFO.s",
                                    "",
                                    info -> !info.path("cluster").has("desired"))
                            .at("/cluster/replicas"))
                    .hasSize(replicas - 1);
        }

        assertAllStoredInOrder();
    }

    @Test
    void shouldStoreAllInOrderThatHasWaitedForAPausedLeader() {
        world.runFor(Duration.ofSeconds(1));
        leader.pause(Duration.ofMillis(1_500).toNanos());
        log.endTerm(Duration.ofSeconds(1));

        publishUntilReplaced();

        assertAllStoredInOrder();
    }

    @Test
    void shouldTellTheTrueOutcomeOfWhatADeposedLeaderHasLogged() {
        for (int election = 0; election < 6; election++) {
            world.commitDelay = Duration.ofMillis(100);
            publishFor(Duration.ofMillis(300));
            log.endTerm(Duration.ofMillis(election % 2 == 0 ? 0 : 200 * election));
            world.commitDelay = Duration.ZERO;
            publishFor(Duration.ofMillis(300));
            world.runFor(Duration.ofSeconds(3));
        }

        List<Integer> stored = stored();

        assertThat(stored).isSorted();
        assertNoneWithoutReplyLost();
        answers.forEach((number, heard) -> assertThat(heard)
                .as("the answers to %d", number)
                .map(answer -> answer.json().path("seq").asInt())
                .containsExactly(stored.indexOf(number) + 1));
    }

    @Test
    void shouldStoreNothingTwiceAfterALongPause() {
        leader.pause(Duration.ofSeconds(5).toNanos());
        log.endTerm();
        publishFor(Duration.ofSeconds(6));

        assertNoneWithoutReplyLost();
        assertThat(stored()).contains(published);
        assertThat(answers.values()).noneMatch(List::isEmpty);
    }

    @Test
    void shouldRejectWhatItHoldsWhenNoLeaderIsElected() {
        world.runFor(Duration.ofSeconds(1));
        answers.clear();
        world.servers.values().stream().filter(server -> server != leader).forEach(SimulatedServer::kill);
        log.endTerm(Duration.ZERO);
        publishFor(Duration.ofSeconds(1));

        world.runFor(Duration.ofSeconds(3));

        assertThat(answers.values())
                .map(heard -> heard.get(0).json().at("/error/err_code").asInt())
                .containsOnly(10008);
        assertThat(leader.listensTo("s")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 40, 70, 100, 130})
    void shouldLoseNothingWhenEitherLeaderStallsDuringAStepDown(int afterMillis) {
        for (boolean isSuccessor : List.of(false, true)) {
            leader = world.servers.get(leaderName());
            SimulatedServer next = world.servers.values().stream()
                    .filter(server -> server != leader)
                    .findFirst()
                    .orElseThrow();
            client.order("STREAM.LEADER.STEPDOWN.s", "{'placement':{'preferred':'" + next.name + "'}}");
            publishFor(Duration.ofMillis(afterMillis));

            (isSuccessor ? next : leader).pause(Duration.ofSeconds(4).toNanos());
            publishFor(Duration.ofSeconds(5));

            assertNoneWithoutReplyLost();
        }
    }

    @Test
    void shouldStoreWhatASlowServerSendsToTheFormerLeader() {
        List<SimulatedServer> others = world.servers.values().stream()
                .filter(server -> server != leader)
                .toList();
        others.get(1).pause(Duration.ofSeconds(4).toNanos());
        client.order("STREAM.LEADER.STEPDOWN.s", "{'placement':{'preferred':'" + others.get(0).name + "'}}");
        world.runFor(Duration.ofSeconds(3));

        leader.publish(new OutboundMessage().to(new byte[] {'s'}).body(new byte[0], new byte[] {'0'}));

        assertThat(stored()).containsOnlyOnce(0);
        assertThat(leader.listensTo("s")).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"false, 400", "true, 1300"})
    void shouldLimitHowLongARequestWaitsForASlowServer(boolean hasOtherPublishes, int millis) {
        List<SimulatedServer> others = world.servers.values().stream()
                .filter(server -> server != leader)
                .toList();
        SimulatedServer next = others.get(0);
        others.get(1).pause(Duration.ofSeconds(6).toNanos());
        client.order("STREAM.LEADER.STEPDOWN.s", "{'placement':{'preferred':'" + next.name + "'}}");
        for (int i = 0; i < 300 && !next.listensTo("s"); i++) {
            if (hasOtherPublishes) {
                leader.publish(new OutboundMessage().to(new byte[] {'s'}).body(new byte[0], new byte[] {'0'}));
            }
            world.runFor(INTERVAL);
        }
        List<Heard> acks = new ArrayList<>();

        client.publish("s", client.inbox("", acks::add), "0");
        world.runFor(Duration.ofMillis(millis));

        assertThat(acks).singleElement().matches(ack -> ack.json().has("seq"));
    }

    @Test
    void shouldNotHoldPublishesBackForAServerThatHasStalled() {
        List<SimulatedServer> others = world.servers.values().stream()
                .filter(server -> server != leader)
                .toList();
        SimulatedServer next = others.get(0);
        others.get(1).pause(Duration.ofSeconds(6).toNanos());
        world.runFor(Duration.ofSeconds(1));
        client.order("STREAM.LEADER.STEPDOWN.s", "{'placement':{'preferred':'" + next.name + "'}}");
        while (!next.listensTo("s") && published < 300) {
            client.publish("s", "", Integer.toString(++published));
            world.runFor(INTERVAL);
        }

        world.runFor(Duration.ofMillis(500));

        assertThat(client.sequencesAt(next.name, "s")).hasSize(published);
    }

    @Test
    void shouldNotCollectPublishesForASuccessorThatCouldNotAsk() {
        world.runFor(Duration.ofSeconds(1));
        world.cutOff.add(leader.name);
        log.endTerm(Duration.ZERO);
        world.runFor(Duration.ofMillis(2_500));
        world.cutOff.clear();

        publishFor(Duration.ofSeconds(5));

        assertThat(leader.listensTo("s")).isFalse();
        client.order("STREAM.LEADER.STEPDOWN.s", "");
        assertNoneWithoutReplyLost();
    }

    @Test
    void shouldHandOverMoreThanFitsIntoOneCall() {
        client.order("STREAM.LEADER.STEPDOWN.s", "");
        for (int i = 0; i < 60; i++) {
            client.publish("s", "", "0".repeat(200_000) + ++published);
            world.runFor(Duration.ofMillis(3));
        }
        publishUntilReplaced();

        assertAllStoredInOrder();
    }

    private void assertNoneWithoutReplyLost() {
        List<Integer> stored = stored();
        assertThat(IntStream.rangeClosed(1, published).filter(number -> number % 2 == 1 && !stored.contains(number)))
                .isEmpty();
        assertThat(stored)
                .doesNotHaveDuplicates()
                .filteredOn(number -> number % 2 == 0)
                .isSorted();
    }

    private static String config(int replicas) {
        return "{'name':'s','allow_direct':true,'num_replicas':" + replicas + "}";
    }

    private String leaderName() {
        return client.insist("STREAM.INFO.s", "", info -> info.path("cluster").has("leader"))
                .at("/cluster/leader")
                .asString();
    }

    private void publishFor(Duration time) {
        for (long i = time.dividedBy(INTERVAL); i > 0; i--) {
            int number = ++published;
            String inbox = number % 2 == 0
                    ? client.inbox("", answers.computeIfAbsent(number, same -> new ArrayList<>())::add)
                    : "";
            client.publish("s", inbox, Integer.toString(number));
            world.runFor(INTERVAL);
        }
    }

    private void publishUntilReplaced() {
        while (leader.isAlive() && leader.listensTo("s") && published < 1_000) {
            publishFor(INTERVAL);
        }
        publishFor(Duration.ofMillis(300));
        assertThat(leaderName()).isNotEqualTo(leader.name);
    }

    private List<Integer> stored() {
        world.runFor(Duration.ofSeconds(4));
        SimulatedServer server = world.servers.get(leaderName());
        return client
                .gather(
                        "the contents",
                        heard -> client.get(server, "s", "{'seq':1,'batch':10000}", heard),
                        answer -> answer.hasStatus(204))
                .stream()
                .filter(answer -> answer.sequence() > 0)
                .map(answer -> Integer.valueOf(answer.payload()))
                .toList();
    }

    private void assertAllStoredInOrder() {
        assertThat(stored())
                .isEqualTo(IntStream.rangeClosed(1, published).boxed().toList());
        answers.forEach((number, heard) ->
                assertThat(heard).map(Heard::payload).containsExactly("{\"stream\":\"s\",\"seq\":" + number + "}"));
    }
}
