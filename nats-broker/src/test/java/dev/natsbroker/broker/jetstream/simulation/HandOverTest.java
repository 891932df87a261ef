package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Seeds;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What is on its way to a leader that hands over. */
@ParameterizedClass(name = "seed {0}")
@MethodSource("seeds")
@Tag("full")
class HandOverTest {
    private static final Duration ROUTE = Duration.ofMillis(15);

    private final World world;
    private final SimulatedClient client;

    /** The leader's subscriptions as a server knows them that is a route away. */
    private final Map<String, Integer> known = new HashMap<>();

    private SimulatedServer leader;

    HandOverTest(long seed) {
        ClusterSimulation cluster = new ClusterSimulation(seed).found();
        this.world = cluster.world;
        this.client = cluster.client;
    }

    /** With seed 14, a successor steps down right after it has taken over the requests of its predecessor. */
    static LongStream seeds() {
        return LongStream.concat(Seeds.sweep(1, 3), LongStream.of(14)).distinct();
    }

    @BeforeEach
    void createStream() {
        world.failsTransfers = false;
        leader = world.servers.get(
                client.insist("STREAM.CREATE.s", "{'name':'s','num_replicas':3,'allow_direct':true}", any -> true)
                        .at("/cluster/leader")
                        .asString());
        client.insist(
                "CONSUMER.CREATE.s.c",
                "{'stream_name':'s','config':{'durable_name':'c','ack_policy':'explicit'}}",
                any -> true);
        leader.account
                .interest()
                .follow(
                        subscription -> subscription.sink().isAnnounced(),
                        (key, before, count) -> world.after(
                                ROUTE,
                                Runnable::run,
                                () -> known.put(new String(key.subject(), StandardCharsets.UTF_8), count)));
        world.runFor(Duration.ofSeconds(1));
    }

    @ParameterizedTest
    @CsvSource({"s,false", "s,true", "$JS.API.DIRECT.GET.s,false", "$JS.API.CONSUMER.MSG.NEXT.s.c,false"})
    void shouldAnswerAllThatAnotherServerHasSent(String subject, boolean shutsDown) {
        List<SimulatedClient.Heard> answers = new ArrayList<>();
        if (shutsDown) {
            leader.stop();
        } else {
            client.order("STREAM.LEADER.STEPDOWN.s", "");
        }

        int sent = 0;
        for (; known.get(subject) > 0 && sent < 1_500; sent++) {
            world.after(ROUTE, Runnable::run, () -> client.ask(subject, List.of(), "", answers::add));
            world.runFor(Duration.ofMillis(1));
        }
        world.runFor(Duration.ofSeconds(2));

        assertThat(sent).isBetween(1, 1_499);
        assertThat(answers)
                .hasSize(sent)
                .noneMatch(answer -> answer.hasStatus(503) || answer.payload().contains("error"));
        client.insist(
                "STREAM.INFO.s",
                "",
                info -> info.at("/state/messages").asInt() == (subject.equals("s") ? answers.size() : 0));
    }

    @Test
    void shouldLeaveNoRequestOfTheApiWithoutAnAnswer() {
        Set<Integer> answered = new HashSet<>();

        IntStream.range(0, 2_000).forEach(number -> {
            if (number % 200 == 0) {
                client.order("STREAM.LEADER.STEPDOWN.s", "");
            }
            client.ask("$JS.API.CONSUMER.INFO.s.c", List.of(), "", answer -> answered.add(number));
            world.runFor(Duration.ofMillis(1));
        });
        world.runFor(Duration.ofSeconds(2));

        assertThat(answered).hasSize(2_000);
    }

    /** The step-down waits for the election like the other requests, so the new leader hands over as soon as it leads. */
    @Test
    void shouldAnswerWhatHasWaitedForALeaderThatStepsDownAtOnce() {
        Set<Integer> answered = new HashSet<>();
        leader.kill();

        IntStream.range(0, 300).forEach(number -> {
            if (number % 20 == 0) {
                client.order("STREAM.LEADER.STEPDOWN.s", "");
            }
            client.ask("$JS.API.CONSUMER.INFO.s.c", List.of(), "", answer -> answered.add(number));
            world.runFor(Duration.ofMillis(1));
        });
        world.runFor(Duration.ofSeconds(5));

        assertThat(answered).hasSize(300);
    }
}
