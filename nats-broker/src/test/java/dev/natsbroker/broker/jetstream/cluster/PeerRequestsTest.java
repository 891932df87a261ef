package dev.natsbroker.broker.jetstream.cluster;

import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.codeOf;
import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.config;
import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.texts;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Requests that change the servers of a stream. S3 and S4 share a zone, so that one of them is the spare server for the other. */
@Tag("full")
class PeerRequestsTest {

    private static final String TYPES = "io.nats.jetstream.api.v1.";

    private static ReplicatedCluster cluster;
    private static ClusterClient app;
    private static ClusterClient system;

    @BeforeAll
    static void start(@TempDir Path folder) {
        cluster = new ReplicatedCluster(folder);
        start("S1", "a");
        start("S2", "b");
        start("S3", "c");
        start("S4", "c");
        app = cluster.awaitHealthy().connect("S1");
        system = cluster.connect("S2", "sys");
        for (String server : cluster.names()) {
            String pinned = config("on-" + server, 1, "'placement':{'tags':['is:" + server + "']}");
            cluster.await(server + " in the catalog", () -> codeOf(app.api("STREAM.CREATE.on-" + server, pinned)) == 0);
        }
    }

    private static void start(String name, String zone) {
        cluster.start(name, cluster.clusterBlock() + """
                server_tags: ["is:%s", "zone:%s"]
                jetstream { store_dir: '%s', unique_tag: "zone:" }
                """.formatted(name, zone, cluster.storeOf(name)));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /** Makes a stream whose consumer has done two of its three messages, and returns its server in the shared zone. */
    private static String fill(String stream) {
        app.create(stream, 3, "");
        app.consumer(stream, "c");
        app.publish(stream, 1, 2);
        app.consumeUpTo(stream, "c", 2);
        app.publish(stream, 3, 3);
        return app.serversOf(stream).contains("S3") ? "S3" : "S4";
    }

    private static void expectMovedOff(String stream, String server) {
        Set<String> others = Set.of("S1", "S2", cluster.otherThan("S1", "S2", server));
        cluster.await("the move", () -> app.serversOf(stream).equals(others));
        assertThat(app.contents(stream)).isEqualTo(texts(1, 3));
        assertThat(app.consumeUpTo(stream, "c", 3)).containsExactly("message-3");
    }

    @ParameterizedTest
    @CsvSource({
        "a, STREAM.PEER.REMOVE.a, stream_remove_peer_response",
        "b, STREAM.PEER.EVACUATE.b, stream_evacuate_peer_response",
        "c, CONSUMER.PEER.REMOVE.c.c, consumer_remove_peer_response",
        "d, CONSUMER.PEER.EVACUATE.d.c, consumer_evacuate_peer_response"
    })
    void shouldMoveAStreamOffAServer(String stream, String request, String type) {
        String leaving = fill(stream);

        JsonNode answer = app.ok(request, "{'peer':'" + leaving + "'}");

        assertThat(answer).hasToString("{\"type\":\"" + TYPES + type + "\",\"success\":true}");
        expectMovedOff(stream, leaving);
    }

    @ParameterizedTest
    @ValueSource(strings = {"REMOVE", "EVACUATE"})
    void shouldNotMoveAStreamForAConsumerThatItLacks(String verb) {
        String server = fill(verb);

        JsonNode answer = app.api("CONSUMER.PEER." + verb + "." + verb + ".mistyped", "{'peer':'" + server + "'}");

        assertThat(codeOf(answer)).isEqualTo(10014);
        assertThat(app.serversOf(verb)).contains(server);
    }

    @Test
    void shouldLetAConsumerStepDownWithItsStream() {
        fill("led");
        String next = app.leaderOf("led").equals("S1") ? "S2" : "S1";

        cluster.await("the new leader", () -> {
            app.api("CONSUMER.LEADER.STEPDOWN.led.c", "{'placement':{'preferred':'" + next + "'}}");
            return app.ok("CONSUMER.INFO.led.c", "")
                    .at("/cluster/leader")
                    .asString()
                    .equals(next);
        });

        assertThat(app.consumeUpTo("led", "c", 3)).containsExactly("message-3");
    }

    @Test
    void shouldMoveAStreamForTheSystemAccount() {
        String leaving = fill("moved");

        JsonNode answer = system.ok("ACCOUNT.STREAM.MOVE.APP.moved", "{'server':'" + leaving + "'}");

        assertThat(answer.at("/config/name").asString()).isEqualTo("moved");
        expectMovedOff("moved", leaving);
        assertThat(codeOf(system.api("ACCOUNT.STREAM.CANCEL_MOVE.APP.moved", "")))
                .isEqualTo(10129);
        assertThat(codeOf(system.api("ACCOUNT.STREAM.MOVE.APP.moved", "{'server':'" + leaving + "'}")))
                .isEqualTo(10040);
        assertThat(codeOf(system.api("ACCOUNT.STREAM.MOVE.SMALL.moved", "{'server':'S1'}")))
                .isEqualTo(10059);
    }

    /** As with nats-server, one server is replaced, and only the new one needs the tags. */
    @Test
    void shouldMoveAStreamByTagsAlone() {
        app.create("tagged", 2, "'placement':{'tags':['!zone:c']}");
        app.update("tagged", 2, "");
        app.publish("tagged", 1, 2);

        system.ok("ACCOUNT.STREAM.MOVE.APP.tagged", "{'tags':['is:S4']}");

        cluster.await("the move", () -> app.serversOf("tagged").contains("S4"));
        assertThat(app.contents("tagged")).isEqualTo(texts(1, 2));
    }

    /** A move that waits for a server cannot end before it is cancelled. */
    @Test
    void shouldCancelAMoveForTheSystemAccount() {
        app.create("waiting", 1, "'placement':{'tags':['is:S1']}");
        app.publish("waiting", 1, 1);
        system.ok("SERVER.EVACUATE", "{'peer':'S1'}");

        JsonNode answer = system.ok("ACCOUNT.STREAM.CANCEL_MOVE.APP.waiting", "");

        assertThat(answer.path("type").asString()).isEqualTo(TYPES + "stream_cancel_move_response");
        assertThat(codeOf(system.api("ACCOUNT.STREAM.CANCEL_MOVE.APP.waiting", "")))
                .isEqualTo(10129);
        assertThat(app.serversOf("waiting")).containsExactly("S1");
        assertThat(app.contents("waiting")).isEqualTo(texts(1, 1));
    }

    @Test
    void shouldPurgeOneAccountOnly() {
        ClusterClient small = cluster.connect("S3", "small");
        for (ClusterClient client : List.of(app, small)) {
            client.create("purged", 3, "");
            client.publish("purged", 1, 2);
        }

        assertThat(system.ok("ACCOUNT.PURGE.SMALL", "").path("initiated").asBoolean())
                .isTrue();

        assertThat(small.ok("STREAM.NAMES", "").path("total").asInt()).isZero();
        assertThat(app.contents("purged")).isEqualTo(texts(1, 2));
        small.create("purged", 3, "");
        cluster.await("an empty stream", () -> small.contents("purged").isEmpty());
    }

    @Test
    void shouldRejectARescue() {
        JsonNode answer = system.api("META.RESCUE", "{'quorum_needed':1}");

        assertThat(codeOf(answer)).isEqualTo(10224);
        assertThat(answer.path("type").asString()).isEqualTo(TYPES + "meta_rescue_response");
    }

    @Test
    void shouldPlaceOneReplicaInAZone() {
        fill("spread");

        JsonNode refused = app.api("STREAM.CREATE.four", config("four", 4, ""));

        assertThat(app.serversOf("spread")).hasSize(3).contains("S1", "S2");
        assertThat(codeOf(refused)).isEqualTo(10005);
        assertThat(refused.at("/error/description").asString()).contains("server tag not unique");
        assertThat(codeOf(app.api("STREAM.PEER.REMOVE.spread", "{'peer':'S1'}")))
                .isEqualTo(10075);
    }

    @Test
    void shouldReachEveryServerByStepDownsOfTheMetaLeader() {
        Set<String> leaders = new HashSet<>();

        cluster.await("every server as the meta leader", () -> {
            leaders.add(cluster.page("S1", "/jsz").at("/meta_cluster/leader").asString());
            if (leaders.containsAll(cluster.names())) {
                return true;
            }
            system.api("META.LEADER.STEPDOWN", "");
            return false;
        });
    }
}
