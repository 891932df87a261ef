package dev.natsbroker.broker.jetstream.cluster;

import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.codeOf;
import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.monitoring.meters.BrokerMeters;
import dev.natsbroker.broker.runtime.Await;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three servers with ten messages, of which servers and files go and come. */
@Tag("full")
class LostServersTest {

    private ReplicatedCluster cluster;
    private ClusterClient app;

    @BeforeEach
    void start(@TempDir Path folder) {
        cluster = ReplicatedCluster.of(folder, 3);
        app = cluster.connect("S1");
        app.create("s", 3, "");
        app.consumer("s", "c");
        app.publish("s", 1, 10);
        app.makeLeader("s", "S3");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldWorkWithTwoServersAndWaitWithOne() {
        app.create("single", 1, "'placement':{'tags':['is:S3']}");
        cluster.stop("S3");
        app.publish("s", 11, 12);
        app.create("late", 3, "");
        cluster.await("offline", () -> codeOf(app.api("STREAM.INFO.single", "")) == 10118);
        assertThat(app.ok("STREAM.LIST", "").path("missing").toString()).contains("single");

        cluster.stop("S2");
        assertThat(app.once("s.x", new Headers().add("Nats-Msg-Id", "message-13"), "message-13")
                        .path("seq")
                        .asInt(0))
                .isZero();
        cluster.await("10008", () -> codeOf(app.once("$JS.API.STREAM.NAMES", new Headers(), "")) == 10008);
        cluster.await(
                "an info without a leader",
                () -> app.api("STREAM.INFO.s", "").at("/cluster/replicas").size() == 3);
        assertThat(cluster.page("S1", "/healthz").path("error").asString()).contains("meta leader");
        assertThat(cluster.page("S1", "/healthz?js-server-only=true")
                        .path("status")
                        .asString())
                .isEqualTo("ok");

        cluster.start("S3");
        app.publish("s", 13, 14);
        app.publish("late", 1, 1);
        app.publish("single", 1, 1);
        assertThat(app.contents("s")).isEqualTo(texts(1, 14));
    }

    @Test
    void shouldHaveEverythingAfterAllHaveStopped() {
        app.consumeUpTo("s", "c", 4);
        List<String> all = cluster.names();
        all.forEach(cluster::stop);

        all.forEach(cluster::start);

        assertThat(cluster.awaitHealthy().connect("S2").consumeUpTo("s", "c", 10))
                .hasSameElementsAs(texts(5, 10));
    }

    @Test
    void shouldFillAnEmptyDiskUnderAKnownName() throws IOException {
        cluster.stop("S3");
        Folders.remove(Disk.system(), cluster.storeOf("S3"));

        cluster.start("S3");
        cluster.awaitHealthy().stop("S2");

        app.makeLeader("s", "S3");
        app.publish("s", 11, 11);
        assertThat(app.contents("s")).isEqualTo(texts(1, 11));
    }

    @Test
    void shouldRepairDamagedMessagesFromAnotherServer() throws IOException {
        cluster.stop("S3");
        for (Path file : Folders.files(Disk.system(), cluster.storeOf("S3"))) {
            if (file.toString().endsWith(".seg")) {
                Files.writeString(
                        file,
                        Files.readString(file, StandardCharsets.ISO_8859_1).replace("message-5", "massage-5"),
                        StandardCharsets.ISO_8859_1);
            }
        }

        cluster.start("S3");

        app.makeLeader("s", "S3");
        assertThat(app.contents("s")).isEqualTo(texts(1, 10));
        assertThat(cluster.log())
                .anyMatch(line ->
                        line.contains("S3 WARN") && line.contains("is damaged and is repaired from other servers"));
    }

    @Test
    void shouldReplaceARemovedServer() throws InterruptedException {
        Subscription updates = app.connection().subscribe("$JS.EVENT.ADVISORY.STREAM.UPDATED.s");
        cluster.stop("S3");
        ClusterClient system = cluster.connect("S1", "sys");
        assertThat(codeOf(system.api("SERVER.REMOVE", "{'peer':'S9'}"))).isEqualTo(10044);

        system.api("SERVER.REMOVE", "{'peer':'S3'}");
        cluster.await("a shorter list", () -> app.serversOf("s").equals(Set.of("S1", "S2")));
        cluster.start("S4");

        cluster.await("the move", () -> app.serversOf("s").equals(Set.of("S1", "S2", "S4")));
        assertThat(updates.nextMessage(Await.LIMIT)).isNotNull();
        cluster.awaitHealthy()
                .await(
                        "three voters",
                        () -> cluster.page("S1", "/jsz")
                                        .at("/meta_cluster/cluster_size")
                                        .asInt()
                                == 3);
        cluster.stop("S2");
        app.create("late", 2, "");
        assertThat(app.consumeUpTo("s", "c", 10)).hasSameElementsAs(texts(1, 10));
    }

    @Test
    void shouldMoveTheOnlyReplicaOffAServerThatIsRemovedWhileItRuns() {
        app.create("single", 1, "'placement':{'tags':['is:S3']}");
        app.update("single", 1, "");
        app.publish("single", 1, 3);

        cluster.connect("S1", "sys").api("SERVER.REMOVE", "{'peer':'S3'}");

        cluster.await(
                "the move",
                () -> !app.leaderOf("single").equals("S3") && !app.leaderOf("s").equals("S3"));
        assertThat(app.contents("single")).isEqualTo(texts(1, 3));
    }

    @Test
    void shouldGrowToFiveReplicasAndEvacuateAServer() {
        cluster.start("S4");
        cluster.start("S5");
        cluster.awaitHealthy();
        app.update("s", 5, "");
        cluster.await("five replicas", () -> app.serversOf("s").size() == 5);
        app.update("s", 3, "");
        cluster.await("three replicas", () -> app.serversOf("s").size() == 3);
        String leaving = app.leaderOf("s");

        cluster.connect("S1", "sys").ok("SERVER.EVACUATE", "{'peer':'" + leaving + "'}");

        cluster.await("the move", () -> !app.serversOf("s").contains(leaving));
        assertThat(app.contents("s")).isEqualTo(texts(1, 10));
    }

    /** Of three replicas, because a group of two would continue by itself after a moment, and the move would end. */
    @Test
    void shouldCancelAMoveThatCannotEnd() {
        List<String> lost = List.of("S4", "S5");
        lost.forEach(cluster::start);
        cluster.awaitHealthy();
        app.create("trio", 3, "'placement':{'tags':['!is:S1','!is:S2']}");
        app.publish("trio", 1, 2);
        lost.forEach(cluster::stop);
        cluster.await("the move to begin", () -> {
            app.connection()
                    .publish(
                            "$JS.API.STREAM.UPDATE.trio",
                            ClusterClient.config("trio", 1, "")
                                    .replace('\'', '"')
                                    .getBytes(StandardCharsets.UTF_8));
            return app.api("STREAM.INFO.trio", "")
                            .at("/cluster/desired/origin/replicas")
                            .asInt(0)
                    == 3;
        });

        cluster.await("the move to end", () -> {
            app.connection().publish("$JS.API.STREAM.CANCEL_MOVE.trio", null);
            return !app.ok("STREAM.INFO.trio", "").path("cluster").has("desired");
        });
        lost.forEach(cluster::start);

        assertThat(app.serversOf("trio")).containsExactly("S3", "S4", "S5");
        assertThat(app.contents("trio")).isEqualTo(texts(1, 2));
    }

    @Test
    void shouldHandOverInLameDuckMode() {
        cluster.connect("S3"); // or it would stop at once

        cluster.server("S3").enterLameDuckMode();

        cluster.await("another leader", () -> !app.leaderOf("s").equals("S3"));
        app.publish("s", 11, 11);
    }

    @Test
    void shouldRejectTheStoreOfAnotherServer() throws IOException {
        cluster.stop("S3");
        Files.move(cluster.storeOf("S3"), cluster.storeOf("S4"));

        assertThatThrownBy(() -> cluster.start("S4"))
                .hasMessageContaining("belongs to server 'S3', but this one is named 'S4'");
    }

    @Test
    void shouldNotBeWellWhileItCannotTell() {
        CompletableFuture<Void> released = new CompletableFuture<>();
        cluster.server("S2").view().jetStream().cluster().attempts().owner().execute(released::join);
        try {
            assertThat(cluster.page("S2", "/healthz").path("status").asString()).isEqualTo("unavailable");
        } finally {
            released.complete(null);
        }
    }

    @Test
    void shouldAdviseOfALostQuorum() throws InterruptedException {
        Subscription advisories = app.connection().subscribe("$JS.EVENT.ADVISORY.*.QUORUM_LOST.>");
        Subscription ofSystem =
                cluster.connect("S1", "sys").connection().subscribe("$JS.EVENT.ADVISORY.STREAM.QUORUM_LOST.s");

        cluster.stop("S3");
        cluster.stop("S2");

        assertThat(advisories.nextMessage(Await.LIMIT).getSubject())
                .isEqualTo("$JS.EVENT.ADVISORY.STREAM.QUORUM_LOST.s");
        assertThat(advisories.nextMessage(Await.LIMIT).getSubject())
                .isEqualTo("$JS.EVENT.ADVISORY.CONSUMER.QUORUM_LOST.s.c");
        assertThat(GoJson.tree(ofSystem.nextMessage(Await.LIMIT).getData())
                        .path("account")
                        .asString())
                .isEqualTo("APP");
    }

    @Test
    void shouldMeterWhatALeaderDoes() {
        app.publish("s", 11, 11);
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        String prefix = "nats.broker.jetstream.cluster.";

        try (BrokerMeters meters =
                new BrokerMeters(cluster.server(app.leaderOf("s")).view())) {
            meters.bindTo(registry);

            cluster.await(
                    "a commit",
                    () -> registry.get(prefix + "commit").functionTimer().count() > 0);
            cluster.await("no lag", () -> registry.get(prefix + "lag").gauge().value() == 0);
            assertThat(registry.get(prefix + "groups").gauge().value()).isPositive();
            assertThat(registry.get(prefix + "elections").functionCounter().count())
                    .isPositive();
        }
    }
}
