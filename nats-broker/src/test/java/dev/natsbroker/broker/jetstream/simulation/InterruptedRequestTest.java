package dev.natsbroker.broker.jetstream.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.natsbroker.broker.jetstream.api.archive.ArchiveEntry;
import dev.natsbroker.broker.jetstream.api.archive.ArchiveWriter;
import dev.natsbroker.broker.jetstream.takeover.KeptStore;
import dev.natsbroker.broker.operation.OperationStatus;
import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.io.IOException;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** The server that drives a restore, a snapshot or a redrive loses power in each of its states. */
@Tag("full")
@Seeded
class InterruptedRequestTest {
    private static final int MESSAGES = 12;
    private static final byte[] NOTHING = {};

    private final ClusterSimulation cluster = new ClusterSimulation(Seeds.or(1), List.of(3)).found();
    private final World world = cluster.world;
    private final SimulatedClient client = cluster.client;

    static List<String> restoreStates() throws ClassNotFoundException {
        return PowerCut.statesOf("api.RestoreReceiver$Step");
    }

    static List<String> snapshotStates() throws ClassNotFoundException {
        return PowerCut.statesOf("api.SnapshotSender$Step");
    }

    static List<String> redriveStates() throws ClassNotFoundException {
        return PowerCut.statesOf("redrive.Redrive$State");
    }

    @ParameterizedTest
    @MethodSource("restoreStates")
    void shouldRestoreAllOfAStreamOrNothing(String state) throws IOException {
        // given
        KeptStore old = state.equals("converting") ? KeptStore.named("2.10.27") : null;
        byte[] archive = old == null ? archive() : old.files().get(KeptStore.ARCHIVE);
        long messages = old == null ? MESSAGES : old.messagesOf("ORDERS");
        String subject = beginRestore();
        upload(subject, Arrays.copyOf(archive, archive.length / 2));
        client.insist("STREAM.CREATE.other", "{'name':'other'}", any -> true);

        // when
        PowerCut cut = new PowerCut(cluster, "restore", state);
        client.send(subject, Arrays.copyOfRange(archive, archive.length / 2, archive.length), ack -> {});
        client.send(subject, NOTHING, response -> {});
        cut.restart();
        cluster.awaitHealth();
        cluster.assertSettles();

        // then
        if (client.insist("STREAM.NAMES", "", any -> true).path("total").asInt() == 1) {
            assertThat(state).isNotIn("adopting", "placing");
            subject = beginRestore();
            upload(subject, archive);
            assertThat(upload(subject, NOTHING).json().path("error")).isEmpty();
        }
        JsonNode info = client.insist(
                "STREAM.INFO.ORDERS", "", any -> any.at("/cluster/replicas").size() == 2);
        assertThat(info.at("/state/messages").asLong()).isEqualTo(messages);
    }

    private static byte[] archive() {
        ArchiveWriter archive = new ArchiveWriter();
        Random random = new Random(1);
        for (int sequence = 1; sequence <= MESSAGES; sequence++) {
            byte[] payload = new byte[100_000]; // so that half of the archive has whole messages
            random.nextBytes(payload);
            archive.add(new ArchiveEntry("orders.1".getBytes(UTF_8), sequence, sequence, NOTHING, payload));
        }
        archive.end();
        return archive.take();
    }

    private String beginRestore() {
        return client.insist(
                        "STREAM.RESTORE.ORDERS",
                        "{'config':{'name':'ORDERS','subjects':['orders.*'],'num_replicas':3}}",
                        any -> true)
                .path("deliver_subject")
                .asString();
    }

    private SimulatedClient.Heard upload(String subject, byte[] chunk) {
        List<SimulatedClient.Heard> answers = new ArrayList<>();
        client.send(subject, chunk, answers::add);
        assertThat(world.runUntil(Duration.ofSeconds(30), () -> !answers.isEmpty()))
                .isTrue();
        return answers.get(0);
    }

    @ParameterizedTest
    @MethodSource("snapshotStates")
    void shouldNotReportAnInterruptedSnapshotAsCompleteAndAllowAnother(String state) {
        // given
        fill("s", 400);
        List<SimulatedClient.Heard> first = new ArrayList<>();
        List<SimulatedClient.Heard> second = new ArrayList<>();

        // when
        client.order(
                "STREAM.SNAPSHOT.s",
                "{'deliver_subject':'%s','chunk_size':1024,'window_size':1024}"
                        .formatted(client.inbox("", first::add)));
        new PowerCut(cluster, "snapshot", state).restart();
        client.insist(
                "STREAM.SNAPSHOT.s",
                "{'deliver_subject':'%s'}".formatted(client.inbox("", second::add)),
                response -> response.at("/state/messages").asInt() == MESSAGES);
        cluster.assertSettles();

        // then
        assertThat(first).noneMatch(chunk -> chunk.hasStatus(204));
        assertThat(second).last().matches(chunk -> chunk.hasStatus(204));
    }

    private void fill(String stream, int bytes) {
        client.insist("STREAM.CREATE." + stream, "{'name':'" + stream + "','num_replicas':3}", any -> true);
        for (int number = 1; number <= MESSAGES; number++) {
            String noise = new BigInteger(4 * bytes, world.random).toString(16);
            List<String> id = List.of("Nats-Msg-Id: " + number);
            client.gather(
                    stream,
                    acks -> client.ask(stream, id, noise, acks),
                    ack -> ack.payload().contains("seq"));
        }
    }

    @ParameterizedTest
    @MethodSource("redriveStates")
    void shouldRedriveEachDeadLetterOnce(String state) {
        // given
        List<String> failed = failAll();

        // when
        boolean isCutOff = state.equals("waiting") || state.equals("cancelling");
        world.servers.values().forEach(server -> server.losesCalls = isCutOff);
        redrive("START", "{'rate':20}");
        if (!isCutOff) {
            world.runFor(Duration.ofMillis(200)); // some are taken
        } else if (state.equals("cancelling")) {
            client.ask("$BROKER.API.REDRIVE.CANCEL.dead", List.of(), "", response -> {});
        }
        new PowerCut(cluster, "redrive", state).restart();
        world.servers.values().forEach(server -> server.losesCalls = false);
        cluster.assertSettles();

        // then
        assertThat(redrive("STATUS", "").path("state").asString()).isEqualTo("done");
        assertThat(takeAll("+ACK")).containsExactlyElementsOf(failed);
        client.insist("STREAM.INFO.dead", "", info -> info.at("/state/messages").asInt() == 0);
        client.insist(
                "CONSUMER.INFO.s.c",
                "",
                info -> info.path("num_pending").asInt() == 0
                        && info.path("num_deferred").asInt(0) == 0);
    }

    @Test
    void shouldListARedriveOnlyWhereItsStreamRuns() {
        failAll();
        redrive("START", "{'rate':1}");

        String successor = stepDown("dead", leaderOf("dead"));
        world.runFor(Duration.ofSeconds(1));

        assertThat(world.servers.values())
                .filteredOn(server -> !server.operations().isEmpty())
                .singleElement()
                .satisfies(server -> {
                    assertThat(server.name).isEqualTo(successor);
                    assertThat(server.operations())
                            .extracting(OperationStatus::kind, OperationStatus::account, OperationStatus::stream)
                            .containsExactly(tuple("redrive", "A", "dead"));
                });
    }

    /** Makes dead letters, on another leader than that of their stream; returns their payloads. */
    private List<String> failAll() {
        fill("s", 8);
        client.insist("STREAM.CREATE.dead", "{'name':'dead','subjects':['dead.>'],'num_replicas':3}", any -> true);
        client.insist(
                "CONSUMER.CREATE.s.c",
                "{'stream_name':'s','config':{'durable_name':'c','ack_policy':'explicit','metadata':{'broker.dead_letter':'dead.c'}}}",
                any -> true);
        List<String> failed = takeAll("+TERM");
        client.insist("STREAM.INFO.dead", "", info -> info.at("/state/messages").asInt() == MESSAGES);
        stepDown("dead", leaderOf("s"));
        return failed;
    }

    private List<String> takeAll(String ack) {
        List<String> payloads = new ArrayList<>();
        while (payloads.size() < MESSAGES) {
            SimulatedClient.Heard message = client.gather(
                            "$JS.API.CONSUMER.MSG.NEXT.s.c",
                            "{'no_wait':true}",
                            each -> !each.reply().isEmpty())
                    .get(0);
            payloads.add(message.payload());
            client.gather(message.reply(), ack, any -> true);
        }
        return payloads;
    }

    private String leaderOf(String stream) {
        return client.insist(
                        "STREAM.INFO." + stream,
                        "",
                        info -> info.path("cluster").has("leader"))
                .at("/cluster/leader")
                .asString();
    }

    /** Returns the leader that the stream has in place of {@code server}. */
    private String stepDown(String stream, String server) {
        for (int attempt = 0; leaderOf(stream).equals(server); attempt++) {
            assertThat(attempt).as("step-downs").isLessThan(10);
            client.order("STREAM.LEADER.STEPDOWN." + stream, "");
            world.runFor(Duration.ofSeconds(2));
        }
        return leaderOf(stream);
    }

    private JsonNode redrive(String verb, String body) {
        return client.gather(
                        "$BROKER.API.REDRIVE." + verb + ".dead",
                        body,
                        response -> response.json().has("state"))
                .get(0)
                .json();
    }
}
