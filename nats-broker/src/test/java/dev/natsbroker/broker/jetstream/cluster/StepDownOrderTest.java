package dev.natsbroker.broker.jetstream.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client of the server FAR publishes without a reply subject. Its route to the old leader is slow, and all other routes are fast. */
@Tag("full")
class StepDownOrderTest {
    private static final Duration INTERVAL = Duration.ofMillis(5);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldKeepTheOrderOfPublishesThatReachTheOldLeaderLate(boolean hasJetStream, @TempDir Path folder)
            throws Exception {
        try (ReplicatedCluster cluster = new ReplicatedCluster(folder)) {
            int port = start(cluster, "OLD", true, "");
            try (DelayedLink link = new DelayedLink(port)) {
                int far = start(cluster, "FAR", hasJetStream, "'nats://127.0.0.1:" + link.port() + "'");
                NatsBroker old = cluster.server("OLD");
                cluster.await( // otherwise NEXT would tell them each other's own address
                        "all routes on the slow line",
                        () -> old.view().servers().routes(false).size()
                                == old.options().cluster().poolSize() + 1);
                start(cluster, "NEXT", true, "'nats://127.0.0.1:%d', 'nats://127.0.0.1:%d'".formatted(port, far));
                ClusterClient admin = cluster.connect("OLD");
                String config = ClusterClient.config("s", 2, "'placement':{'tags':['near:true']}");
                cluster.await("a stream", () -> ClusterClient.codeOf(admin.api("STREAM.CREATE.s", config)) == 0);
                admin.makeLeader("s", "OLD");
                ClusterClient client = cluster.connect("FAR");
                client.publish("s", 1, 1);
                link.roundTripOf(" s.x ", Duration.ofMillis(600));

                CompletableFuture<Void> stepDown =
                        CompletableFuture.runAsync(() -> admin.makeLeader("s", "NEXT"), Thread::startVirtualThread);
                int last = publishThroughout(stepDown, client.connection());

                stepDown.join();
                cluster.await(
                        "all messages",
                        () -> admin.info("s").at("/state/messages").asInt() >= last);
                assertThat(cluster.connect("NEXT").contents("s")).isEqualTo(ClusterClient.texts(1, last));
            }
        }
    }

    /** Returns the number of the last message. Some follow the change, because those could overtake the others. */
    private static int publishThroughout(CompletableFuture<?> change, Connection connection) throws Exception {
        int number = 1;
        for (int after = 0; after < 50; after += change.isDone() ? 1 : 0) {
            number++;
            connection.publish("s.x", ("message-" + number).getBytes(UTF_8));
            LockSupport.parkNanos(INTERVAL.toNanos());
        }
        connection.flush(Await.LIMIT);
        return number;
    }

    /** Returns the port for routes. */
    private static int start(ReplicatedCluster cluster, String name, boolean hasJetStream, String routes) {
        String jetStream = "jetstream { store_dir: '%s', election_timeout: '3s' }".formatted(cluster.storeOf(name));
        String config = """
                server_name: %s
                server_tags: ["near:%s"]
                listen: "127.0.0.1:-1"
                %s
                accounts {
                  APP { jetstream: enabled, users: [{user: app, password: app}] }
                  SYS {}
                }
                system_account: SYS
                cluster { name: C1, listen: "127.0.0.1:-1", routes: [%s] }
                """.formatted(name, !name.equals("FAR"), hasJetStream ? jetStream : "", routes);
        return cluster.startWith(name, config).clusterUri().getPort();
    }
}
