package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.meta.MoveDecisions;
import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import dev.natsbroker.broker.runtime.Sweep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Groups return to their homes, and clients do not notice. */
@Tag("full")
@Seeded
class LeaderReturnTest {
    private static SpreadStreams even(long seed) {
        SpreadStreams streams = new SpreadStreams(seed, 3, 6);
        streams.awaitEvenLeaders();
        return streams;
    }

    @Sweep(2)
    void shouldReturnWhenTheHomeHasBeenHealthyAndThenNeverTransfer(long seed) {
        SpreadStreams streams = even(seed);

        streams.restart("S1");
        streams.world.runFor(Duration.ofSeconds(28));
        assertThat(streams.ledBy("S1")).isZero();
        streams.awaitEvenLeaders();
        long changes = streams.leaderChanges();
        streams.world.runFor(Duration.ofMinutes(3));

        assertThat(streams.leaderChanges()).isEqualTo(changes);
        assertThat(streams.world.faults).isEmpty();
    }

    @Test
    void shouldWaitLongerForAServerThatKeepsCrashing() {
        SpreadStreams streams = even(Seeds.or(1));
        streams.restart("S1");
        streams.world.runFor(Duration.ofSeconds(10));
        long changes = streams.leaderChanges();

        for (int crash = 0; crash < 3; crash++) {
            streams.restart("S1");
            streams.world.runFor(Duration.ofSeconds(50));
        }

        assertThat(streams.leaderChanges()).isEqualTo(changes);
        streams.world.runFor(Duration.ofMinutes(3));
        streams.awaitEvenLeaders();
    }

    @Test
    void shouldWaitForAHomeThatHasPausedBriefly() {
        SpreadStreams streams = even(Seeds.or(1));
        streams.restart("S1"); // afterwards it leads only its own groups
        streams.awaitEvenLeaders();

        List<AdversarialGroup> led = streams.logsLedBy("S1");
        streams.world.servers.get("S1").pause(Duration.ofMillis(2_000).toNanos());
        led.forEach(log -> log.endTerm(Duration.ZERO)); // a simulated group may miss a short pause
        streams.world.runFor(Duration.ofSeconds(55));

        assertThat(streams.ledBy("S1")).isZero();
        streams.awaitEvenLeaders();
    }

    @Test
    void shouldNotReturnWhileTurnedOff() {
        SpreadStreams streams = even(Seeds.or(1));
        streams.world.returnsLeaders = false;
        streams.restart("S1");
        streams.world.runFor(Duration.ofSeconds(60));
        assertThat(streams.ledBy("S1")).isZero();

        streams.world.returnsLeaders = true;
        streams.awaitEvenLeaders();
    }

    @Test
    void shouldNotReturnDuringAnEvacuation() {
        SpreadStreams streams = even(Seeds.or(1));
        streams.restart("S1");
        streams.atMetaLeader(
                member -> new MoveDecisions(member.meta()).evacuate("S3").thenApply(done -> true));

        streams.world.runFor(Duration.ofSeconds(60));

        assertThat(streams.ledBy("S1")).isZero();
        streams.names.forEach(name -> streams.client.insist("STREAM.CANCEL_MOVE." + name, "", any -> true));
        streams.awaitEvenLeaders();
    }

    /** With three streams the whole group is transferred, and with six the stream moves to another group. */
    @ParameterizedTest
    @ValueSource(ints = {3, 6})
    void shouldLetAStepDownLast(int count) {
        SpreadStreams streams = new SpreadStreams(Seeds.or(1), 3, count);
        streams.awaitEvenLeaders();
        streams.restart("S1");
        streams.world.runFor(Duration.ofSeconds(5));
        Map<String, String> before = streams.leaders();

        before.forEach((stream, leader) -> {
            if (!streams.leaders().get(stream).equals("S2")) {
                streams.client.insist(
                        "STREAM.LEADER.STEPDOWN." + stream, "{'placement':{'preferred':'S2'}}", any -> true);
            }
        });
        streams.world.runFor(Duration.ofMinutes(2));

        before.forEach((stream, leader) -> {
            if (!leader.equals("S2")) {
                assertThat(streams.leaders()).containsEntry(stream, "S2");
            }
        });
    }

    @Sweep(2)
    void shouldFailNoRequestWhileAGroupReturns(long seed) {
        SpreadStreams streams = even(seed);
        String stream = streams.names.stream()
                .filter(name -> streams.leaders().get(name).equals("S1"))
                .findFirst()
                .orElseThrow();
        Requests requests = new Requests(streams, stream);
        streams.world.returnsLeaders = false;
        streams.restart("S1");
        streams.world.runFor(Duration.ofSeconds(35));
        streams.world.returnsLeaders = true;
        streams.world.runFor(Duration.ofMillis(1_900));

        assertThat(streams.ledBy("S1")).isZero();

        requests.sendFor(Duration.ofSeconds(3));

        assertThat(streams.ledBy("S1")).isPositive();
        requests.assertEachHasSucceededOnce();
    }

    @Sweep(2)
    void shouldFailNoRequestInStepDownsOfTheStreamAndOfTheMetaLeader(long seed) {
        SpreadStreams streams = even(seed);
        Requests requests = new Requests(streams, "s0");

        for (int round = 0; round < 2; round++) {
            streams.client.order("STREAM.LEADER.STEPDOWN.s0", "");
            requests.sendFor(Duration.ofMillis(700));
            streams.metaLeader().order(node -> node.member().leadership().stepDownMeta(null));
            requests.sendFor(Duration.ofMillis(700));
        }

        requests.assertEachHasSucceededOnce();
    }

    @Sweep(2)
    void shouldListAStreamWhileItChangesItsGroup(long seed) {
        SpreadStreams streams = even(seed);
        List<Integer> listed = new ArrayList<>();

        streams.client.order("STREAM.LEADER.STEPDOWN.s0", "");
        for (int i = 0; i < 100; i++) {
            streams.client.ask(
                    "$JS.API.STREAM.LIST",
                    List.of(),
                    "",
                    list -> listed.add(list.json().path("streams").size()));
            streams.world.runFor(Duration.ofMillis(10));
        }
        streams.world.runFor(Duration.ofSeconds(5));

        assertThat(listed).hasSize(100).containsOnly(streams.names.size());
    }

    @Test
    void shouldReachEveryServerInTurnByStepDownsOfTheMetaLeader() {
        SpreadStreams streams = new SpreadStreams(Seeds.or(1), 5, 0);
        List<String> leaders = new ArrayList<>();

        for (int round = 0; round < 5; round++) {
            streams.atMetaLeader(member -> member.leadership().stepDownMeta(null));
            leaders.add(streams.metaLeader().name);
        }

        assertThat(leaders).containsExactlyInAnyOrderElementsOf(streams.world.servers.keySet());
    }

    /** Requests of all kinds, each sent once. A second execution of a deletion would respond with an error. */
    private static final class Requests {
        private final SpreadStreams streams;
        private final String stream;
        private final Map<String, List<String>> responses = new LinkedHashMap<>();
        private int round;

        Requests(SpreadStreams streams, String stream) {
            this.streams = streams;
            this.stream = stream;
            streams.client.insist("CONSUMER.CREATE." + stream + ".c", consumer("c"), any -> true);
        }

        private String consumer(String name) {
            return "{'stream_name':'%s','config':{'durable_name':'%s','ack_policy':'explicit'}}"
                    .formatted(stream, name);
        }

        void sendFor(Duration time) {
            for (long millis = 0; millis < time.toMillis(); millis += 15) {
                sendRound(++round);
                streams.world.runFor(Duration.ofMillis(15));
            }
        }

        private void sendRound(int number) {
            String limits = ",'consumer_limits':{'max_ack_pending':" + (100_000 + number) + '}';
            send(stream, "m", ack -> api("STREAM.MSG.DELETE", "", "{'no_erase':true,'seq':" + ack.path("seq") + '}'));
            send(
                    "$JS.API.CONSUMER.CREATE." + stream + ".c" + number,
                    consumer("c" + number).replace("}}", ",'max_ack_pending':1}}"),
                    created -> api("CONSUMER.DELETE", ".c" + number, ""));
            api("CONSUMER.PAUSE", ".c", "");
            api("CONSUMER.INFO", ".c", "");
            api("STREAM.PURGE", "", "{'filter':'none'}");
            api("STREAM.UPDATE", "", SpreadStreams.configOf(stream, limits));
        }

        private void api(String verb, String consumer, String body) {
            send("$JS.API." + verb + '.' + stream + consumer, body, response -> {});
        }

        private void send(String subject, String body, Consumer<JsonNode> next) {
            List<String> heard = new ArrayList<>();
            responses.put(responses.size() + " " + subject, heard);
            SimulatedClient client = streams.client;
            String inbox = client.inbox("", response -> {
                heard.add(response.payload());
                if (heard.size() == 1 && !response.payload().contains("error")) {
                    JsonNode json = response.json();
                    streams.world.after(Duration.ofMillis(20), Runnable::run, () -> next.accept(json));
                }
            });
            client.publish(subject, inbox, body);
        }

        void assertEachHasSucceededOnce() {
            streams.world.runFor(Duration.ofSeconds(8));
            responses.forEach((request, heard) -> {
                assertThat(heard).as(request).isNotEmpty().noneMatch(response -> response.contains("error"));
                assertThat(request.matches(".*(INFO|CREATE).*") || heard.size() == 1)
                        .as("%s %s", request, heard)
                        .isTrue();
            });
            streams.client.insist(
                    "STREAM.INFO." + stream,
                    "",
                    info -> info.at("/state/last_seq").asInt() == round
                            && info.at("/state/messages").asInt() == 0
                            && info.at("/state/consumer_count").asInt() == 1);
            assertThat(streams.world.faults).isEmpty();
        }
    }
}
