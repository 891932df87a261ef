package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.simulation.SimulatedClient.Heard;
import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** No server returns what has expired while the stream had no leader. There are more messages than one turn of a lane removes. */
@Tag("full")
@Seeded
class ExpiredDuringAStopTest {
    private static final int MESSAGES = 1_500;
    private static final String GET = SimulatedClient.DIRECT_GET + "s";

    private final ClusterSimulation cluster = new ClusterSimulation(Seeds.or(1), List.of(3));
    private final World world = cluster.world;
    private final SimulatedClient client = cluster.client;
    private final List<Heard> heard = new ArrayList<>();

    static Stream<Arguments> expiries() {
        return Stream.of(
                Arguments.of("'max_age':600000000000", "Key: value"),
                Arguments.of("'allow_msg_ttl':true", "Nats-TTL: 10m"));
    }

    private void fillStream(String setting, String header) {
        world.clockErrorAtStart = Duration.ZERO;
        cluster.found();
        client.insist(
                "STREAM.CREATE.s", "{'name':'s','num_replicas':3,'allow_direct':true," + setting + "}", any -> true);
        client.insist(
                "CONSUMER.CREATE.s.c",
                "{'stream_name':'s','config':{'durable_name':'c','ack_policy':'explicit'}}",
                any -> true);
        for (int i = 0; i < MESSAGES; i++) {
            client.ask("s", List.of(header), "expired", ack -> {});
        }
        client.insist("STREAM.INFO.s", "", info -> info.at("/state/messages").asInt() == MESSAGES);
        world.runFor(Duration.ofSeconds(2));
    }

    @ParameterizedTest
    @MethodSource("expiries")
    void shouldServeNothingBeforeTheExpiredMessagesAreRemoved(String setting, String header) {
        // given
        fillStream(setting, header);
        List<SimulatedServer> servers = List.copyOf(world.servers.values());
        servers.forEach(SimulatedServer::kill);
        world.runFor(Duration.ofHours(1));

        // when
        for (SimulatedServer server : servers) {
            cluster.start(server.name, server.disk.image(true));
        }
        assertThat(world.runUntil(Duration.ofMinutes(1), this::hasConsumer)).isTrue();
        for (int i = 0; i < 100; i++) {
            read("$JS.API.CONSUMER.MSG.NEXT.s.c", "{'no_wait':true}");
            read("$JS.API.STREAM.MSG.GET.s", "{'last_by_subj':'s'}");
            read("$JS.API.STREAM.INFO.s", "");
            read("$JS.API.CONSUMER.INFO.s.c", "");
            read(GET, "{'last_by_subj':'s'}");
            world.runFor(Duration.ofMillis(i));
        }

        // then
        assertThat(heard)
                .extracting(response -> response.headers() + response.payload())
                .anyMatch(text -> text.contains("404 No Messages"))
                .anyMatch(text -> text.contains("404 Message Not Found"))
                .anyMatch(text -> text.contains("no message found"))
                .anyMatch(text -> text.contains("\"last_seq\":" + MESSAGES))
                .noneMatch(text -> text.matches("(?s).*(expired|\"data\"|\"(messages|num_pending)\":[1-9]).*"));
        assertThat(world.faults).isEmpty();
    }

    private boolean hasConsumer() {
        return world.servers.values().stream().anyMatch(server -> server.listensTo("$JS.API.CONSUMER.MSG.NEXT.s.c"));
    }

    private void read(String subject, String body) {
        client.ask(subject, List.of(), body, heard::add);
    }

    @ParameterizedTest
    @MethodSource("expiries")
    void shouldWithholdExpiredMessagesOnAReplicaWithoutALeader(String setting, String header) {
        // given
        fillStream(setting, header);
        String name = client.insist("STREAM.INFO.s", "", any -> true)
                .at("/cluster/replicas/0/name")
                .asString();
        world.servers.values().stream()
                .filter(server -> !server.name.equals(name))
                .forEach(SimulatedServer::kill);
        world.runFor(Duration.ofSeconds(30));
        SimulatedServer survivor = world.servers.get(name);
        assertThat(firstResponses(survivor))
                .extracting(Heard::payload)
                .containsExactly("expired", "expired", "expired");

        // when
        world.runFor(Duration.ofHours(1));

        // then
        assertThat(firstResponses(survivor)).hasSize(3).allMatch(response -> response.hasStatus(503));
    }

    private List<Heard> firstResponses(SimulatedServer server) {
        return List.of("{'seq':1}", "{'seq':1,'batch':1}", "{'multi_last':['s']}").stream()
                .map(body -> client.gather(body, responses -> client.get(server, "s", body, responses), any -> true)
                        .get(0))
                .toList();
    }
}
