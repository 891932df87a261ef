package dev.natsbroker.broker.jetstream.cluster;

import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.codeOf;
import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.config;
import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.texts;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.stream.TestProducer;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.ConsumeOptions;
import io.nats.client.KeyValue;
import io.nats.client.Message;
import io.nats.client.MessageConsumer;
import io.nats.client.Subscription;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.ObjectStoreConfiguration;
import io.nats.client.api.OrderedConsumerConfiguration;
import io.nats.client.impl.Headers;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The API of three servers, none of which stops. */
@Tag("full")
class ReplicatedStreamsTest {

    private static ReplicatedCluster cluster;
    private static ClusterClient app;

    @BeforeAll
    static void start(@TempDir Path folder) {
        cluster = ReplicatedCluster.of(folder, 3);
        app = cluster.connect("S2");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "memory"})
    void shouldHaveMessagesIdsAndConsumersOnEveryReplica(String storage) {
        app.create(storage, 3, "'storage':'" + storage + "'");
        app.consumer(storage, "c");
        int last = 0;
        for (String server : cluster.names()) {
            app.publish(storage, last + 1, last + 3);

            app.makeLeader(storage, server);

            assertThat(app.contents(storage)).isEqualTo(texts(1, last + 3));
            assertThat(app.publish(storage, "message-1").path("duplicate").asBoolean(false))
                    .isTrue();
            assertThat(app.consumeUpTo(storage, "c", last + 3)).hasSameElementsAs(texts(last + 1, last + 3));
            last += 3;
        }
    }

    @Test
    void shouldShowTheServersOfStreamsAndConsumers() {
        JsonNode replicated = app.create("shown", 3, "").path("cluster");
        JsonNode single =
                app.create("single", 1, "'placement':{'tags':['is:S3']}").path("cluster");

        assertThat(replicated.path("name").asString()).isEqualTo("C1");
        assertThat(replicated.path("raft_group").asString()).startsWith("S-R3F-");
        assertThat(app.serversOf("shown")).containsExactly("S1", "S2", "S3");
        assertThat(app.consumer("shown", "c").at("/cluster/replicas")).hasSize(2);
        assertThat(single).hasToString("{\"name\":\"C1\",\"leader\":\"S3\"}");
        assertThat(app.ok("STREAM.NAMES", "{'subject':'single.a'}").path("streams"))
                .hasToString("[\"single\"]");
        cluster.await(
                "both in the list",
                () -> app.ok("STREAM.LIST", "").findValuesAsString("name").containsAll(List.of("shown", "single")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            STREAM.CREATE.five | {'name':'five','num_replicas':5} | 10005 | no suitable peers for placement
            STREAM.CREATE.six | {'name':'six','num_replicas':6} | 10052 | maximum replicas is 5
            STREAM.CREATE.t | {'name':'t','placement':{'tags':['nope']}} | 10005 | tags not matched ['nope']
            STREAM.CREATE.t | {'name':'t','num_replicas':3,'placement':{'tags':['!is:S1']}} | 10005 | tags excluded ['is:S1']
            STREAM.CREATE.t | {'name':'t','placement':{'cluster':'other'}} | 10005 | no suitable peers for placement
            STREAM.RESTORE.t | {'config':{'name':'t','num_replicas':5}} | 10005 | no suitable peers for placement
            STREAM.RESTORE.t | {'config':{'name':'t','placement':{'tags':['nope']}}} | 10005 | tags not matched ['nope']
            STREAM.CREATE.t | {'name':'t','max_bytes':1000000000000000000} | 10005 | insufficient storage
            STREAM.CREATE.t | {'name':'t','subjects':['there.a']} | 10065 | overlap
            STREAM.CREATE.there | {'name':'there'} | 10058 | different configuration
            STREAM.UPDATE.there | {'name':'there','placement':{'tags':['is:S1']}} | 10123 | move and scale
            STREAM.INFO.nope | {} | 10059 | not found
            STREAM.MSG.GET.nope | {'seq':1} | 10059 | not found
            CONSUMER.INFO.there.nope | {} | 10014 | not found
            CONSUMER.CREATE.there.c | {'stream_name':'there','config':{'num_replicas':5}} | 10126 | exceeds
            STREAM.LEADER.STEPDOWN.there | {'placement':{'preferred':'S9'}} | 10005 | preferred server "S9" not known
            STREAM.PEER.REMOVE.there | {'peer':'S1'} | 10075 | peer remap failed
            STREAM.PEER.REMOVE.there | {'peer':'S9'} | 10040 | peer not a member
            STREAM.PEER.REMOVE.there | {'peer':''} | 10003 | bad request
            STREAM.PEER.REMOVE.there | {} | 10003 | bad request
            CONSUMER.PEER.REMOVE.there.nope | {'peer':'S9'} | 10014 | consumer not found
            CONSUMER.PEER.REMOVE.there.nope | {} | 10003 | bad request
            CONSUMER.PEER.EVACUATE.nope.nope | {'peer':'S1'} | 10059 | stream not found
            CONSUMER.LEADER.STEPDOWN.there.nope | {} | 10014 | consumer not found
            STREAM.CANCEL_MOVE.there | {} | 10129 | not in progress
            """)
    void shouldReject(String request, String body, int code, String description) {
        app.create("there", 3, "");

        JsonNode answer = app.api(request, body);

        assertThat(codeOf(answer)).as("%s", answer).isEqualTo(code);
        assertThat(answer.at("/error/description").asString()).contains(description);
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "memory"})
    void shouldScaleAWorkQueueWithItsIdsAndConsumers(String storage) {
        String stream = "scaled-" + storage;
        String kind = "'retention':'workqueue','storage':'" + storage + "'";
        app.create(stream, 1, kind);
        app.consumer(stream, "c");
        app.publish(stream, 1, 10);
        int done = 0;
        for (int replicas : new int[] {3, 2, 1, 3}) {
            assertThat(app.consumeUpTo(stream, "c", done + 2)).hasSameElementsAs(texts(done + 1, done + 2));
            done += 2;

            app.update(stream, replicas, kind);

            cluster.await("the move", () -> app.serversOf(stream).size() == replicas);
            assertThat(app.contents(stream)).isEqualTo(texts(done + 1, 10));
            assertThat(app.publish(stream, "message-1").path("duplicate").asBoolean(false))
                    .isTrue();
        }
    }

    @Test
    void shouldMoveWhileMessagesFlow() {
        app.create("moved", 1, "'placement':{'tags':['is:S1']}");
        AtomicBoolean hasArrived = new AtomicBoolean();
        CompletableFuture<Integer> published = CompletableFuture.supplyAsync(() -> {
            int count = 0;
            do {
                count++;
                app.publish("moved", count, count);
            } while (!hasArrived.get());
            return count;
        });

        app.update("moved", 1, "'placement':{'tags':['is:S3']}");
        cluster.await("the move", () -> app.leaderOf("moved").equals("S3"));
        hasArrived.set(true);

        List<String> acknowledged = texts(1, published.join());
        assertThat(app.contents("moved")).isEqualTo(acknowledged);
    }

    @Test
    void shouldBeginEmptyAfterADeletion() {
        app.create("again", 3, "");
        app.publish("again", 1, 3);

        app.api("STREAM.DELETE.again", "");

        assertThat(app.create("again", 3, "").at("/state/last_seq").asInt()).isZero();
        app.publish("again", 1, 1);
    }

    @Test
    void shouldReplicateUpdatesPurgesAndDeletions() {
        app.create("changed", 3, "");
        app.publish("changed", 1, 9);
        app.update("changed", 3, "'max_msgs':8");
        app.ok("STREAM.PURGE.changed", "{'seq':4}");
        app.api("STREAM.MSG.DELETE.changed", "{'seq':9}");

        app.makeLeader("changed", cluster.otherThan(app.leaderOf("changed")));

        assertThat(app.contents("changed")).isEqualTo(texts(4, 8));
        assertThat(app.info("changed").at("/config/max_msgs").asInt()).isEqualTo(8);
    }

    @Test
    void shouldTellWaitingPullsAndAdvisoriesOfANewLeader() throws Exception {
        app.create("led", 3, "");
        app.consumer("led", "c");
        Subscription advisories = app.connection().subscribe("$JS.EVENT.ADVISORY.CONSUMER.LEADER_ELECTED.led.c");
        Subscription waiting = cluster.retry(() -> {
            Subscription inbox = app.pull("led", "c", "{\"batch\":1}");
            return Optional.of(inbox)
                    .filter(any -> app.ok("CONSUMER.INFO.led.c", "")
                                    .path("num_waiting")
                                    .asInt()
                            > 0)
                    .orElseThrow();
        });

        app.makeLeader("led", cluster.otherThan(app.leaderOf("led")));

        assertThat(waiting.nextMessage(Await.LIMIT).getStatus().getMessage()).isEqualTo("Leadership Change");
        assertThat(GoJson.tree(advisories.nextMessage(Await.LIMIT).getData()).path("replicas"))
                .hasSize(3);
    }

    @Test
    void shouldKeepThePullsOfAConsumerWithOneReplicaThroughStepDowns() throws Exception {
        app.create("watched", 3, "");
        app.ok(
                "CONSUMER.CREATE.watched.c",
                "{'stream_name':'watched','config':{'durable_name':'c','ack_policy':'none','num_replicas':1,'mem_storage':true}}");
        app.publish("watched", 1, 1);
        Subscription waiting = cluster.retry(() -> {
            Subscription inbox = app.pull("watched", "c", "{\"batch\":3,\"max_bytes\":9999,\"expires\":600000000000}");
            return Optional.of(inbox.nextMessage(Await.LIMIT))
                    .filter(first -> !first.isStatusMessage())
                    .map(first -> inbox)
                    .orElseThrow();
        });

        app.connection().subscribe("$JS.API.CONSUMER.MSG.NEXT.watched.*"); // is no successor

        for (int i = 2; i <= 3; i++) {
            app.makeLeader("watched", cluster.otherThan(app.leaderOf("watched")));
            app.publish("watched", i, i);

            assertThat(waiting.nextMessage(Await.LIMIT).getData()).asString().isEqualTo("message-" + i);
        }
        assertThat(waiting.nextMessage(Await.LIMIT).getStatus().getMessage()).isEqualTo("Batch Completed");
    }

    @Test
    void shouldMirrorAStreamOfOtherServers() {
        app.create("origin", 1, "");
        app.ok("STREAM.CREATE.copy", "{'name':'copy','num_replicas':3,'mirror':{'name':'origin'}}");
        app.publish("origin", 1, 3);
        cluster.await("the first messages", () -> app.contents("copy").equals(texts(1, 3)));

        app.makeLeader("copy", cluster.otherThan(app.leaderOf("copy")));
        app.publish("origin", 4, 6);

        cluster.await("the later messages", () -> app.contents("copy").equals(texts(1, 6)));
    }

    @Test
    void shouldServeBucketsOfTheOfficialClient() throws Exception {
        Connection nats = app.connection();
        byte[] large = new byte[1 << 20];
        Arrays.fill(large, (byte) 7);
        cluster.retry(() -> nats.keyValueManagement()
                .create(KeyValueConfiguration.builder().name("kv").replicas(3).build()));
        cluster.retry(() -> nats.objectStoreManagement()
                .create(ObjectStoreConfiguration.builder("os").replicas(3).build()));
        cluster.retry(() -> nats.objectStore("os").put("large", large));
        KeyValue bucket = cluster.retry(() -> nats.keyValue("kv"));

        for (String value : texts(1, 50)) {
            cluster.retry(() -> bucket.put("key", value));
            assertThat(cluster.retry(() -> bucket.get("key")).getValueAsString())
                    .isEqualTo(value);
        }
        app.makeLeader("OBJ_os", cluster.otherThan(app.leaderOf("OBJ_os")));

        assertThat(cluster.retry(() -> {
                    ByteArrayOutputStream read = new ByteArrayOutputStream();
                    nats.objectStore("os").get("large", read);
                    return read.toByteArray();
                }))
                .isEqualTo(large);
    }

    @Test
    void shouldLetAnOrderedConsumerContinueUnderEachLeader() throws Exception {
        app.create("ordered", 3, "");
        List<String> seen = new CopyOnWriteArrayList<>();
        MessageConsumer consuming = cluster.retry(() -> app.connection()
                .getStreamContext("ordered")
                .createOrderedConsumer(new OrderedConsumerConfiguration())
                .consume(
                        ConsumeOptions.builder().expiresIn(1_000).build(),
                        message -> seen.add(new String(message.getData(), StandardCharsets.UTF_8))));

        for (int i = 0; i < 3; i++) {
            app.makeLeader("ordered", cluster.names().get(i));
            app.publish("ordered", 5 * i + 1, 5 * i + 5);
        }

        cluster.await("all messages", () -> seen.size() >= 15);
        consuming.close();
        assertThat(seen).isEqualTo(texts(1, 15));
    }

    @Test
    void shouldLetADurableConsumerContinueUnderEachLeader() throws Exception {
        app.create("durable", 3, "");
        app.consumer("durable", "c");
        List<String> seen = new CopyOnWriteArrayList<>();
        MessageConsumer consuming = cluster.retry(() -> app.connection()
                .getConsumerContext("durable", "c")
                .consume(ConsumeOptions.builder().expiresIn(1_000).build(), message -> {
                    seen.add(new String(message.getData(), StandardCharsets.UTF_8));
                    message.ack();
                }));

        for (int i = 0; i < 3; i++) {
            app.makeLeader("durable", cluster.names().get(i));
            app.publish("durable", 5 * i + 1, 5 * i + 5);
        }

        cluster.await(
                "all acknowledgements",
                () -> app.ok("CONSUMER.INFO.durable.c", "")
                                .at("/ack_floor/stream_seq")
                                .asInt()
                        == 15);
        consuming.close();
        assertThat(seen).hasSameElementsAs(texts(1, 15));
    }

    @Test
    void shouldRestoreABackupOnThreeServers() throws Exception {
        app.create("saved", 3, "");
        app.consumer("saved", "c");
        app.publish("saved", 1, 5);
        app.consumeUpTo("saved", "c", 2);
        ClusterClient.Backup backup = app.backUp("saved");
        app.api("STREAM.DELETE.saved", "");
        Subscription created = subscribeEverywhere("$JS.EVENT.ADVISORY.CONSUMER.CREATED.saved.*");

        app.restore("saved", backup);

        assertThat(created.nextMessage(Await.LIMIT).getSubject()).endsWith(".saved.c");
        cluster.await("three replicas", () -> app.serversOf("saved").size() == 3);
        assertThat(app.consumeUpTo("saved", "c", 5)).hasSameElementsAs(texts(3, 5));
    }

    @Test
    void shouldKnowNoProducerAfterARestoreAndStoreWhatItAcknowledges() throws Exception {
        app.create("stamped", 3, "");
        TestProducer producer = new TestProducer("_R.", 1);
        Subscription acks = subscribeEverywhere("_R.*");
        producer.opened(stamped(producer.open(), "one", acks));
        ClusterClient.Backup backup = app.backUp("stamped");
        stamped(producer.reply(2, 0, 0), "lost", acks);

        restoreAndAwait("stamped", backup);

        assertThat(stamped(producer.reply(2, 0, TestProducer.REPEAT), "two", acks))
                .isEqualTo("{\"stream\":\"stamped\",\"seq\":2}");
        assertThat(app.contents("stamped")).containsExactly("one", "two");
    }

    /** Sends it again while the stream has no leader. */
    private static String stamped(String reply, String text, Subscription acks) throws InterruptedException {
        while (true) {
            app.connection().publish("stamped.x", reply, text.getBytes(StandardCharsets.UTF_8));
            Message ack = acks.nextMessage(Await.LIMIT);
            if (!ack.isStatusMessage()) {
                return new String(ack.getData(), StandardCharsets.UTF_8);
            }
        }
    }

    private static void restoreAndAwait(String stream, ClusterClient.Backup backup) throws InterruptedException {
        app.api("STREAM.DELETE." + stream, "");
        app.restore(stream, backup);
        cluster.await("three replicas", () -> app.serversOf(stream).size() == 3);
    }

    @Test
    void shouldKeepTheKeysInHeadersThroughABackup() throws Exception {
        app.create("keyed", 3, "");
        app.ok(
                "CONSUMER.CREATE.keyed.c",
                "{'stream_name':'keyed','config':{'durable_name':'c','ack_policy':'explicit',"
                        + "'ack_wait':3600000000000,'max_ack_pending':1,'metadata':{'broker.parallel_keys':'10'}}}");
        for (String text : List.of("a1", "a2", "b1", "b2")) {
            app.ask("keyed.x", new Headers().put("Nats-Msg-Id", text).put("Nats-Msg-Key", text.substring(0, 1)), text);
        }
        Subscription first = app.pull("keyed", "c", "2");
        assertThat(first.nextMessage(Await.LIMIT).getData()).asString().isEqualTo("a1");
        Message other = first.nextMessage(Await.LIMIT);

        restoreAndAwait("keyed", app.backUp("keyed"));

        other.ackSync(Await.LIMIT);
        assertThat(app.pull("keyed", "c", "1").nextMessage(Await.LIMIT).getData())
                .asString()
                .isEqualTo("b2");
    }

    /** Returns when all servers know of the subscription. */
    private static Subscription subscribeEverywhere(String subject) throws InterruptedException {
        Subscription subscription = app.connection().subscribe(subject);
        Subscription marker = app.connection().subscribe(app.connection().createInbox());
        for (String server : cluster.names()) {
            ClusterClient other = cluster.connect(server);
            cluster.await("interest on " + server, () -> {
                other.connection().publish(marker.getSubject(), server.getBytes(StandardCharsets.UTF_8));
                Message message = marker.nextMessage(Duration.ofMillis(100));
                return message != null && new String(message.getData(), StandardCharsets.UTF_8).equals(server);
            });
        }
        return subscription;
    }

    @Test
    void shouldNotAnnounceTheConsumerOfAMirror() throws Exception {
        app.create("unheard", 3, "");
        app.publish("unheard", 1, 1);
        Subscription created = subscribeEverywhere("$JS.EVENT.ADVISORY.CONSUMER.CREATED.unheard.*");

        app.ok("STREAM.CREATE.quiet", "{'name':'quiet','mirror':{'name':'unheard'}}");
        cluster.await("the copy", () -> app.info("quiet").at("/state/messages").asInt() == 1);
        app.consumer("unheard", "marker");

        assertThat(created.nextMessage(Await.LIMIT).getSubject()).endsWith(".marker");
    }

    @ParameterizedTest
    @CsvSource({
        "limits, 3, 3, limits, 2, 2",
        "limits, 3, 2, limits, 1, 1",
        "limits, 3, 0, limits, 1, 0",
        "limits, 2, 2, limits, 3, 2",
        "interest, 1, 1, interest, 3, 3",
        "limits, 3, 1, interest, 3, 3"
    })
    void shouldFitTheReplicasOfAConsumerToItsStream(
            String retention, int replicas, int named, String newRetention, int newReplicas, int expected) {
        String stream = "fit-" + retention + replicas + named;
        app.create(stream, replicas, "'retention':'" + retention + "'");
        app.ok(
                "CONSUMER.CREATE." + stream + ".c",
                "{'stream_name':'%s','config':{'durable_name':'c','ack_policy':'explicit','num_replicas':%d}}"
                        .formatted(stream, named));

        app.update(stream, newReplicas, "'retention':'" + newRetention + "'");

        cluster.await("the move", () -> app.serversOf(stream).size() == newReplicas);
        assertThat(app.ok("CONSUMER.INFO." + stream + ".c", "")
                        .at("/config/num_replicas")
                        .asInt())
                .isEqualTo(expected);
    }

    @Test
    void shouldForgetTheLastActivityOfAConsumerThatIsReset() {
        app.create("reset", 3, "");
        app.consumer("reset", "c");
        app.publish("reset", 1, 2);
        app.consumeUpTo("reset", "c", 1);
        assertThat(app.ok("CONSUMER.INFO.reset.c", "").findValues("last_active"))
                .hasSize(2);

        app.ok("CONSUMER.RESET.reset.c", "");

        assertThat(app.ok("CONSUMER.INFO.reset.c", "").findValues("last_active"))
                .isEmpty();
    }

    @Test
    void shouldCountEveryReplicaForTheLimitsOfAnAccount() {
        ClusterClient small = cluster.connect("S1", "small");
        assertThat(codeOf(small.api("STREAM.CREATE.a", config("a", 3, "'max_bytes':10001"))))
                .isEqualTo(10047);
        small.create("a", 3, "");
        small.create("b", 1, "");
        assertThat(codeOf(small.api("STREAM.CREATE.c", config("c", 1, "")))).isEqualTo(10027);

        small.publish("a", "x".repeat(4_000));

        long stored = small.info("a").at("/state/bytes").asLong();
        cluster.await("the usage", () -> small.ok("INFO", "").path("storage").asLong() == 3 * stored);
        assertThat(codeOf(small.publish("a", "y".repeat(4_000)))).isEqualTo(10002);
    }

    @Test
    void shouldShowGroupsAndFollowedStreamsInMonitoring() {
        String group = app.create("watched", 3, "").at("/cluster/raft_group").asString();
        ClusterClient system = cluster.connect("S1", "sys");
        cluster.await("S3 as the meta leader", () -> {
            system.api("META.LEADER.STEPDOWN", "{'placement':{'preferred':'S3'}}");
            return cluster.page("S3", "/jsz")
                    .at("/meta_cluster/leader")
                    .asString("")
                    .equals("S3");
        });

        for (String server : cluster.names()) {
            cluster.await(
                    "health",
                    () -> cluster.page(server, "/healthz?account=APP&stream=watched")
                            .path("status")
                            .asString()
                            .equals("ok"));
            cluster.await(
                    "the stream",
                    () -> cluster.page(server, "/jsz?streams=1")
                            .findValuesAsString("name")
                            .contains("watched"));
            assertThat(cluster.page(server, "/varz")
                            .at("/jetstream/meta/cluster_size")
                            .asInt())
                    .isEqualTo(3);
            assertThat(cluster.page(server, "/raftz").path("SYS").propertyNames())
                    .contains("_meta_", group)
                    .hasSizeLessThan(8);
        }
    }
}
