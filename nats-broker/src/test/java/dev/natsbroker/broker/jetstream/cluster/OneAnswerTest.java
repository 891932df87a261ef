package dev.natsbroker.broker.jetstream.cluster;

import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.codeOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Subscription;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Accounts without JetStream in a cluster whose routes name a server twice. */
@Tag("full")
class OneAnswerTest {
    private static final String CONF = """
            server_name: %s
            listen: "127.0.0.1:-1"
            jetstream { store_dir: '%s' }
            accounts {
              APP { jetstream: enabled, users: [{user: app, password: app}], exports: [{ service: "$JS.API.>", response_type: stream }] }
              SHOP { users: [{user: shop, password: shop}], imports: [{ service: { account: APP, subject: "$JS.API.>" } }] }
              NONE { users: [{user: none, password: none}] }
            }
            cluster { name: C1, listen: "127.0.0.1:-1", routes: [%s] }
            """;

    @Test
    void shouldAnswerEachRequestOnce(@TempDir Path folder) throws InterruptedException {
        try (ReplicatedCluster cluster = new ReplicatedCluster(folder)) {
            int port = cluster.startWith("S2", CONF.formatted("S2", cluster.storeOf("S2"), ""))
                    .clusterUri()
                    .getPort();
            // The founder is the first by name, and has to count these as one.
            String routes = "\"nats://%s:%d\"";
            cluster.startWith(
                    "S1",
                    CONF.formatted(
                            "S1",
                            cluster.storeOf("S1"),
                            Stream.of("127.0.0.1", "127.0.0.1", "localhost", "a:b@127.0.0.1", "c:d@127.0.0.1")
                                    .map(host -> routes.formatted(host, port))
                                    .collect(Collectors.joining(","))));
            cluster.awaitHealthy().connect("S1").create("s", 2, "");

            for (String server : cluster.names()) {
                assertThat(answers(cluster.connect(server, "shop"))).containsExactly(0);
                assertThat(answers(cluster.connect(server, "none"))).containsExactly(10039);
            }
        }
    }

    /** The error codes; a second answer would have come while the next requests are answered. */
    private static List<Integer> answers(ClusterClient client) throws InterruptedException {
        Subscription inbox = client.connection().subscribe(client.connection().createInbox());
        client.connection().publish("$JS.API.STREAM.INFO.s", inbox.getSubject(), new byte[0]);
        List<Integer> codes = new ArrayList<>();
        do {
            codes.add(codeOf(GoJson.tree(inbox.nextMessage(Await.LIMIT).getData())));
            client.api("STREAM.INFO.s", "");
            client.api("STREAM.NAMES", "");
        } while (inbox.getPendingMessageCount() > 0);
        return codes;
    }
}
