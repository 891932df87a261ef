package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.simulation.SimulatedClient.Heard;
import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A consumer derives the keys in the headers of its pending messages again whenever it has to, and only then. */
@Tag("full")
@Seeded
class HeaderKeysTest {
    private final ClusterSimulation cluster = new ClusterSimulation(Seeds.or(761), List.of(3));
    private final World world = cluster.world;
    private final SimulatedClient client = cluster.client;

    /** Messages 1 and 3 are delivered, and 2 and 4 are deferred behind them. */
    private List<Heard> deliverTwoKeys(int replicas, int bytes) {
        world.clockErrorAtStart = Duration.ZERO; // an hour more would end the ack wait
        cluster.found();
        configureStream("CREATE", replicas, "");
        configureConsumer(10);
        for (int number = 1; number <= 4; number++) {
            List<String> headers = List.of("Nats-Msg-Id: " + number, "Nats-Msg-Key: " + (number - 1) / 2);
            String body = "message-" + number + ';' + ".".repeat(bytes);
            client.gather(
                    body,
                    acks -> client.ask("s", headers, body, acks),
                    ack -> ack.payload().contains("seq"));
        }
        return expect(1, 3);
    }

    private void configureStream(String action, int replicas, String description) {
        String config = "{'name':'s','num_replicas':%d,'description':'%s'}";
        client.insist("STREAM." + action + ".s", config.formatted(replicas, description), any -> true);
    }

    private void configureConsumer(int keys) {
        String request = "{'stream_name':'s','config':{'durable_name':'c','ack_policy':'explicit','max_ack_pending':1,"
                + "'ack_wait':3600000000000,'metadata':{'broker.parallel_keys':'%d'}}}";
        client.insist("CONSUMER.CREATE.s.c", request.formatted(keys), any -> true);
    }

    private List<Heard> expect(Integer... numbers) {
        client.insist("CONSUMER.INFO.s.c", "", any -> true);
        List<Heard> heard = new ArrayList<>();
        client.ask("$JS.API.CONSUMER.MSG.NEXT.s.c", List.of(), "{'batch':10,'expires':500000000}", heard::add);
        world.runFor(Duration.ofSeconds(1));
        heard.removeIf(each -> each.payload().isEmpty());
        assertThat(heard)
                .map(each -> each.payload().charAt("message-".length()) - '0')
                .containsExactly(numbers);
        return heard;
    }

    private void assertGoesOnByKey(List<Heard> delivered) {
        expect();
        client.gather(delivered.get(1).reply(), "+ACK", answer -> !answer.hasStatus(503));
        expect(4);
        client.gather(delivered.get(0).reply(), "+ACK", answer -> !answer.hasStatus(503));
        expect(2);
    }

    private JsonNode servers() {
        return client.insist(
                        "STREAM.INFO.s",
                        "",
                        info -> info.path("cluster").has("leader")
                                && !info.path("cluster").has("desired"))
                .path("cluster");
    }

    private void restartAll() {
        world.runFor(Duration.ofSeconds(70));
        world.servers.values().forEach(SimulatedServer::kill);
        for (String server : List.copyOf(world.servers.keySet())) {
            cluster.start(server, world.servers.get(server).disk.image(false));
        }
        cluster.awaitHealth();
    }

    @Test
    void shouldKeepThemThroughAMove() {
        List<Heard> delivered = deliverTwoKeys(1, 0);
        String first = servers().path("leader").asString();

        client.insist("STREAM.PEER.REMOVE.s", "{'peer':'" + first + "'}", any -> true);
        // The stream's leader may learn of the move later than the client.
        client.insist(
                "STREAM.INFO.s",
                "",
                info -> !info.at("/cluster/leader").asString(first).equals(first));
        cluster.awaitHealth();

        assertThat(servers().path("leader").asString()).isNotEqualTo(first);
        assertGoesOnByKey(delivered);
    }

    @Test
    void shouldGoOnWhenAPendingMessageIsRepaired() {
        world.checkpointBytes = List.of(2_000);
        List<Heard> delivered = deliverTwoKeys(3, 5_000);
        restartAll();
        String leader = servers().path("leader").asString();
        assertThat(new Damage(world, world.servers.get(leader).disk).toMessages(number -> number == 1))
                .isPositive();
        world.story.clear();

        world.servers.get(leader).kill();
        cluster.start(leader, world.servers.get(leader).disk.image(false));
        cluster.awaitHealth();
        for (int i = 0; i < 50 && !servers().path("leader").asString().equals(leader); i++) {
            client.order("STREAM.LEADER.STEPDOWN.s", "{'placement':{'preferred':'" + leader + "'}}");
            world.runFor(Duration.ofSeconds(1));
        }
        cluster.awaitHealth();

        assertThat(world.story).anyMatch(line -> line.contains("is damaged"));
        assertThat(servers().path("leader").asString()).isEqualTo(leader);
        assertGoesOnByKey(delivered);
    }

    @Test
    void shouldReadNoMessageForAnUpdateThatChangesNoKey() {
        deliverTwoKeys(1, 600_000);
        client.gather("s", "x".repeat(900_000), ack -> true);
        restartAll();
        servers(); // reads the time of the first message
        AtomicInteger reads = new AtomicInteger();
        world.servers
                .values()
                .forEach(server -> server.disk.failReads(file -> {
                    reads.addAndGet(Damage.isSegment(file) ? 1 : 0);
                    return false;
                }));

        configureStream("UPDATE", 1, "changed");
        configureConsumer(20);

        assertThat(reads).hasValue(0);
    }
}
