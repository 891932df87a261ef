package dev.natsbroker.broker.jetstream.cluster;

import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.codeOf;
import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.config;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The errors are those of nats-server 2.15.1. */
@Tag("full")
class HaAssetsTest {
    @AutoClose
    private final ReplicatedCluster cluster;

    HaAssetsTest(@TempDir Path folder) {
        cluster = new ReplicatedCluster(folder);
        for (String name : List.of("S1", "S2", "S3")) {
            String limit = name.equals("S3") ? "limits { max_ha_assets: 3 }" : "";
            cluster.start(
                    name,
                    cluster.clusterBlock()
                            + "jetstream { store_dir: '%s', %s }".formatted(cluster.storeOf(name), limit));
        }
        cluster.awaitHealthy();
    }

    @Test
    void shouldLimitTheReplicatedStreamsAndConsumersOfOneServer() {
        ClusterClient client = cluster.connect("S1");
        client.create("a", 3, "");
        client.create("b", 3, "");
        client.consumer("a", "first");

        assertThat(codeOf(durable(client, "a", "second"))).isEqualTo(10023);
        cluster.names().forEach(server -> awaitAssets(server, 3));
        assertThat(codeOf(durable(client, "b", "second"))).isEqualTo(10023);
        assertThat(client.api("STREAM.CREATE.c", config("c", 3, ""))
                        .at("/error/description")
                        .asString())
                .startsWith("no suitable peers for placement, miscellaneous issue");

        client.create("pair", 2, "");
        assertThat(client.serversOf("pair")).containsExactly("S1", "S2");
        client.create("single", 1, "'placement':{'tags':['is:S3']}");
        client.ok("CONSUMER.CREATE.a", "{'stream_name':'a','config':{}}");
        client.consumer("a", "first");
        client.update("a", 3, "'description':'changed'");

        client.ok("STREAM.DELETE.b", "");
        cluster.await("a place", () -> codeOf(durable(client, "a", "second")) == 0);
    }

    private static JsonNode durable(ClusterClient client, String stream, String name) {
        return client.api(
                "CONSUMER.CREATE." + stream + '.' + name,
                "{'stream_name':'%s','config':{'durable_name':'%s'}}".formatted(stream, name));
    }

    private void awaitAssets(String server, int count) {
        cluster.await(
                count + " assets on " + server,
                () -> cluster.page(server, "/jsz").path("ha_assets").asInt() == count + 1);
    }
}
