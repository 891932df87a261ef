package dev.natsbroker.broker.jetstream.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A client that is faster than its cluster, as when an application and its servers start together. */
@Tag("full")
class FirstRequestTest {
    private static final String STREAM = """
            {"name":"s","num_replicas":2,"metadata":{"broker.dead_letter":"dead"}}""";

    @ParameterizedTest
    @CsvSource({"S1, S2", "S2, S1"})
    void shouldKeepItsPermissionsWhicheverServerBecomesTheLeader(String first, String second, @TempDir Path folder)
            throws Exception {
        try (ReplicatedCluster cluster = new ReplicatedCluster(folder)) {
            start(cluster, first);
            Connection client = cluster.connect(first).connection();
            Subscription inbox = client.subscribe("inbox");
            client.publish("$JS.API.STREAM.CREATE.s", "inbox", STREAM.getBytes(UTF_8));
            client.flush(Await.LIMIT);

            start(cluster, second);

            Message response = inbox.nextMessage(Await.LIMIT);
            assertThat(response).as(String.join("\n", cluster.log())).isNotNull();
            assertThat(response.getData()).asString(UTF_8).contains("\"did_create\":true");
        }
    }

    /** The election timeout gives the request half a minute. */
    private static void start(ReplicatedCluster cluster, String name) {
        cluster.startWith(name, """
                server_name: %s
                listen: "127.0.0.1:-1"
                jetstream { store_dir: '%s', election_timeout: "10s" }
                accounts {
                  APP { jetstream: enabled, users: [{user: app, password: app}] }
                  SYS {}
                }
                system_account: SYS
                %s
                """.formatted(name, cluster.storeOf(name), cluster.clusterBlock()));
    }
}
