package dev.natsbroker.broker.jetstream.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The user's permissions, the stream that captures a subject, and the server that handles the request are on different servers. */
@Tag("full")
class ClusteredIndirectPublishingTest {
    private static final List<String> SERVERS = List.of("S1", "S2", "S3");
    private static final String CONF = """
            server_name: %s
            listen: "127.0.0.1:-1"
            http: "127.0.0.1:-1"
            jetstream { store_dir: '%s' }
            accounts { APP { jetstream: enabled, users: [{user: app, password: app},
              {user: limited, password: limited, permissions: {publish: {deny: orders}}}] } }
            %s""";

    @Test
    void shouldKeepAUserOfAnyServerFromAnotherStream(@TempDir Path folder) throws Exception {
        try (ReplicatedCluster cluster = new ReplicatedCluster(folder)) {
            SERVERS.forEach(name ->
                    cluster.startWith(name, CONF.formatted(name, cluster.storeOf(name), cluster.clusterBlock())));
            ClusterClient owner = cluster.awaitHealthy().connect("S1");
            owner.ok("STREAM.CREATE.orders", "{'name':'orders'}");
            owner.ok("STREAM.CREATE.team", "{'name':'team'}");
            cluster.awaitHealthy();

            for (String server : SERVERS) {
                ClusterClient limited = cluster.connect(server, "limited");
                assertThat(limited.api(
                                        "STREAM.UPDATE.team",
                                        "{'name':'team','republish':{'src':'team','dest':'orders'}}")
                                .toString())
                        .contains("needs the permission");
                assertThat(limited.api("CONSUMER.CREATE.team.c", consumer("orders"))
                                .toString())
                        .contains("needs the permission");
                limited.ok("CONSUMER.CREATE.team.c", consumer("events"));
                cluster.await(server + " refuses the reply subject", () -> {
                    limited.connection().publish("$JS.API.INFO", "orders", new byte[0]);
                    return String.valueOf(limited.connection().getLastError()).contains("Reply of \"orders\"");
                });
            }

            owner.ok("CONSUMER.CREATE.team.c", consumer("orders"));
            ClusterClient.Backup backup = owner.backUp("team");
            owner.ok("STREAM.DELETE.team", "");
            cluster.connect("S2", "limited").restore("team", backup);
            assertThat(ClusterClient.codeOf(owner.api("STREAM.INFO.team", ""))).isEqualTo(10059);
            owner.restore("team", backup);
            owner.ok("CONSUMER.INFO.team.c", "");
        }
    }

    private static String consumer(String deliverSubject) {
        return "{'stream_name':'team','config':{'durable_name':'c','deliver_subject':'" + deliverSubject + "'}}";
    }
}
