package dev.natsbroker.broker.jetstream.cluster;

import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.codeOf;
import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.config;
import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.texts;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.LinkSink;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.subject.Matches;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Leaf nodes that share the system account with their hub, and have one JetStream with it or their own. */
@Tag("full")
class ExtendedClusterTest {
    private static final String HUB = "leafnodes { listen: \"127.0.0.1:-1\" }\n";

    private final ReplicatedCluster cluster;

    ExtendedClusterTest(@TempDir Path folder) {
        cluster = new ReplicatedCluster(folder);
        cluster.start("S1", cluster.clusterBlock() + HUB);
        cluster.start("S2", cluster.clusterBlock() + HUB);
        cluster.start("S3", cluster.clusterBlock() + HUB);
        cluster.awaitHealthy();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    /** @param jetStream further keys of its block */
    private NatsBroker startLeafNode(String name, String hub, String jetStream, String more) {
        return cluster.startWith(name, leafNode(name, hub, jetStream, more));
    }

    private String leafNode(String name, String hub, String jetStream, String more) {
        return """
                server_name: %1$s
                listen: "127.0.0.1:-1"
                http: "127.0.0.1:-1"
                jetstream { store_dir: '%2$s', %3$s }
                accounts {
                  APP { jetstream: enabled, users: [{user: app, password: app}] }
                  SYS { users: [{user: sys, password: sys}] }
                }
                system_account: SYS
                leafnodes { remotes: [
                  { url: "nats://sys:sys@127.0.0.1:%4$d", account: SYS }
                  { url: "nats://app:app@127.0.0.1:%4$d", account: APP }
                ] }
                %5$s
                """.formatted(
                        name,
                        cluster.storeOf(name),
                        jetStream,
                        cluster.server(hub).leafNodeUri().getPort(),
                        more);
    }

    private void startLeafCluster(String jetStream) {
        String block = "cluster { name: EDGE, listen: \"127.0.0.1:-1\", routes: [%s] }";
        NatsBroker first = startLeafNode("L1", "S1", jetStream, block.formatted(""));
        startLeafNode("L2", "S2", jetStream, block.formatted("\"" + first.clusterUri() + '"'));
    }

    private void awaitHealthy(String... servers) {
        for (String server : servers) {
            cluster.await(
                    server + " healthy",
                    () -> cluster.page(server, "/healthz")
                            .path("status")
                            .asString()
                            .equals("ok"));
        }
    }

    private String metaLeader() {
        return cluster.retry(
                () -> cluster.page("S1", "/jsz").at("/meta_cluster/leader").stringValue());
    }

    @Test
    void shouldPlaceAStreamByAClusterNameWithoutAPort() {
        startLeafNode("L1", "S1", "extension_hint: will_extend", "cluster { name: EDGE }");
        awaitHealthy("L1");
        ClusterClient atHub = cluster.connect("S3");

        cluster.await(
                "a place at the edge",
                () -> codeOf(atHub.api("STREAM.CREATE.edge", config("edge", 1, "'placement':{'cluster':'EDGE'}")))
                        == 0);

        assertThat(atHub.serversOf("edge")).containsExactly("L1");
    }

    @Test
    void shouldPlaceTheFirstStreamOfALeafNodeThere() {
        startLeafNode("L1", "S1", "extension_hint: will_extend", "");

        createWhenPossible("L1", "first", 1);

        assertThat(cluster.connect("S1").serversOf("first")).containsExactly("L1");
    }

    @Test
    void shouldPlaceTheFirstReplicatedStreamOfAClusterOfLeafNodesThere() {
        startLeafCluster("");

        createWhenPossible("L2", "first", 2);

        assertThat(cluster.connect("S1").serversOf("first")).containsExactly("L1", "L2");
    }

    /** Until the connection to the hub is up, the leaf node has nobody to ask, and a request would time out. */
    private ClusterClient connectThroughHub(String leafNode) {
        ClusterClient atEdge = cluster.connect(leafNode);
        Account account = Objects.requireNonNull(
                cluster.server(leafNode).view().accounts().find("APP"));
        byte[] subject = "$JS.API.STREAM.CREATE.any".getBytes(UTF_8);
        cluster.await("the interest of the hub", () -> {
            Matches<Subscription> matches = account.interest().match(subject, 0, subject.length);
            return IntStream.range(0, matches.plainCount())
                    .anyMatch(i ->
                            matches.plain(i).sink() instanceof LinkSink link && link.kind() == ConnectionKind.LEAF);
        });
        return atEdge;
    }

    private void createWhenPossible(String leafNode, String stream, int replicas) {
        ClusterClient atEdge = connectThroughHub(leafNode);
        cluster.await(
                "the stream", () -> codeOf(atEdge.api("STREAM.CREATE." + stream, config(stream, replicas, ""))) == 0);
    }

    @Test
    void shouldPlaceAtTheHubOnlyOnRequestWhileALeafNodeCannotJoin() {
        cluster.connect("S1").create("old", 1, "");
        cluster.startWith(
                "L1", leafNode("L1", "S1", "extension_hint: will_extend", "").replace("sys:sys@", "sys:wrong@"));
        ClusterClient atEdge = connectThroughHub("L1");

        atEdge.create("old", 1, "");
        atEdge.create("named", 1, "'placement':{'cluster':'C1'}");
        atEdge.create("tagged", 1, "'placement':{'tags':['!edge']}");
        atEdge.create("replicated", 3, "");
        JsonNode created = atEdge.api("STREAM.CREATE.near", config("near", 1, ""));
        JsonNode restored = atEdge.api("STREAM.RESTORE.near", "{'config':{'name':'near'}}");

        assertThat(List.of(created, restored))
                .allSatisfy(refused -> assertThat(refused.toString()).contains("10005", "cluster 'L1'"));
        assertThat(codeOf(cluster.connect("S1").api("STREAM.INFO.near", ""))).isEqualTo(10059);
    }

    @Test
    void shouldPlaceAtTheHubWhatALeafNodeCannotHold() {
        startLeafNode("L1", "S1", "extension_hint: will_extend", "");
        cluster.startWith("L2", leafNode("L2", "S2", "extension_hint: will_extend, enabled: false", ""));

        createWhenPossible("L1", "replicated", 3);
        connectThroughHub("L2").create("single", 1, "");

        assertThat(cluster.connect("S1").serversOf("replicated")).containsExactly("S1", "S2", "S3");
    }

    @Test
    void shouldHaveOneJetStreamWithAClusterOfLeafNodes() {
        startLeafCluster("");
        awaitHealthy("L1", "L2");
        ClusterClient atHub = cluster.connect("S3");
        ClusterClient atEdge = cluster.connect("L2");

        cluster.await(
                "a place at the edge",
                () -> codeOf(atHub.api("STREAM.CREATE.edge", config("edge", 2, "'placement':{'cluster':'EDGE'}")))
                        == 0);
        atEdge.create("hub", 3, "'placement':{'cluster':'C1'}");
        atEdge.create("near", 1, "");

        assertThat(atHub.serversOf("edge")).containsExactly("L1", "L2");
        assertThat(atHub.leaderOf("near")).startsWith("L");
        for (String stream : List.of("edge", "hub")) {
            atHub.publish(stream, 1, 2);
            atEdge.publish(stream, 3, 4);
            atEdge.consumer(stream, "c");
            assertThat(atEdge.consumeUpTo(stream, "c", 2)).containsExactlyElementsOf(texts(1, 2));
            assertThat(atHub.consumeUpTo(stream, "c", 4)).containsExactlyInAnyOrderElementsOf(texts(3, 4));
        }
        JsonNode refused = cluster.connect("L1", "sys").api("META.LEADER.STEPDOWN", "{'placement':{'cluster':'EDGE'}}");
        assertThat(codeOf(refused)).as("%s", refused).isEqualTo(10005);
        assertThat(metaLeader()).startsWith("S");
    }

    @Test
    void shouldTakeInALoneLeafNodeWithTheHintAlsoAfterItsRestart() {
        startLeafNode("L1", "S1", "extension_hint: will_extend", "");
        awaitHealthy("L1");
        ClusterClient atHub = cluster.connect("S2");
        cluster.await(
                "a place at the edge",
                () -> codeOf(atHub.api("STREAM.CREATE.edge", config("edge", 1, "'placement':{'cluster':'L1'}"))) == 0);
        atHub.publish("edge", 1, 2);

        cluster.stop("L1");
        startLeafNode("L1", "S3", "extension_hint: will_extend", "");

        atHub.publish("edge", 3, 4);
        assertThat(cluster.connect("L1").contents("edge")).isEqualTo(texts(1, 4));
    }

    @ParameterizedTest
    @ValueSource(strings = {"extension_hint: no_extend", "domain: edge"})
    void shouldKeepItsOwnJetStream(String jetStream) {
        startLeafCluster(jetStream);
        awaitHealthy("L1", "L2");

        cluster.connect("L1").create("edge", 2, "");

        assertThat(codeOf(cluster.connect("S1").api("STREAM.INFO.edge", ""))).isEqualTo(10059);
    }

    @Test
    void shouldNotJoinTheHubWithTheStoreOfAClusterOfItsOwn() {
        startLeafCluster("extension_hint: no_extend");
        awaitHealthy("L1", "L2");
        cluster.connect("L1").create("edge", 2, "");
        cluster.stop("L1");
        cluster.stop("L2");

        startLeafCluster("");

        cluster.await(
                "the warning",
                () -> cluster.log().stream().anyMatch(line -> line.contains("belongs to a cluster of its own")));
        cluster.connect("L2").publish("edge", 1, 2);
        assertThat(codeOf(cluster.connect("S1").api("STREAM.INFO.edge", ""))).isEqualTo(10059);
    }

    @Test
    void shouldFollowTheServersNextToItWithAnEmptyStore() {
        startLeafCluster("extension_hint: no_extend");
        awaitHealthy("L1", "L2");
        cluster.connect("L1").create("edge", 2, "");

        startLeafNode(
                "L3",
                "S3",
                "",
                "cluster { name: EDGE, listen: \"127.0.0.1:-1\", routes: [\"%s\", \"%s\"] }"
                        .formatted(
                                cluster.server("L1").clusterUri(),
                                cluster.server("L2").clusterUri()));

        awaitHealthy("L3");
        assertThat(cluster.page("L3", "/jsz").at("/meta_cluster/leader").asString("L"))
                .startsWith("L");
        cluster.connect("L3").create("later", 1, "");
        assertThat(codeOf(cluster.connect("S1").api("STREAM.INFO.later", ""))).isEqualTo(10059);
    }

    @Test
    void shouldBeRejectedByAHubWithTheHint() {
        cluster.startWith("S4", """
                server_name: S4
                listen: "127.0.0.1:-1"
                jetstream { store_dir: '%s', extension_hint: no_extend }
                accounts { APP { users: [{user: app, password: app}] }, SYS { users: [{user: sys, password: sys}] } }
                system_account: SYS
                """.formatted(cluster.storeOf("S4")) + cluster.clusterBlock() + HUB);

        startLeafNode("L1", "S4", "extension_hint: will_extend", "");

        cluster.await(
                "the refusal",
                () -> cluster.log().stream().anyMatch(line -> line.contains("that this server may join")));
    }

    @Test
    void shouldJoinWithAnotherNameOfTheSystemAccount() {
        cluster.startWith(
                "L1", leafNode("L1", "S1", "extension_hint: will_extend", "").replace("SYS", "EDGE_SYS"));
        awaitHealthy("L1");
        ClusterClient atHub = cluster.connect("S3");
        ClusterClient atEdge = cluster.connect("L1");

        cluster.await(
                "a place at the edge",
                () -> codeOf(atHub.api("STREAM.CREATE.edge", config("edge", 1, "'placement':{'cluster':'L1'}"))) == 0);
        cluster.await(
                "a stream at the hub",
                () -> codeOf(atEdge.api("STREAM.CREATE.hub", config("hub", 1, "'placement':{'cluster':'C1'}"))) == 0);
        atHub.publish("edge", 1, 2);
        atEdge.publish("hub", 1, 2);

        assertThat(atEdge.contents("edge")).isEqualTo(atHub.contents("hub")).hasSize(2);
    }

    @Test
    void shouldSayWhatToAddIfAnAccountHasAnotherNameAtTheHub() {
        cluster.startWith(
                "L1", leafNode("L1", "S1", "extension_hint: will_extend", "").replace("APP", "SHOP"));

        cluster.await(
                "the warning",
                () -> cluster.log().stream()
                        .anyMatch(line -> line.contains("JetStream not extended for account \"SHOP\"")
                                && line.contains("Add an account \"APP\"")));
    }

    /** A leaf node leads the meta group for a moment if it wins an election. */
    @Test
    void shouldKnowAtALeafNodeWhichRequestsForStreamsComeFromTheHub() throws Exception {
        startLeafNode("L1", "S1", "extension_hint: will_extend", "");
        awaitHealthy("L1");
        io.nats.client.Subscription requests =
                cluster.connect("L1").connection().subscribe("$JS.API.STREAM.CREATE.s");
        ClusterClient atHub = cluster.connect("S3");

        io.nats.client.Message request = cluster.retry(() -> {
            atHub.create("s", 1, "");
            return Objects.requireNonNull(requests.nextMessage(100));
        });

        assertThat(request.hasHeaders()).isTrue();
        assertThat(request.getHeaders().get("Broker-Client-Cluster")).containsExactly("C1");
    }
}
