package dev.natsbroker.broker.jetstream.takeover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.conformance.ReferenceServer;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.monitoring.jetstream.JetStreamProblems;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.ManualClock;
import dev.natsbroker.broker.runtime.Sweep;
import io.nats.client.Message;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** nats-server writes a store, and this server starts on it with the same configuration. */
@Tag("full")
@Tag("reference")
@EnabledIfSystemProperty(named = "test.nats-server", matches = ".+")
class ReferenceTakeoverTest {
    private static final List<String> KEYS = List.of("", "key: secret", "key: secret, cipher: aes");

    private Deployment deployment;

    @BeforeEach
    void open(@TempDir Path folder) {
        deployment = new Deployment(folder);
    }

    @AfterEach
    void close() {
        deployment.close();
    }

    /** nats-server writes consumers and some deletions lazily, so what it serves after the rollback is right, too. */
    @Sweep(6)
    void shouldServeWhatAStoppedOrKilledServerServed(long seed) throws Exception {
        boolean kill = seed % 2 == 0;
        Map<String, String> served = play(seed, kill);
        Map<String, String> taken;
        try (NatsBroker broker = deployment.start("S")) {
            taken = AccountClient.describeAll(broker.port());
        }
        Map<String, String> rolledBack =
                AccountClient.describeAll(deployment.startReference("S").port());

        assertThat(deployment.errors()).isEmpty();
        assertThat(taken.keySet()).containsAll(served.keySet());
        taken.forEach((asset, text) -> {
            if (kill && List.of("JOBS", "EVENTS").contains(asset)) {
                assertStateBetween(text, served.get(asset), rolledBack.get(asset));
                var stored = taken.keySet().stream()
                        .filter(key -> key.startsWith(asset + ' '))
                        .mapToLong(key -> Long.parseLong(key.split(" ")[1]))
                        .summaryStatistics();
                assertThat(text.split(" "))
                        .contains("state/messages=" + stored.getCount(), "state/first_seq=" + stored.getMin());
            } else {
                assertThat(text.split(" "))
                        .as(asset)
                        .isSubsetOf((served.get(asset) + ' ' + rolledBack.get(asset)).split(" "));
            }
        });
    }

    /** A kill can undo removals, and some of their acks. nats-server serves all those messages again, a takeover only the unacknowledged ones. */
    private static void assertStateBetween(String taken, String served, String rolledBack) {
        String[] fields = taken.split(" ");
        for (int i = 0; i < fields.length; i++) {
            String before = served.split(" ")[i];
            String after = rolledBack.split(" ")[i];
            if (fields[i].matches("state/(messages|bytes|first_seq)=.*")) {
                assertThat(numberOf(fields[i]))
                        .as(taken)
                        .isBetween(
                                Math.min(numberOf(before), numberOf(after)),
                                Math.max(numberOf(before), numberOf(after)));
            } else {
                assertThat(fields[i]).as(taken).isIn(before, after);
            }
        }
    }

    private static long numberOf(String field) {
        return Long.parseLong(field.substring(field.indexOf('=') + 1));
    }

    private Map<String, String> play(long seed, boolean kill) throws Exception {
        History history = new History(seed, 1);
        ReferenceServer first =
                deployment.encrypted(KEYS.get(Math.floorMod(seed, KEYS.size()))).startReference("S");
        history.create(first.port());
        history.play(first.port(), 200);
        deployment.stop(first, false);
        ReferenceServer second = deployment.startReference("S");
        history.play(second.port(), 200);
        Map<String, String> served = AccountClient.describeAll(second.port());
        deployment.stop(second, kill);
        return served;
    }

    /** nats-server deletes what it does not expect at the top of the store directory. */
    @Test
    void shouldKeepAnEncryptedStoreOnWhichNatsServerHasRun() throws Exception {
        try (NatsBroker broker = deployment.encrypted(KEYS.get(1)).start("S");
                AccountClient client = AccountClient.of(broker.port(), "a")) {
            client.api("STREAM.CREATE.OWN", "{'name':'OWN'}");
            client.publish("OWN", "kept");
        }

        deployment.stop(deployment.startReference("S"), false);

        assertThat(AccountClient.describeAll(deployment.start("S").port())).containsOnlyKeys("OWN", "OWN 1");
    }

    @Test
    void shouldContinueMirrorsAndSources() throws Exception {
        History history = new History(0, 1);
        ReferenceServer old = deployment.startReference("S");
        try (AccountClient client = AccountClient.of(old.port(), "a")) {
            history.stream(client, "ORIGIN", "'subjects':['origin']");
            history.stream(client, "MIRROR", "'mirror':{'name':'ORIGIN'}");
            history.stream(client, "SOURCED", "'sources':[{'name':'ORIGIN'}]");
            history.stream(client, "PURGED", "'sources':[{'name':'ORIGIN'}]");
            assertCopied(client, "old");
            client.api("STREAM.PURGE.PURGED", "");
        }
        deployment.stop(old, false);

        for (String text : List.of("after the takeover", "after a restart")) {
            try (NatsBroker broker = deployment.start("S");
                    AccountClient client = AccountClient.of(broker.port(), "a")) {
                assertCopied(client, text);
            }
        }
    }

    private static void assertCopied(AccountClient client, String text) throws Exception {
        long sequence = client.publish("origin", text).path("seq").asLong();
        for (String stream : List.of("MIRROR", "SOURCED", "PURGED")) {
            Await.until(stream + " has " + text, () -> client.state(stream, "last_seq") >= sequence);
            assertThat(client.next(stream, sequence).path("data").binaryValue())
                    .as(stream)
                    .asString(UTF_8)
                    .isEqualTo(text);
        }
    }

    @Test
    void shouldContinueTtlsSchedulesAndDelayedNaks() throws Exception {
        ReferenceServer old = deployment.startReference("S");
        try (AccountClient client = AccountClient.of(old.port(), "a")) {
            new History(0, 1)
                    .stream(client, "TIMED", "'subjects':['timed.*'],'allow_msg_ttl':true,'allow_msg_schedules':true");
            client.api(
                    "CONSUMER.CREATE.TIMED.jobs",
                    "{'stream_name':'TIMED','config':{'durable_name':'jobs','ack_policy':'explicit','filter_subject':'timed.job'}}");
            client.publish("timed.short", "", "Nats-TTL", "1h");
            client.publish(
                    "timed.plan",
                    "",
                    "Nats-Schedule",
                    "@at " + Instant.now().plusSeconds(3_600),
                    "Nats-Schedule-Target",
                    "timed.due");
            client.publish("timed.job", "");
            client.publish("timed.job", "");
            client.connection().request(client.pull("TIMED.jobs").getReplyTo(), "-NAK 1h".getBytes(UTF_8), Await.LIMIT);
        }
        deployment.stop(old, false);
        ManualClock clock = new ManualClock(Instant.now());

        int port = deployment.start("S", builder -> builder.clock(clock)).port();
        clock.advance(Duration.ofMinutes(30));
        try (AccountClient client = AccountClient.of(port, "a")) {
            Message next = client.pull("TIMED.jobs");
            next.ackSync(Await.LIMIT);
            assertThat(next.metaData().streamSequence()).isEqualTo(4);
            assertThat(client.state("TIMED", "messages")).isEqualTo(4);
        }
        clock.advance(Duration.ofMinutes(31));
        try (AccountClient client = AccountClient.of(port, "a")) {
            assertThat(client.pull("TIMED.jobs").metaData().deliveredCount()).isEqualTo(2);
            Await.until("the TTL has passed and the schedule has fired", () -> client.state("TIMED", "first_seq") == 3);
            assertThat(client.next("TIMED", 5).path("subject").asString()).isEqualTo("timed.due");
        }
    }

    @Test
    void shouldRestoreItsArchiveOnNatsServer() throws Exception {
        KeptStore.named("2.15.1").writeTo(Disk.system(), deployment.store("NEW"));
        try (AccountClient ours = AccountClient.of(deployment.start("NEW").port(), "a");
                AccountClient theirs =
                        AccountClient.of(deployment.startReference("OLD").port(), "a")) {
            theirs.restore(
                    "ORDERS", ours.api("STREAM.INFO.ORDERS", "").path("config").toString(), ours.backUp("ORDERS"));

            Map<String, String> expected = ours.describe("ORDERS");
            expected.remove("ORDERS"); // a restore sets the creation time
            assertThat(theirs.describe("ORDERS")).containsAllEntriesOf(expected).hasSize(expected.size() + 1);
        }
    }

    @Test
    void shouldTakeTheNewestCopiesOfACluster() throws Exception {
        Map<String, String> served = playInCluster();
        for (String server : List.of("S1", "S2")) { // its Raft log has to make up for that
            Files.deleteIfExists(deployment.store(server).resolve("A/streams/LATE/obs/reader/o.dat"));
        }

        NatsBroker stale = deployment.start("S3");
        NatsBroker second = deployment.start("S2");
        Await.until(
                () -> "it waits for S1: " + deployment.log,
                () -> problemsOf(second).toString().contains("has those of [S2, S3]"));
        try (AccountClient client = AccountClient.of(stale.port(), "a")) {
            assertThat(client.publish("$JS.API.STREAM.CREATE.ORDERS", "{\"name\":\"ORDERS\"}")
                            .at("/error/err_code")
                            .asInt())
                    .isEqualTo(10008);
        }
        NatsBroker first = deployment.start("S1");
        try (AccountClient client = AccountClient.of(stale.port(), "a")) {
            for (JsonNode stream : client.api("STREAM.NAMES", "").path("streams")) {
                Await.until(
                        stream + " has its replicas",
                        () -> hasReplicas(client.api("STREAM.INFO." + stream.asString(), "")));
            }
            AccountClient.assertServes(stale.port(), served);
            client.api("STREAM.DELETE.LOG", "");
        }
        assertThat(deployment.errors()).isEmpty();

        List.of(first, second, stale).forEach(NatsBroker::stop);
        List<NatsBroker> restarted =
                Stream.of("S1", "S2", "S3").map(deployment::start).toList();
        Await.until(
                "all are healthy",
                () -> restarted.stream().allMatch(broker -> problemsOf(broker).isEmpty()));
        served.keySet().removeIf(asset -> asset.startsWith("LOG"));
        AccountClient.assertServes(restarted.get(0).port(), served);
    }

    /** S3 stops early, and misses messages, acknowledgements and deletions. */
    private Map<String, String> playInCluster() throws Exception {
        try (ServerSocket nobody = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            ReferenceServer first =
                    deployment.clustered().encrypted(KEYS.get(1)).startReference("S1", nobody.getLocalPort());
            ReferenceServer second = deployment.startReference("S2");
            ReferenceServer stale = deployment.startReference("S3");
            History history = new History(1, 3);
            history.create(first.port());
            history.play(first.port(), 100);
            try (AccountClient client = AccountClient.of(first.port(), "a")) {
                history.stream(client, "GONE", "'subjects':['gone']");
                history.stream(client, "LATE", "'subjects':['late']");
                history.stream(client, "MEMORY", "'subjects':['memory'],'storage':'memory'");
                List.of("LATE.gone", "LATE.reader", "MEMORY.reader")
                        .forEach(name -> History.consumer(client, name, "'max_deliver':5"));
                Map<String, String> served = AccountClient.describeAll(first.port());
                deployment.stop(stale, false);
                workWithoutOneMember(client);
                served.keySet().removeAll(List.of("GONE", "LATE.gone"));
                served.putAll(client.describe("LATE"));
                List.of(first, second).forEach(server -> deployment.stop(server, false));
                return served;
            }
        }
    }

    private static void workWithoutOneMember(AccountClient client) throws Exception {
        for (String info : List.of(
                "STREAM.INFO.GONE", "STREAM.INFO.LATE", "CONSUMER.INFO.LATE.gone", "CONSUMER.INFO.LATE.reader")) {
            Await.until(
                    "a new leader",
                    () -> client.api(info, "")
                            .at("/cluster/leader")
                            .asString("")
                            .matches("S[12]"));
        }
        client.api("STREAM.DELETE.GONE", "");
        client.api("CONSUMER.DELETE.LATE.gone", "");
        client.publish("late", "one");
        client.publish("late", "two");
        client.pull("LATE.reader");
        client.pull("LATE.reader").ackSync(Await.LIMIT);
    }

    private static boolean hasReplicas(JsonNode info) {
        return info.at("/cluster/replicas").findValuesAsString("current").equals(List.of("true", "true"));
    }

    private static List<String> problemsOf(NatsBroker broker) {
        return JetStreamProblems.describe(broker.view().jetStream());
    }
}
