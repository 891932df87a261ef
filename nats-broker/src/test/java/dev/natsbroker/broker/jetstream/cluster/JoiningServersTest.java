package dev.natsbroker.broker.jetstream.cluster;

import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.texts;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.Folders;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Servers that come together with different pasts. */
@Tag("full")
class JoiningServersTest {

    private ReplicatedCluster cluster;

    @BeforeEach
    void prepare(@TempDir Path folder) {
        cluster = new ReplicatedCluster(folder);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void startAll(String... names) {
        List.of(names).forEach(cluster::start);
        cluster.awaitHealthy();
    }

    @Test
    void shouldAdoptTheStreamsOfAServerThatStoodAlone() {
        cluster.start("S1", "");
        ClusterClient alone = cluster.connect("S1");
        alone.create("s", 1, "");
        alone.publish("s", 1, 3);
        cluster.stop("S1");

        startAll("S1", "S2");
        ClusterClient app = cluster.connect("S2");
        assertThat(app.leaderOf("s")).isEqualTo("S1");
        app.update("s", 2, "");

        app.makeLeader("s", "S2");
        assertThat(app.contents("s")).isEqualTo(texts(1, 3));
    }

    @Test
    void shouldKeepButNotServeASecondStreamWithTheSameName() throws IOException {
        for (String server : List.of("S1", "S2")) {
            cluster.start(server, "");
            ClusterClient alone = cluster.connect(server);
            alone.create("s", 1, "");
            alone.publish("s", "of " + server);
            cluster.stop(server);
        }

        startAll("S1", "S2");

        ClusterClient app = cluster.connect("S1");
        cluster.await("the stream", () -> app.api("STREAM.INFO.s", "").has("state"));
        String served = app.leaderOf("s");
        String other = cluster.otherThan(served);
        cluster.await(
                "the warning",
                () -> cluster.log().stream()
                        .anyMatch(line -> line.contains(other + " WARN")
                                && line.contains("is not served, because another stream of the cluster has its name")));
        assertThat(app.contents("s")).containsExactly("of " + served);
        assertThat(Folders.files(Disk.system(), cluster.storeOf(other).resolve("jetstream/accounts")))
                .anyMatch(file -> file.endsWith("stream.meta"));
    }

    @Test
    void shouldIgnoreAServerWithTheDataOfAnotherCluster() {
        startAll("S3", "S4");
        cluster.connect("S3").create("foreign", 2, "");
        cluster.names().forEach(cluster::stop);
        startAll("S1", "S2");

        cluster.start("S3");

        cluster.await(
                "the warning",
                () -> cluster.log().stream()
                        .anyMatch(line -> line.contains("server 'S3' is ignored because it has the data of")));
        assertThat(cluster.connect("S1").ok("STREAM.NAMES", "").path("total").asInt())
                .isZero();
    }

    /** S1 founds the cluster, because its name is the first. Two servers are a majority of the three that it lists, but not of four. */
    @Test
    void shouldCountARouteOnceThatIsListedTwice() throws IOException {
        InetAddress loopback = InetAddress.getByName("127.0.0.1");
        try (ServerSocket silent = new ServerSocket(0, 50, loopback);
                ServerSocket alsoSilent = new ServerSocket(0, 50, loopback)) {
            String routes = "[\"%1$s\", \"%1$s\", \"nats://127.0.0.1:%2$d\", \"nats://127.0.0.1:%3$d\"]"
                    .formatted(cluster.start("S2").clusterUri(), silent.getLocalPort(), alsoSilent.getLocalPort());

            cluster.start("S1", "cluster { name: C1, listen: \"127.0.0.1:-1\", routes: " + routes + " }");

            assertThat(cluster.connect("S1").create("s", 2, "").at("/cluster/replicas"))
                    .hasSize(1);
        }
    }

    /** The steps of "A lost majority" in the manual. */
    @Test
    void shouldContinueFromTheLastServer() {
        startAll("S1", "S2", "S3");
        ClusterClient app = cluster.connect("S1");
        ClusterClient system = cluster.connect("S1", "sys");
        app.create("s", 3, "");
        app.publish("s", 1, 3);
        app.makeLeader("s", "S1");
        cluster.stop("S2");
        cluster.stop("S3");

        cluster.await(
                "a quorum that is not reached",
                () -> system.api("META.RESCUE", "{'quorum_needed':2}").has("new_quorum"));
        assertThat(cluster.page("S1", "/jsz").at("/meta_cluster/rescue").asBoolean(false))
                .isTrue();
        JsonNode unreadable = system.api("META.RESCUE", "x");
        assertThat(ClusterClient.codeOf(unreadable)).isEqualTo(10025);
        assertThat(unreadable.path("server").asString("")).isEqualTo("S1");
        assertThat(app.once("$JS.API.META.RESCUE", new Headers(), "{'quorum_needed':1}")
                        .isMissingNode())
                .isTrue();
        assertThat(system.ok("META.RESCUE", "{'quorum_needed':1}")
                        .path("prev_quorum")
                        .asInt(0))
                .isEqualTo(2);
        String subject = "$BROKER.API.STREAM.RESCUE.APP.s";
        cluster.await(
                "a dry run",
                () -> system.once(subject, new Headers(), "{'dry_run':true}").has("streams"));
        assertThat(ClusterClient.codeOf(system.once(subject, new Headers(), "{'dryrun':true}")))
                .isEqualTo(10025);
        assertThat(app.once(subject, new Headers(), "").isMissingNode()).isTrue();
        JsonNode answer = system.once(subject, new Headers(), "");

        assertThat(answer.path("may_lose_messages").asBoolean(false))
                .as("%s", answer)
                .isTrue();
        assertThat(answer.at("/streams/0/last_seq").asInt(0)).isEqualTo(3);
        app.publish("s", 4, 4);
        startAll("S2", "S3");
        cluster.await("three replicas", () -> app.serversOf("s").size() == 3);
        app.makeLeader("s", "S2");
        assertThat(app.contents("s")).isEqualTo(texts(1, 4));
    }

    @Test
    void shouldContinueFromALastServerThatHasLostItsLogs() throws IOException {
        startAll("S1", "S2", "S3");
        ClusterClient before = cluster.connect("S1");
        before.create("s", 3, "");
        before.publish("s", 1, 3);
        before.makeLeader("s", "S1");
        cluster.names().forEach(cluster::stop);
        for (Path file : Folders.files(Disk.system(), cluster.storeOf("S1").resolve("jetstream/cluster"))) {
            if (file.getParent().endsWith("log")) {
                Files.delete(file);
            }
        }
        cluster.start("S1");
        ClusterClient system = cluster.connect("S1", "sys");

        cluster.await(
                "the lower quorum",
                () -> system.api("META.RESCUE", "{'quorum_needed':1}").has("new_quorum"));
        cluster.await(
                "the rescue",
                () -> system.once("$BROKER.API.STREAM.RESCUE.APP.s", new Headers(), "")
                        .has("rescued"));

        ClusterClient app = cluster.connect("S1");
        app.publish("s", 4, 4);
        assertThat(app.contents("s")).isEqualTo(texts(1, 4));
    }

    @Test
    void shouldShowInJszWhatADamagedReplicaWaitsFor() throws IOException {
        startAll("S1", "S2", "S3", "S4");
        ClusterClient app = cluster.connect("S1");
        app.create("s", 2, "'placement':{'tags':['!is:S1','!is:S2']}");
        app.publish("s", 1, 3);
        app.makeLeader("s", "S3");
        cluster.stop("S3");
        cluster.stop("S4");
        for (Path file : Folders.files(Disk.system(), cluster.storeOf("S3"))) {
            if (file.toString().endsWith(".seg")) {
                Files.writeString(
                        file,
                        Files.readString(file, StandardCharsets.ISO_8859_1).replace("message-2", "massage-2"),
                        StandardCharsets.ISO_8859_1);
            }
        }

        cluster.start("S3");

        cluster.await(
                "the reason",
                () -> cluster.page("S3", "/jsz")
                        .at("/catching_up/0/reason")
                        .asString("")
                        .contains("offline"));
        JsonNode replica = cluster.page("S3", "/jsz").at("/catching_up/0");
        assertThat(replica.propertyNames())
                .containsExactly("account", "stream", "raft_group", "missing_messages", "lag", "reason");
        assertThat(replica.path("missing_messages").asInt()).isOne();
        startAll("S4");
        assertThat(cluster.page("S3", "/jsz").has("catching_up")).isFalse();
    }

    @Test
    void shouldRecoverAClusterOfTwoFromAnEmptyDisk() throws IOException {
        startAll("S1", "S2");
        ClusterClient app = cluster.connect("S1");
        app.create("s", 2, "");
        app.publish("s", 1, 3);
        cluster.stop("S2");
        Folders.remove(Disk.system(), cluster.storeOf("S2"));

        startAll("S2");

        app.publish("s", 4, 4);
        app.makeLeader("s", "S2");
        assertThat(app.contents("s")).isEqualTo(texts(1, 4));
    }

    @Test
    void shouldTakeBackAServerThatWasAwayWhileAStreamWasScaledDown() {
        startAll("S1", "S2", "S3");
        ClusterClient app = cluster.connect("S1");
        String placement = "'placement':{'tags':['!is:S1']}";
        for (String stream :
                List.of("s", "second", "third")) { // two groups, so that the third shares that of the first
            app.create(stream, 2, placement);
            app.publish(stream, 1, 3);
        }
        cluster.stop("S3");

        app.update("s", 1, placement);
        app.publish("s", 4, 4);
        startAll("S3");

        assertThat(app.serversOf("s")).containsExactly("S2");
        app.publish("third", 4, 4);
        app.makeLeader("third", "S3");
        assertThat(app.contents("third")).isEqualTo(texts(1, 4));
    }

    @Test
    void shouldRejectRequestsWhileGatewaysJoinTwoClustersWithData() {
        startAll("S3", "S4");
        cluster.names().forEach(cluster::stop);
        startAll("S1", "S2");
        cluster.names().forEach(cluster::stop);

        NatsBroker first = cluster.start("S1", joined("east", null, ""));
        String remotes = "{name: east, url: \"nats://127.0.0.1:"
                + first.view().servers().gatewayAddress().getPort() + "\"}";
        cluster.start("S2", joined("east", first, ""));
        cluster.start("S4", joined("west", cluster.start("S3", joined("west", null, remotes)), remotes));

        for (String server : cluster.names()) {
            cluster.await(
                    server + " is unwell",
                    () -> cluster.page(server, "/healthz")
                            .path("error")
                            .asString("")
                            .contains("another JetStream cluster"));
        }
        ClusterClient app = cluster.connect("S1");
        cluster.await(
                "the refusal",
                () -> app.once("$JS.API.STREAM.NAMES", new Headers(), "")
                        .toString()
                        .contains("another JetStream cluster"));
    }

    private static String joined(String name, @Nullable NatsBroker seed, String remotes) {
        return "cluster { name: %1$s, listen: \"127.0.0.1:-1\", routes: [%2$s] }\ngateway { name: %1$s, listen: \"127.0.0.1:-1\", gateways: [%3$s] }"
                .formatted(name, seed == null ? "" : "\"" + seed.clusterUri() + '"', remotes);
    }

    @Test
    void shouldCarryOutARequestOnceThatComesFromAServerWithoutJetStream() {
        startAll("S1", "S2");
        cluster.start("S3", cluster.clusterBlock() + "jetstream: false");
        ClusterClient app = cluster.connect("S3");
        app.create("s", 2, "");
        app.publish("s", 1, 3);
        AtomicInteger requests = new AtomicInteger();

        cluster.await("a consumer", () -> {
            requests.incrementAndGet();
            return app.once(
                            "$JS.API.CONSUMER.CREATE.s",
                            new Headers(),
                            "{'stream_name':'s','config':{'inactive_threshold':600000000000}}")
                    .has("name");
        });

        assertThat(app.contents("s")).isEqualTo(texts(1, 3));
        assertThat(app.info("s").at("/state/consumer_count").asInt()).isBetween(1, requests.get());
    }

    @Test
    void shouldMirrorBetweenAClusterAndTheDomainOfALeafNode() {
        NatsBroker hub = cluster.start(
                "S1", cluster.clusterBlock() + domain("S1", "hub") + "leafnodes { listen: \"127.0.0.1:-1\" }");
        cluster.start("S2", cluster.clusterBlock() + domain("S2", "hub"));
        ClusterClient center = cluster.awaitHealthy().connect("S2");
        int port = hub.view().servers().leafNodeAddress().getPort();
        cluster.start(
                "E",
                domain("E", "edge") + "leafnodes { remotes: [{url: \"nats://app:app@127.0.0.1:" + port
                        + "\", account: APP}] }");
        ClusterClient edge = cluster.connect("E");
        edge.create("s", 1, "");
        edge.publish("s", 1, 3);
        cluster.await(
                "the other domain",
                () -> center.once("$JS.edge.API.STREAM.INFO.s", new Headers(), "")
                        .has("state"));

        center.ok(
                "STREAM.CREATE.up",
                "{'name':'up','num_replicas':2,'mirror':{'name':'s','external':{'api':'$JS.edge.API'}}}");
        center.makeLeader("up", "S2");
        edge.ok("STREAM.CREATE.down", "{'name':'down','mirror':{'name':'up','external':{'api':'$JS.hub.API'}}}");

        cluster.await("the way there and back", () -> edge.contents("down").equals(texts(1, 3)));
    }

    private String domain(String server, String name) {
        return "jetstream { store_dir: '" + cluster.storeOf(server) + "', domain: " + name + " }\n";
    }
}
