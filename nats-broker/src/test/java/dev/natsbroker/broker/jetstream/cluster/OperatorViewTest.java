package dev.natsbroker.broker.jetstream.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.Subscription;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** What monitoring tools read of three servers, whichever of them they ask. */
@Tag("full")
class OperatorViewTest {
    private static final String DETAILS = "/jsz?acc=APP&consumers=1&raft=1";
    private static final long MAX_BYTES = 1_000_000;

    private static ReplicatedCluster cluster;
    private static ClusterClient app;

    /** Four streams with three replicas, so that two share a group, and two with one. */
    @BeforeAll
    static void start(@TempDir Path folder) {
        cluster = ReplicatedCluster.of(folder, 3);
        app = cluster.connect("S2");
        List.of("a", "b", "c", "d").forEach(name -> app.create(name, 3, "'max_bytes':" + MAX_BYTES));
        List.of("e", "f").forEach(name -> app.create(name, 1, "'placement':{'tags':['is:S1']}"));
        List.of("a", "b", "c", "d", "e", "f").forEach(name -> app.consumer(name, "w"));
        app.publish("a", 1, 3);
        app.consumeUpTo("a", "w", 3);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static List<JsonNode> ofAll(String page, String pointer) {
        return cluster.names().stream()
                .map(name -> cluster.page(name, page).at(pointer))
                .toList();
    }

    private static JsonNode next(Subscription subscription) throws InterruptedException {
        return GoJson.tree(subscription.nextMessage(Await.LIMIT).getData());
    }

    /** Subscribes, and waits until the other servers know it. */
    private static Subscription listen(String server, String user, String subject) {
        Subscription subscription = cluster.connect(server, user).connection().subscribe(subject);
        byte[] bytes = subject.getBytes(StandardCharsets.UTF_8);
        cluster.await(
                "interest in " + subject,
                () -> cluster.names().stream()
                        .map(name -> cluster.server(name).view().accounts().find(user.toUpperCase(Locale.ROOT)))
                        .noneMatch(account ->
                                account.interest().match(bytes, 0, bytes.length).isEmpty()));
        return subscription;
    }

    @Test
    void shouldGiveEachStreamAndConsumerOneGroupNameOnAllItsServers() {
        cluster.await(
                "all replicas",
                () -> ofAll(DETAILS, "/account_details/0/stream_detail").stream()
                                .mapToInt(streams -> streams.findValues("consumer_raft_groups")
                                        .size())
                                .sum()
                        == 14);

        Map<String, List<String>> byGroup = new HashMap<>();
        for (JsonNode streams : ofAll(DETAILS, "/account_details/0/stream_detail")) {
            for (JsonNode stream : streams) {
                for (String group : List.of("/stream_raft_group", "/consumer_raft_groups/0/raft_group")) {
                    byGroup.computeIfAbsent(stream.at(group).asString(), name -> new ArrayList<>())
                            .add(stream.path("name").asString());
                }
            }
        }

        assertThat(byGroup.values())
                .hasSize(12)
                .allSatisfy(names -> assertThat(Set.copyOf(names)).hasSize(1));
    }

    @Test
    void shouldShowAConsumerOnEveryReplicaAndKeepItsLastActivityUnderANewLeader() {
        JsonNode floor = app.ok("CONSUMER.INFO.a.w", "").path("ack_floor");
        cluster.await(
                "the same floor everywhere",
                () -> ofAll(DETAILS, "/account_details/0/stream_detail/0/consumer_detail/0/ack_floor").stream()
                        .allMatch(floor::equals));

        app.makeLeader("a", cluster.otherThan(app.leaderOf("a")));

        JsonNode after = app.ok("CONSUMER.INFO.a.w", "");
        assertThat(floor.has("last_active")).isTrue();
        assertThat(after.path("ack_floor")).isEqualTo(floor);
        assertThat(after.path("delivered").has("last_active")).isTrue();
        assertThat(after.at("/cluster/traffic_account").asString()).isEqualTo("SYS");
    }

    @Test
    void shouldShowTheSameUseOfAnAccountEverywhere() {
        long bytes = 3 * app.info("a").at("/state/bytes").asLong();

        cluster.await(
                "the same storage",
                () -> ofAll(DETAILS, "/account_details/0/storage").stream()
                        .allMatch(storage -> storage.asLong() == bytes));
        cluster.await(
                "the same requests",
                () -> Set.copyOf(ofAll(DETAILS, "/account_details/0/api")).size() == 1);
        cluster.await(
                "a reservation on each server",
                () -> ofAll("/jsz", "/reserved_storage").stream()
                        .allMatch(reserved -> reserved.asLong() == 4 * MAX_BYTES));
        assertThat(app.ok("INFO", "").path("reserved_storage").asLong()).isEqualTo(3 * 4 * MAX_BYTES);
    }

    @Test
    void shouldShowTheMetaGroupAndTheLogsOnEveryServer() {
        cluster.awaitHealthy();

        assertThat(ofAll("/jsz", "/meta_cluster")).allSatisfy(meta -> {
            assertThat(meta.path("replicas")).hasSize(2);
            assertThat(meta.path("snapshot").propertyNames()).contains("pending_entries", "pending_size");
        });
        assertThat(ofAll("/raftz?group=_meta_", "/SYS/_meta_")).allSatisfy(meta -> {
            assertThat(meta.path("ever_had_leader").asBoolean()).isTrue();
            assertThat(meta.path("pindex").asLong()).isPositive();
            assertThat(meta.at("/wal/bytes").asLong()).isPositive();
            assertThat(meta.path("peers").findValues("last_seen")).hasSize(2);
        });
    }

    @Test
    void shouldNameAMissingConsumerOnEveryReplica() {
        cluster.await(
                "the same error",
                () -> ofAll("/healthz?account=APP&stream=a&consumer=x", "/error").stream()
                        .allMatch(error -> error.asString("").startsWith("JetStream consumer \"x\" not found")));
    }

    @Test
    void shouldLeaveARequestForTheLeaderOnlyToTheMetaLeader() throws InterruptedException {
        String follower = cluster.otherThan(
                cluster.page("S1", "/jsz").at("/meta_cluster/leader").asString());
        Connection system = cluster.connect(follower, "sys").connection();
        String subject = "$SYS.REQ.SERVER." + cluster.server(follower).view().serverId() + ".JSZ";
        Subscription answers = system.subscribe("answers.*");

        system.publish(subject, "answers.first", "{\"leader_only\":true}".getBytes(StandardCharsets.UTF_8));
        system.publish(subject, "answers.marker", new byte[0]);

        assertThat(answers.nextMessage(Await.LIMIT).getSubject()).isEqualTo("answers.marker");
    }

    @Test
    void shouldTellTheSystemAccountOfElections() throws InterruptedException {
        Subscription ofStream = listen("S3", "sys", "$JS.EVENT.ADVISORY.STREAM.LEADER_ELECTED.b");
        Subscription ofConsumer = listen("S3", "sys", "$JS.EVENT.ADVISORY.CONSUMER.LEADER_ELECTED.b.w");

        app.makeLeader("b", cluster.otherThan(app.leaderOf("b")));

        assertThat(next(ofStream).path("account").asString()).isEqualTo("APP");
        assertThat(next(ofConsumer).path("account").asString()).isEqualTo("APP");
    }

    @Test
    void shouldNameAClientOfAnotherServerInTheAudit() throws InterruptedException {
        Subscription audits = listen("S3", "app", "$JS.EVENT.ADVISORY.API");

        app.info("e");

        JsonNode audit = next(audits);
        assertThat(audit.path("server").asString()).isEqualTo("S1");
        assertThat(audit.at("/client/server").asString()).isEqualTo("S2");
        assertThat(audit.at("/client/acc").asString()).isEqualTo("APP");
        assertThat(audit.at("/client/cluster").asString()).isEqualTo("C1");
    }
}
