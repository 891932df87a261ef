package dev.natsbroker.broker.jetstream.cluster;

import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.codeOf;
import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.texts;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.ServerUrl;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.BrokerClock;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three real servers fail in one way after the other. Each time the test does what the finding says, until no server has one. */
@Tag("full")
class ClusterFindingsTest {
    /** The disk waits with each file whose path matches such a pattern, until its future completes. */
    private final Map<String, CompletableFuture<Void>> slowPaths = new ConcurrentHashMap<>();

    private ReplicatedCluster cluster;
    private ClusterClient app;
    private ClusterClient operator;

    @BeforeEach
    void start(@TempDir Path folder) {
        cluster = ReplicatedCluster.withShortElections(folder, 3, slowDisk());
        app = cluster.connect("S1");
        operator = cluster.connect("S1", "sys");
        app.create("jobs", 3, "");
        app.publish("jobs", 1, 10);
    }

    @AfterEach
    void stop() {
        slowPaths.values().forEach(end -> end.complete(null));
        cluster.close();
    }

    private Disk slowDisk() {
        Disk system = Disk.system();
        Thread test = Thread.currentThread(); // which starts the servers
        return (Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, (proxy, method, arguments) -> {
                    slowPaths.forEach((pattern, end) -> {
                        if (!test.equals(Thread.currentThread())
                                && arguments != null
                                && String.valueOf(arguments[0]).matches(pattern)) {
                            end.completeOnTimeout(null, Await.LIMIT.toSeconds(), TimeUnit.SECONDS)
                                    .join();
                        }
                    });
                    try {
                        return method.invoke(system, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private Map<String, String> remedies(String server, String query) {
        return cluster.page(server, "/findingsz" + query)
                .path("findings")
                .valueStream()
                .collect(Collectors.toMap(
                        finding -> finding.path("title").asString(),
                        finding -> finding.path("remedy").asString(),
                        (first, second) -> first));
    }

    private void expect(String server, String title, String remedy) {
        cluster.retry(() -> {
            Map<String, String> found = remedies(server, "");
            if (!found.getOrDefault(title, "").contains(remedy)) {
                throw new IllegalStateException("no '" + title + "' in " + found);
            }
            return found;
        });
    }

    private void expectNothing() {
        cluster.awaitHealthy();
        for (String server : cluster.names()) {
            cluster.retry(() -> {
                Map<String, String> found = remedies(server, "");
                if (!found.isEmpty()) {
                    throw new IllegalStateException(server + " has " + found);
                }
                return found;
            });
        }
    }

    /** The ports are random, so a server that has stopped is never at its old address again. */
    private void reloadWithoutOldRoutes() {
        for (String name : cluster.names()) {
            NatsBroker server = cluster.server(name);
            Set<Integer> ports = cluster.names().stream()
                    .map(each -> cluster.server(each).clusterUri().getPort())
                    .collect(Collectors.toSet());
            List<ServerUrl> routes = server.options().cluster().routes().stream()
                    .filter(route -> ports.contains(route.port()))
                    .toList();
            server.reload(server.options().toBuilder()
                    .cluster(options -> options.routes(routes))
                    .build());
        }
    }

    private void remove(String server) {
        operator.ok("SERVER.REMOVE", "{'peer':'" + server + "'}");
    }

    private void createOnS3(String stream) {
        app.create(stream, 1, "'placement':{'tags':['is:S3']}");
        app.publish(stream, 1, 3);
    }

    @Test
    void shouldFindEachLostServerUntilItIsStarted() {
        createOnS3("single");
        expectNothing();
        assertThat(cluster.page("S1", "/findingsz").path("peers").toString()).isEqualTo("[\"S2\",\"S3\"]");

        cluster.stop("S3");
        expect("S1", "Server S3 is down", "Start it");
        expect("S1", "Stream single has no leader", "Start a majority of its servers");
        expect("S1", "Stream jobs lacks its replica on S3", "Start that server");
        assertThat(remedies("S1", "?acc=APP")).containsKey("Stream single has no leader");
        assertThat(remedies("S1", "?acc=SMALL").keySet()).noneMatch(title -> title.startsWith("Stream"));

        cluster.stop("S2");
        expect("S1", "Server S1 has no meta leader", "Start a majority of the JetStream servers");
        expect("S1", "Server S1 has no meta leader", "repair the link between that leader and S1");
        expect("S1", "Stream jobs has no leader", "Start a majority of its servers");
        assertThat(remedies("S1", "?acc=APP")).containsKey("JetStream is impaired on server S1");

        CompletableFuture<Void> meta = new CompletableFuture<>();
        CompletableFuture<Void> streams = new CompletableFuture<>();
        slowPaths.put(".*S3.*\\Wmeta\\Wlog.*", meta);
        slowPaths.put(".*S3.*\\W\\d+\\Wdata\\Wmanifest", streams);
        cluster.start("S2");
        cluster.start("S3");
        expect("S3", "Server S3 is not current with its cluster", "Wait for it to catch up");
        meta.complete(null);
        expect(
                "S3",
                "Stream jobs has a lagging replica on S3",
                "If it does not catch up, check the findings, the disk");
        streams.complete(null);
        expectNothing();
        assertThat(remedies("S1", "?acc=APP")).isEmpty();
        assertThat(app.contents("single")).isEqualTo(texts(1, 3));
    }

    @Test
    void shouldFindWhatALostServerLeavesUntilItIsReplaced() {
        createOnS3("single");
        app.consumer("jobs", "worker");
        app.consumeUpTo("jobs", "worker", 10);
        app.create("lowered", 3, "");
        cluster.stop("S3");
        expect("S1", "Server S3 is down", "If it is gone for good, see \"JetStream clusters\"");
        assertThat(remedies("S1", "").toString()).doesNotContain("peer-remove", "delete");

        remove("S3");
        reloadWithoutOldRoutes();
        expect("S1", "Stream jobs has 2 of 3 replicas", "Add such a server");
        expect("S2", "Stream lowered has 2 of 3 replicas", "lower num_replicas to 2");
        expect("S1", "Stream single has no leader", "delete the stream");

        app.update("lowered", 2, "");
        app.ok("STREAM.DELETE.single", "");
        cluster.start("S4");
        expectNothing();
        assertThat(app.serversOf("jobs")).containsExactlyInAnyOrder("S1", "S2", "S4");
        app.makeLeader("jobs", "S4");
        app.publish("jobs", 11, 12);
        assertThat(app.consumeUpTo("jobs", "worker", 12)).containsAll(texts(11, 12));
    }

    @Test
    void shouldLetARemovedServerJoinWithItsOldStoreWhenItStartsAgain() {
        createOnS3("single");
        createOnS3("deleted");
        cluster.stop("S3");
        remove("S3");
        app.ok("STREAM.DELETE.deleted", "");
        app.publish("jobs", 11, 20);
        cluster.await(
                "the loss of its vote",
                () -> cluster.log().stream().anyMatch(line -> line.contains("has removed server 'S3'")));

        cluster.start("S3");

        expectNothing();
        assertThat(cluster.log()).noneMatch(line -> line.contains("this server was removed"));
        assertThat(app.contents("single")).isEqualTo(texts(1, 3));
        assertThat(codeOf(app.api("STREAM.INFO.deleted", ""))).isEqualTo(10059);
        app.makeLeader("jobs", "S3");
        assertThat(app.contents("jobs")).isEqualTo(texts(1, 20));

        // One that is removed while it runs stays out, until it is restarted.
        app.ok("STREAM.DELETE.single", "");
        remove("S3");
        app.update("jobs", 2, "");
        for (String server : cluster.names()) {
            expect(
                    server,
                    "Server S3 runs, but was removed from the JetStream cluster",
                    "To have it join again, restart it");
        }
        cluster.await(
                "the loss of its vote",
                () -> cluster.log().stream()
                                .filter(line -> line.contains("has removed server 'S3'"))
                                .count()
                        > 1);
        cluster.stop("S3");
        cluster.start("S3");
        expectNothing();
        cluster.stop("S2");
        app.create("late", 2, ""); // needs the vote of S3
    }

    @Test
    void shouldCompareThePartitionsOfSeveralServersAndNameOneWithoutALeader() {
        for (int number : List.of(1, 2, 0)) {
            app.create("ORDERS-" + number, 1, """
                    'placement':{'tags':['is:S%d']},'storage':'memory',
                    'metadata':{'partition.of':'ORDERS','partition.number':'%d','partition.count':'3','partition.subjects':'orders.>'}""".formatted(number + 1, number));
        }
        expectNothing();

        app.publish("ORDERS-1", 1, 10_000);
        expect("S2", "Stream ORDERS has far more messages in partition 1 than in the others", "keys");

        cluster.stop("S3");
        expect("S1", "Partition 2 of ORDERS has no leader", "Start a majority");
        app.ok("STREAM.DELETE.ORDERS-1", "");
        expect("S1", "Stream ORDERS lacks partition 1", "backup");
    }

    @Test
    void shouldFindMovesThatCannotFinishAndMoveAReplicaOffAServerThatIsDown() {
        operator.ok("SERVER.EVACUATE", "{'peer':'S3'}");
        expect("S1", "Stream jobs cannot leave S3", "`$JS.API.STREAM.CANCEL_MOVE.jobs`");
        app.ok("STREAM.CANCEL_MOVE.jobs", "");
        expectNothing();

        app.create("single", 1, "'placement':{'tags':['is:S1']}");
        CompletableFuture<Void> copy = new CompletableFuture<>();
        slowPaths.put(".*S[23].*\\W\\d+\\Wdata\\Wmanifest", copy);
        app.update("single", 3, "");
        expect("S1", "Stream single has 1 of 3 replicas", "Wait for the copy");
        copy.complete(null);
        expectNothing();

        cluster.stop("S3");
        expect("S1", "Stream jobs lacks its replica on S3", "catches up by itself");

        cluster.start("S4");
        cluster.await("a spare server", () -> codeOf(app.api("STREAM.PEER.REMOVE.jobs", "{'peer':'S3'}")) == 0);
        cluster.await("the move", () -> !remedies("S1", "").containsKey("Stream jobs lacks its replica on S3"));
        cluster.start("S3");
        expectNothing();
        assertThat(app.serversOf("jobs")).containsExactlyInAnyOrder("S1", "S2", "S4");
    }

    @Test
    void shouldSayThatItIsCutOffAndNotCallTheStreamsOfOthersDead() throws IOException {
        app.create("near", 1, "'placement':{'tags':['is:S1']}");
        createOnS3("far");
        try (Socket refusing = new Socket()) {
            refusing.bind(new InetSocketAddress("127.0.0.1", 0));
            cluster.stop("S3");
            cluster.await("a meta leader that all will reach", () -> {
                operator.api("META.LEADER.STEPDOWN", "{'placement':{'preferred':'S2'}}");
                return cluster.page("S2", "/jsz")
                        .at("/meta_cluster/leader")
                        .asString("")
                        .equals("S2");
            });
            cluster.start(
                    "S3",
                    "cluster { name: C1, listen: '127.0.0.1:-1', advertise: '127.0.0.1:%d', routes: ['%s'] }"
                            .formatted(
                                    refusing.getLocalPort(),
                                    cluster.server("S2").clusterUri()));

            expect("S1", "Server S1 is cut off from S3", "Repair the network between the two");
            expect("S1", "Server S1 is cut off from S3", "step-down STREAM --preferred THIRD_SERVER");
            cluster.await(
                    "no dead stream",
                    () -> remedies("S1", "").keySet().stream()
                            .noneMatch(title -> title.endsWith("has no leader") || title.endsWith("is down")));

            cluster.connect("S2").publish("far", 4, 4);
            cluster.stop("S2");
            expect("S3", "Server S3 is cut off from S1", "Check the network of S3");
            expect("S3", "Stream near cannot be reached from S3", "Check the network of S3");
        }
    }

    @Test
    void shouldFindMissedMessagesOnAServerWhoseClockIsAhead() {
        cluster.start("S4", new HourAhead());
        cluster.awaitHealthy();
        app.create("small", 1, "'max_msgs':1,'placement':{'tags':['is:S4']}");
        app.consumer("small", "worker");

        app.publish("small", 1, 3);

        cluster.await("the finding", () -> remedies("S4", "").toString().contains("has missed 2 messages"));
    }

    private static final class HourAhead implements BrokerClock {
        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public Instant now() {
            return BrokerClock.system().now().plus(Duration.ofHours(1));
        }
    }
}
