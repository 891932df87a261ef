package dev.natsbroker.broker.jetstream.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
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

/** A user is denied a consumer's message, on the consumer's server and on the others. */
@Tag("full")
class ClusteredDeniedDeliveryTest {
    private static final List<String> SERVERS = List.of("S1", "S2", "S3");
    private static final String CONF = """
            server_name: %s
            listen: "127.0.0.1:-1"
            http: "127.0.0.1:-1"
            jetstream { store_dir: '%s' }
            accounts { APP { jetstream: enabled, users: [{user: app, password: app},
              {user: limited, password: limited, permissions: {subscribe: {deny: "secret.x"}}}] } }
            %s""";

    @Test
    void shouldGoOnAndKeepTheMessageWhereverTheUserIs(@TempDir Path folder) throws Exception {
        try (ReplicatedCluster cluster = new ReplicatedCluster(folder)) {
            SERVERS.forEach(name ->
                    cluster.startWith(name, CONF.formatted(name, cluster.storeOf(name), cluster.clusterBlock())));
            ClusterClient owner = cluster.awaitHealthy().connect("S1");
            owner.ok("STREAM.CREATE.s", "{'name':'s','subjects':['secret.x','open.x']}");
            owner.publish("secret", "1");
            owner.publish("open", "2");

            for (String server : SERVERS) {
                ClusterClient limited = cluster.connect(server, "limited");
                for (String policy : List.of("explicit", "all", "none")) {
                    String name = server + policy;
                    owner.ok(
                            "CONSUMER.CREATE.s." + name,
                            "{'stream_name':'s','config':{'durable_name':'%s','ack_policy':'%s','max_deliver':1}}"
                                    .formatted(name, policy));

                    Message open = first(limited, name);
                    assertThat(new String(open.getData(), UTF_8)).isEqualTo("2");
                    if (!policy.equals("none")) {
                        open.ackSync(Await.LIMIT);
                    }
                    assertThat(limited.pull("s", name, "{\"no_wait\":true}")
                                    .nextMessage(Await.LIMIT)
                                    .getStatus()
                                    .getCode())
                            .isEqualTo(403);

                    Message secret = next(owner, name);
                    assertThat(secret.getSubject()).isEqualTo("secret.x");
                    assertThat(secret.metaData().deliveredCount()).isOne();
                }
            }
            assertThat(cluster.log())
                    .filteredOn(line -> line.contains("\"secret.x\" is not delivered"))
                    .hasSizeGreaterThanOrEqualTo(3);
            for (String asset : List.of("STREAM.%s.s", "CONSUMER.%s.s.S1all")) {
                owner.ask(
                        "$BROKER.API." + asset.formatted("SILENCE"),
                        new Headers(),
                        "{'kind':'permission_denied','reason':'meant so'}");
                assertThat(owner.ok(asset.formatted("INFO"), "").toString()).contains("meant so");
            }
        }
    }

    @Test
    void shouldGoOnBeyondTheLimitWhereverTheOnlyReaderIs(@TempDir Path folder) throws Exception {
        try (ReplicatedCluster cluster = new ReplicatedCluster(folder)) {
            SERVERS.forEach(name ->
                    cluster.startWith(name, CONF.formatted(name, cluster.storeOf(name), cluster.clusterBlock())));
            ClusterClient owner = cluster.awaitHealthy().connect("S1");
            owner.ok("STREAM.CREATE.s", "{'name':'s','storage':'memory','subjects':['secret.x','open.x']}");
            for (int i = 1; i <= 1_200; i++) {
                owner.publish(i % 200 == 0 ? "open" : "secret", Integer.toString(i));
            }

            for (String server : SERVERS) {
                ClusterClient limited = cluster.connect(server, "limited");
                for (String policy : List.of("all", "none")) {
                    String name = server + policy;
                    owner.ok(
                            "CONSUMER.CREATE.s." + name,
                            "{'stream_name':'s','config':{'durable_name':'%s','ack_policy':'%s'}}"
                                    .formatted(name, policy));

                    for (int i = 200; i <= 1_200; i += 200) {
                        Message open = i == 200 ? first(limited, name) : next(limited, name);
                        assertThat(open.getData()).asString(UTF_8).isEqualTo(Integer.toString(i));
                        open.ack();
                    }
                }
            }
        }
    }

    /** Pulls again after "no responders": the client's server may not yet know the subscription of a new consumer. */
    private static Message first(ClusterClient client, String consumer) {
        return client.cluster().retry(() -> {
            Message reply = next(client, consumer);
            if (reply != null && reply.isStatusMessage() && reply.getStatus().isNoResponders()) {
                throw new IOException("no responders for " + consumer);
            }
            return reply;
        });
    }

    private static Message next(ClusterClient client, String consumer) throws InterruptedException {
        return client.pull("s", consumer, "{\"batch\":1}").nextMessage(Await.LIMIT);
    }
}
