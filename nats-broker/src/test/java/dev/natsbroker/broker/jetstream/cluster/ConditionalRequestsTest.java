package dev.natsbroker.broker.jetstream.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import io.nats.client.impl.Headers;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Updates that name a revision, and resets that never move forward. */
@Tag("full")
class ConditionalRequestsTest {
    private static final int OUTDATED = 11004;
    private static final String CONSUMER =
            "{'stream_name':'s','config':{'durable_name':'c','ack_policy':'explicit','filter_subjects':[%s]}}";
    private static final String CONF = """
            server_name: %s
            listen: "127.0.0.1:-1"
            http: "127.0.0.1:-1"
            jetstream { store_dir: '%s' }
            accounts { APP { jetstream: enabled, users: [{user: app, password: app},
              {user: limited, password: limited, permissions: {publish: {deny: "$JS.API.CONSUMER.RESET.>"}}}] } }
            %s""";

    @Test
    void shouldUndoNothingThatItsSenderHasNotSeen(@TempDir Path folder) throws Exception {
        try (ReplicatedCluster cluster = new ReplicatedCluster(folder)) {
            List<String> servers = List.of("S1", "S2", "S3");
            servers.forEach(name ->
                    cluster.startWith(name, CONF.formatted(name, cluster.storeOf(name), cluster.clusterBlock())));
            ClusterClient client = cluster.awaitHealthy().connect("S1");
            String stream = "{'name':'s','num_replicas':3,'subjects':['a.x','b.x','c.x'],'description':'%s'}";
            client.ok("STREAM.CREATE.s", stream.formatted(""));
            client.ok("CONSUMER.CREATE.s.c", CONSUMER.formatted("'a.x'"));

            for (String leader : servers) {
                Headers ofStream = basedOn(client, "STREAM.INFO.s");
                Headers ofConsumer = basedOn(client, "CONSUMER.INFO.s.c");
                client.makeLeader("s", leader);
                assertOneWins(i -> client.ask("$JS.API.STREAM.UPDATE.s", ofStream, stream.formatted(leader + i)));
                assertOneWins(i -> update(client, ofConsumer, "'a.x','" + leader + i + "'"));
            }
            assertRewinds(client, cluster.connect("S2", "limited"));
        }
    }

    private static Headers basedOn(ClusterClient client, String info) {
        assertThat(client.ok(info, "").toString()).doesNotContain("revision");
        JsonNode shown = client.ask("$JS.API." + info, new Headers().put("Broker-Show-Revision", "true"), "");
        return new Headers()
                .put("Broker-Expected-Revision", shown.get("revision").asString());
    }

    private static void assertOneWins(IntFunction<JsonNode> update) {
        var updates = IntStream.range(0, 3)
                .mapToObj(i -> CompletableFuture.supplyAsync(() -> update.apply(i), task -> new Thread(task).start()))
                .toList();
        assertThat(updates)
                .map(each -> each.join().at("/error/err_code").asInt(0))
                .containsExactlyInAnyOrder(0, OUTDATED, OUTDATED);
    }

    private static void assertRewinds(ClusterClient client, ClusterClient limited) throws Exception {
        List.of("a.x", "b.x", "c.x", "a.x").forEach(subject -> client.ask(subject, new Headers(), ""));
        client.ok("CONSUMER.RESET.s.c", "{'seq':4}");
        assertThat(client.pull("s", "c", "{\"batch\":1}").nextMessage(Await.LIMIT))
                .isNotNull();

        assertThat(reset(client, "5").path("reset_seq").asInt())
                .as("the unacknowledged one")
                .isEqualTo(4);
        assertThat(reset(client, "-1").has("error")).isTrue();
        JsonNode denied = update(limited, rewind("1"), "'a.x','b.x'");
        assertThat(denied.has("rewound")).isFalse();
        assertThat(denied.path("num_pending").asInt()).isOne();
        JsonNode permitted = update(client, rewind("1"), "'a.x','b.x','c.x'");
        assertThat(permitted.has("rewound")).isTrue();
        assertThat(permitted.path("num_pending").asInt()).isEqualTo(2);
        assertThat(reset(client, "1").path("reset_seq").asInt()).isOne();
        assertThat(reset(client, "3").path("reset_seq").asInt()).isOne();
    }

    private static JsonNode update(ClusterClient client, Headers headers, String subjects) {
        return client.ask("$JS.API.CONSUMER.CREATE.s.c", headers, CONSUMER.formatted(subjects));
    }

    private static JsonNode reset(ClusterClient client, String sequence) {
        return client.ask("$JS.API.CONSUMER.RESET.s.c", rewind(sequence), "");
    }

    private static Headers rewind(String sequence) {
        return new Headers().put("Broker-Rewind", sequence);
    }
}
