package dev.natsbroker.broker.jetstream.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Subscription;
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
    void shouldGoOnAndWarnOnTheServerOfTheUser(@TempDir Path folder) throws Exception {
        try (ReplicatedCluster cluster = new ReplicatedCluster(folder)) {
            SERVERS.forEach(name ->
                    cluster.startWith(name, CONF.formatted(name, cluster.storeOf(name), cluster.clusterBlock())));
            ClusterClient owner = cluster.awaitHealthy().connect("S1");
            owner.ok("STREAM.CREATE.s", "{'name':'s','subjects':['secret.x','open.x']}");
            owner.publish("secret", "1");
            owner.publish("open", "2");

            for (String server : SERVERS) {
                owner.consumer("s", server);
                Subscription inbox = cluster.connect(server, "limited").pull("s", server, "{\"batch\":2}");

                assertThat(new String(inbox.nextMessage(Await.LIMIT).getData(), UTF_8))
                        .isEqualTo("2");
                assertThat(owner.ok("CONSUMER.INFO.s." + server, "")
                                .path("num_ack_pending")
                                .asInt())
                        .isEqualTo(2);
            }
            assertThat(cluster.log())
                    .filteredOn(line -> line.contains("\"secret.x\" is not delivered"))
                    .hasSize(3);
        }
    }
}
