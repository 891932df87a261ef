package dev.natsbroker.broker.jetstream.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What needs real routes: the permissions of another server's client, a dead letter above {@code max_payload}, and a backup. */
@Tag("full")
class ClusteredDeadLettersTest {
    private static final int LARGE = (1 << 20) - 100;
    private static final List<String> SERVERS = List.of("S1", "S2", "S3");
    private static final String CONSUMER =
            "{'stream_name':'s','config':{'durable_name':'c','ack_policy':'explicit','ack_wait':3600000000000,"
                    + "'max_ack_pending_per_subject':[{'max_ack_pending':1}],'metadata':{'broker.dead_letter':'dead'}}}";
    private static final String CONF = """
        server_name: %s
        listen: "127.0.0.1:-1"
        http: "127.0.0.1:-1"
        jetstream { store_dir: '%s' }
        accounts { APP { jetstream: enabled, users: [{user: app, password: app},
            {user: limited, password: limited, permissions: {publish: {deny: dead}}}] } }
        %s""";

    @Test
    void shouldCheckPermissionsAndKeepHeldAndDeferredMessagesInABackup(@TempDir Path folder) throws Exception {
        try (ReplicatedCluster cluster = new ReplicatedCluster(folder)) {
            SERVERS.forEach(name ->
                    cluster.startWith(name, CONF.formatted(name, cluster.storeOf(name), cluster.clusterBlock())));
            ClusterClient client = cluster.awaitHealthy().connect("S1");
            client.ok("STREAM.CREATE.s", "{'name':'s','num_replicas':3,'retention':'workqueue'}");
            for (String server : SERVERS) {
                assertThat(cluster.connect(server, "limited")
                                .api("CONSUMER.CREATE.s.c", CONSUMER)
                                .toString())
                        .contains("needs the permission");
                cluster.connect(server).ok("CONSUMER.CREATE.s.c", CONSUMER);
            }
            client.connection().request("s", new byte[LARGE], Await.LIMIT);
            client.once("s", new Headers(), "second");
            next(client).term();
            cluster.await("one is held and one deferred", () -> {
                client.pull("s", "c", "{\"no_wait\":true}");
                return client.ok("CONSUMER.INFO.s.c", "")
                        .toString()
                        .contains("\"num_deferred\":1,\"num_dead_letters_held\":1");
            });

            ClusterClient.Backup backup = client.backUp("s");
            client.ok("STREAM.DELETE.s", "");
            cluster.connect("S2", "limited").restore("s", backup);
            assertThat(ClusterClient.codeOf(client.api("STREAM.INFO.s", ""))).isEqualTo(10059);
            client.restore("s", backup);
            cluster.await(
                    "it is on three servers",
                    () -> !client.info("s").path("cluster").has("desired"));
            client.ok("STREAM.CREATE.dead", "{'name':'dead','num_replicas':3}");
            client.makeLeader("dead", cluster.otherThan(client.leaderOf("s")));

            Message second = next(client);
            assertThat(second.getData()).asString().isEqualTo("second");
            second.ack();
            client.once("$BROKER.API.REDRIVE.START.dead", new Headers(), "");
            assertThat(next(client).getData()).hasSize(LARGE);
        }
    }

    private static Message next(ClusterClient client) {
        return client.cluster().retry(() -> {
            Message message = client.pull("s", "c", "{\"expires\":200000000}").nextMessage(Await.LIMIT);
            if (message.isStatusMessage()) {
                throw new IOException(message.getStatus().toString());
            }
            return message;
        });
    }
}
