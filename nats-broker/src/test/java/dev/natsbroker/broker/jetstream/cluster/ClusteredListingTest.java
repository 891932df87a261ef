package dev.natsbroker.broker.jetstream.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import io.nats.client.impl.Headers;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

@Tag("full")
class ClusteredListingTest {
    @Test
    void shouldListThroughEveryServerAfterAChangeOfLeader(@TempDir Path folder) throws Exception {
        try (ReplicatedCluster cluster = ReplicatedCluster.of(folder, 3)) {
            ClusterClient client = cluster.connect("S1");
            client.create("s", 3, "");
            client.consumer("s", "c");
            client.publish("s", "first");
            client.publish("s", "second");
            cluster.await(
                    "a delivery",
                    () -> client.pull("s", "c", "1").nextMessage(Await.LIMIT).isJetStream());
            assertThat(list(client, "CONSUMER.PENDING.s.c").path("total").asInt())
                    .isOne();

            client.makeLeader("s", cluster.otherThan(client.leaderOf("s")));

            for (String server : cluster.names()) {
                ClusterClient other = cluster.connect(server);
                assertThat(list(other, "CONSUMER.PENDING.s.c")
                                .at("/messages/0/seq")
                                .asInt())
                        .isOne();
                assertThat(list(other, "STREAM.SUBJECTS.s")
                                .at("/tokens/0/messages")
                                .asInt())
                        .isEqualTo(2);
                assertThat(ClusterClient.codeOf(list(other, "CONSUMER.PENDING.unknown.c")))
                        .isEqualTo(10059);
            }
        }
    }

    private static JsonNode list(ClusterClient client, String what) {
        return client.ask("$JS.API." + what, new Headers(), "");
    }
}
