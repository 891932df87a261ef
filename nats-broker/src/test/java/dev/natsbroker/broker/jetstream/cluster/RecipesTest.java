package dev.natsbroker.broker.jetstream.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.transport.TlsFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows each recipe of docs/recipes.md while a client publishes, which repeats a message with its id until that is acknowledged. */
@Tag("full")
class RecipesTest {
    private static final List<String> SERVERS = List.of("S1", "S2", "S3");

    private final AtomicInteger acknowledged = new AtomicInteger();
    private final AtomicBoolean isDone = new AtomicBoolean();

    @TempDir
    private Path folder;

    private ReplicatedCluster cluster;
    private CompletableFuture<Void> traffic;

    @BeforeEach
    void create() {
        cluster = new ReplicatedCluster(folder);
    }

    @AfterEach
    void stop() {
        isDone.set(true);
        cluster.close();
    }

    @Test
    void shouldChangeThePasswordOfTheRoutes() {
        ClusterClient client = startCluster("authorization { user: route, password: old }");

        reloadAll("authorization { user: route, password: new }");

        restart("S3", "authorization { user: route, password: new }");
        assertHasAllMessages(client);
    }

    @Test
    void shouldChangeTheCertificateAuthority() throws Exception {
        Path oldCa = TlsFiles.path("peer-ca.pem");
        Path newCa = TlsFiles.path("next-peer-ca.pem");
        Path both = Files.writeString(folder.resolve("both.pem"), Files.readString(oldCa) + Files.readString(newCa));
        ClusterClient client = startCluster(tls("peer", oldCa));

        reloadAll(tls("peer", both));
        restart("S2", tls("next-peer", both));
        reloadAll(tls("next-peer", both));
        reloadAll(tls("next-peer", newCa));

        restart("S3", tls("next-peer", newCa));
        assertHasAllMessages(client);
    }

    @Test
    void shouldFailOverToAMirrorAndBack() {
        NatsBroker hub = startSite("backup", "leafnodes { listen: '127.0.0.1:-1' }");
        String remote = "leafnodes { remotes: [{url: 'nats://app:app@127.0.0.1:%d', account: APP}] }"
                .formatted(hub.leafNodeUri().getPort());
        startSite("main", remote);
        ClusterClient main = cluster.connect("main");
        ClusterClient backup = cluster.connect("backup");
        main.create("s", 1, "");
        backup.ok("STREAM.CREATE.s", mirrorOf("main"));
        publishTo(backup);
        handOver(main, backup);
        cluster.stop("main");
        awaitTraffic();

        startSite("main", remote);
        main = cluster.connect("main");
        main.ok("STREAM.DELETE.s", "");
        main.ok("STREAM.CREATE.s", mirrorOf("backup"));
        handOver(backup, main);

        assertHasAllMessages(main);
    }

    private NatsBroker startSite(String domain, String leafNodes) {
        return cluster.startWith(domain, """
        server_name: %1$s
        listen: "127.0.0.1:-1"
        jetstream { store_dir: '%2$s', domain: %1$s }
        accounts { APP { jetstream: enabled, users: [{user: app, password: app}] } }
        %3$s""".formatted(domain, cluster.storeOf(domain), leafNodes));
    }

    private static String mirrorOf(String domain) {
        return "{'name':'s','duplicate_window':120000000000,'mirror':{'name':'s','external':{'api':'$JS.%s.API'}}}"
                .formatted(domain);
    }

    private void handOver(ClusterClient origin, ClusterClient mirror) {
        origin.ok("STREAM.UPDATE.s", "{'name':'s','subjects':['closed.s']}");
        cluster.await("the mirror", () -> lastSequence(mirror) == lastSequence(origin));
        long last = lastSequence(mirror);
        mirror.update("s", 1, "");
        assertThat(mirror.publish(
                                "s", ClusterClient.texts((int) last, (int) last).get(0))
                        .path("seq")
                        .asLong())
                .as("a repeat")
                .isEqualTo(last);
        awaitTraffic();
    }

    private static long lastSequence(ClusterClient site) {
        return site.ok("STREAM.INFO.s", "").at("/state/last_seq").asLong();
    }

    private static String tls(String certificate, Path authorities) {
        return "tls { cert_file: '%s', key_file: '%s', ca_file: '%s', timeout: 60 }"
                .formatted(TlsFiles.path(certificate + ".pem"), TlsFiles.path(certificate + "-key.pem"), authorities);
    }

    private String clusterWith(String settings) {
        return cluster.clusterBlock().replace("name: C1,", "name: C1, " + settings + ',');
    }

    private ClusterClient startCluster(String settings) {
        SERVERS.forEach(name -> cluster.start(name, clusterWith(settings)));
        ClusterClient client = cluster.awaitHealthy().connect("S1");
        client.create("s", 3, "");
        publishTo(client);
        return client;
    }

    private void reloadAll(String settings) {
        SERVERS.forEach(name -> cluster.reload(name, clusterWith(settings)));
        cluster.awaitHealthy();
        awaitTraffic();
    }

    /** Open routes are not checked again, so only a new one shows that the servers agree. */
    private void restart(String name, String settings) {
        cluster.stop(name);
        cluster.start(name, clusterWith(settings));
        cluster.awaitHealthy();
        awaitTraffic();
    }

    private void publishTo(ClusterClient client) {
        traffic = CompletableFuture.runAsync(
                () -> {
                    for (int next = 1; !isDone.get(); next++) {
                        client.publish("s", next, next);
                        acknowledged.set(next);
                    }
                },
                task -> new Thread(task).start());
        awaitTraffic();
    }

    private void awaitTraffic() {
        int before = acknowledged.get();
        cluster.await("further messages", () -> acknowledged.get() > before + 10 || traffic.isDone());
    }

    private void assertHasAllMessages(ClusterClient client) {
        isDone.set(true);
        traffic.join();
        assertThat(client.contents("s")).isEqualTo(ClusterClient.texts(1, acknowledged.get()));
    }
}
