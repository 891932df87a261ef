package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.simulation.SimulatedClient.Heard;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Direct gets at a follower, in simulated time. There are no routes: a request that is passed on finds no other server. */
@Tag("full")
@Seeded
class FollowerGetTest {

    private static final String GET = SimulatedClient.DIRECT_GET + "s";

    private final ClusterSimulation cluster = new ClusterSimulation(Seeds.or(1)).found();
    private final World world = cluster.world;
    private final SimulatedClient client = cluster.client;
    private final List<Heard> answers = new ArrayList<>();
    private SimulatedServer leader;
    private SimulatedServer follower;

    @BeforeEach
    void createStream() {
        JsonNode created = client.insist("STREAM.CREATE.s", config(3, true), any -> true);
        leader = world.servers.get(created.at("/cluster/leader").asString());
        follower = world.servers.get(created.at("/cluster/replicas/0/name").asString());
        put("s.a", "old");
        await(() -> follower.listensTo(GET));
        world.runFor(Duration.ofSeconds(2));
    }

    private static String config(int replicas, boolean allowsDirect) {
        return "{'name':'s','subjects':['s.>'],'allow_msg_ttl':true,'num_replicas':%d,'allow_direct':%b}"
                .formatted(replicas, allowsDirect);
    }

    private void await(BooleanSupplier condition) {
        assertThat(world.runUntil(Duration.ofSeconds(10), condition)).isTrue();
    }

    private void put(String subject, String value) {
        client.gather(
                subject, value, ack -> ack.json().has("seq") && !ack.json().has("error"));
    }

    private void send() {
        client.get(follower, "s.s.a", "", answers::add);
    }

    /** All that comes within the 2 s that a client waits. */
    private List<Heard> get(SimulatedServer server, String what, String body) {
        List<Heard> heard = new ArrayList<>();
        client.get(server, what, body, heard::add);
        world.runFor(Duration.ofSeconds(2));
        return heard;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'seq':1}",
                "{'seq':9}",
                "{'last_by_subj':'s.a'}",
                "{'seq':1,'next_by_subj':'s.b','no_hdr':true}",
                "{'seq':1,'batch':2}",
                "{'multi_last':['s.*']}",
                "{'multi_last':['s.*'],'up_to_seq':2}",
                "{'start_time':'2020-01-01T00:00:00Z'}",
                "",
                "nonsense"
            })
    void shouldAnswerAsTheLeaderDoes(String request) {
        put("s.b", "other");
        put("s.a", "new");

        assertThat(get(follower, "s", request)).isNotEmpty().isEqualTo(get(leader, "s", request));
    }

    @Test
    void shouldNotShowWhatHasJustExpiredAtTheLeader() {
        client.ask("s.b", List.of("Nats-TTL: 3"), "brief", ack -> {});
        world.runFor(Duration.ofMillis(200));
        assertThat(get(follower, "s.s.b", "")).extracting(Heard::payload).containsExactly("brief");
        long before = leader.storedBytes();

        await(() -> leader.storedBytes() < before);

        assertThat(get(follower, "s.s.b", "")).singleElement().matches(answer -> answer.hasStatus(404));
    }

    @Test
    void shouldHoldAGetUntilItHasAppliedWhatWasAcknowledged() {
        follower.isLagging = true;
        put("s.a", "new");

        send();
        world.runFor(Duration.ofMillis(100));
        assertThat(answers).isEmpty();
        follower.isLagging = false;
        put("s.b", "brings the news");

        await(() -> !answers.isEmpty());
        assertThat(answers).extracting(Heard::payload).containsExactly("new");
    }

    @Test
    void shouldAskOnceForManyGetsAndNeverWithoutOne() {
        int before = follower.sentCalls;
        world.runFor(Duration.ofSeconds(10));
        assertThat(follower.sentCalls).isEqualTo(before);

        IntStream.range(0, 1_000).forEach(i -> send());
        await(() -> answers.size() == 1_000);

        assertThat(follower.sentCalls - before).isBetween(1, 2);
    }

    @Test
    void shouldPassOnItsGetsAndStayAwayWhileItLags() {
        follower.isLagging = true;
        put("s.a", "new");
        client.get(follower, "s", "{'seq':2}", answers::add);
        List<String> passedOn = new ArrayList<>();
        MessageSink sink = (message, subscription, batch) -> passedOn.add(
                new String(message.buffer(), message.bodyOffset(), message.bodyLength(), StandardCharsets.UTF_8));
        Subscription other = new Subscription(
                sink, GET.getBytes(StandardCharsets.UTF_8), "_sys_".getBytes(StandardCharsets.UTF_8), new byte[] {'2'});
        follower.account.interest().add(other);

        world.runFor(Duration.ofMillis(600));
        follower.account.interest().remove(other);

        assertThat(passedOn).containsExactly("{\"seq\":2}");
        assertThat(answers).isEmpty();
        assertThat(world.runUntil(Duration.ofSeconds(5), () -> follower.listensTo(GET)))
                .isFalse();
        follower.isLagging = false;
        await(() -> follower.listensTo(GET));
    }

    @Test
    void shouldKeepAGetThatItCannotAnswerUntilAReplicaServesAgain() {
        follower.isLagging = true;
        put("s.a", "new");
        send();
        await(() -> !follower.listensTo(GET));

        follower.isLagging = false;
        put("s.b", "brings the news");

        await(() -> !answers.isEmpty());
        assertThat(answers).extracting(Heard::payload).containsExactly("new");
    }

    @ParameterizedTest
    @ValueSource(strings = {GET, GET + ".s.a"})
    void shouldLetTheGetsOfClientsWaitOnlyIfTheStreamAllowsThem(String subject) {
        byte[] bytes = subject.getBytes(StandardCharsets.UTF_8);
        assertThat(follower.account.awaited().match(bytes, 0, bytes.length).plainCount())
                .isOne();

        client.insist("STREAM.UPDATE.s", config(3, false), any -> true);

        await(() -> follower.account.awaited().match(bytes, 0, bytes.length).isEmpty());
    }

    @Test
    void shouldGiveUpInTimeIfTheLeaderDoesNotAnswer() {
        leader.losesCalls = true;

        assertThat(get(follower, "s.s.a", "")).singleElement().matches(answer -> answer.hasStatus(503));
        assertThat(follower.listensTo(GET)).isFalse();
    }

    @Test
    void shouldRejectWhatItHasNoSpaceForAndAnswerTheRest() {
        String large = "{'seq':1}" + " ".repeat(1_000_000);
        leader.losesCalls = true;

        IntStream.range(0, 20).forEach(i -> client.get(follower, "s", large, answers::add));
        world.runFor(Duration.ofMillis(200));
        assertThat(answers).hasSize(4).allMatch(answer -> answer.hasStatus(429));
        leader.losesCalls = false;

        await(() -> answers.size() == 20);
        assertThat(answers.subList(4, 20)).extracting(Heard::payload).containsOnly("old");
        assertThat(get(follower, "s", large)).extracting(Heard::payload).containsExactly("old");
    }

    @Test
    void shouldNotTakeItsOwnPauseForALostLeader() {
        world.cutOff.add(follower.name);
        follower.pause(Duration.ofSeconds(8).toNanos());
        put("s.a", "new");
        world.runFor(Duration.ofNanos(follower.pausedUntil - world.nanoTime()).plusMillis(700));

        assertThat(get(follower, "s.s.a", "")).extracting(Heard::payload).doesNotContain("old");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldAnswerEveryGetDuringAHandOver(int replica) {
        String successor = client.insist("STREAM.INFO.s", "", any -> true)
                .at("/cluster/replicas/" + replica + "/name")
                .asString();

        for (int i = 0; i < 2_000; i++) {
            if (i % 500 == 0) { // the simulated log lets some hand-overs fail
                client.order("STREAM.LEADER.STEPDOWN.s", "{'placement':{'preferred':'" + successor + "'}}");
            }
            send();
            world.runFor(Duration.ofMillis(1));
        }

        await(() -> answers.size() == 2_000);
        assertThat(answers).extracting(Heard::payload).containsOnly("old");
        assertThat(world.servers.get(successor).listensTo("s.a")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"deleted", "forbidden", "stopped"})
    void shouldAnswerWhatIsOnItsWayWhenItLeaves(String reason) {
        Duration route = Duration.ofMillis(15);
        Map<String, Integer> known = new HashMap<>(Map.of(GET, 1));
        follower.account
                .interest()
                .follow(
                        subscription -> subscription.sink().isAnnounced(),
                        (key, before, count) -> world.after(
                                route,
                                Runnable::run,
                                () -> known.put(new String(key.subject(), StandardCharsets.UTF_8), count)));

        switch (reason) {
            case "deleted" -> client.order("STREAM.DELETE.s", "");
            case "forbidden" -> client.order("STREAM.UPDATE.s", config(3, false));
            default -> follower.stop();
        }
        int sent = 0;
        for (; known.get(GET) > 0 && sent < 500; sent++) {
            world.after(route, Runnable::run, this::send);
            world.runFor(Duration.ofMillis(1));
        }
        world.runFor(Duration.ofSeconds(3));

        assertThat(sent).isBetween(1, 499);
        assertThat(answers).hasSize(sent);
        assertThat(follower.listensTo(GET)).isFalse();
    }

    @Test
    void shouldNotAnswerForAStreamThatHasMovedWithoutItsKnowledge() {
        if (follower.isMetaLeader()) { // it would know
            client.insist("STREAM.INFO.s", "", any -> true).at("/cluster/replicas").findValuesAsString("name").stream()
                    .map(world.servers::get)
                    .filter(server -> !server.isMetaLeader())
                    .forEach(other -> follower = other);
        }
        follower.isLagging = true;
        client.insist("STREAM.UPDATE.s", config(1, true), any -> true);
        client.insist("STREAM.INFO.s", "", info -> info.at("/cluster/replicas").isEmpty());
        put("s.a", "new");

        assertThat(get(follower, "s.s.a", "")).singleElement().matches(answer -> answer.hasStatus(503));
    }
}
