package dev.natsbroker.broker.jetstream.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.meta.Assignment;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.peer.Codec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A server is evacuated before there is another one for its streams. */
@Tag("full")
class EvacuationTest {
    @Test
    void shouldMoveAStreamOnceThereIsAServerForIt(@TempDir Path folder) {
        try (ReplicatedCluster cluster = ReplicatedCluster.of(folder, 3)) {
            ClusterClient app = cluster.connect("S1");
            cluster.await(
                    "a place for the stream",
                    () -> !app.api("STREAM.CREATE.s", ClusterClient.config("s", 3, ""))
                            .has("error"));
            app.publish("s", 1, 3);
            cluster.connect("S1", "sys").ok("SERVER.EVACUATE", "{'peer':'S2'}");
            assertThat(app.serversOf("s")).containsExactly("S1", "S2", "S3");

            cluster.start("S4");

            cluster.await("the move", () -> app.serversOf("s").equals(Set.of("S1", "S3", "S4")));
            assertThat(app.contents("s")).isEqualTo(ClusterClient.texts(1, 3));
        }
    }

    @Test
    void shouldShowWhatAMoveWaitsFor(@TempDir Path folder) {
        try (ReplicatedCluster cluster = ReplicatedCluster.of(folder, 3)) {
            ClusterClient app = cluster.connect("S1");
            app.create("s", 1, "");
            String holder = app.leaderOf("s");
            cluster.stop(holder);
            ClusterClient sys = cluster.connect(cluster.otherThan(holder), "sys");
            List<JsonNode> operations = new ArrayList<>();

            sys.ok("SERVER.EVACUATE", "{'peer':'" + holder + "'}");

            cluster.await("a move that has failed once", () -> {
                operations.clear();
                cluster.names()
                        .forEach(server ->
                                cluster.page(server, "/jsz").path("operations").forEach(operations::add));
                return operations.stream()
                        .anyMatch(operation ->
                                !operation.path("last_error").asString().isEmpty());
            });
            assertThat(operations).singleElement().satisfies(operation -> {
                assertThat(operation.path("kind").asString()).isEqualTo("move");
                assertThat(operation.path("stream").asString()).isEqualTo("s");
                assertThat(operation.path("state").asString()).isIn("queued", "copying_messages", "retrying");
                assertThat(operation.path("age").asLong()).isPositive();
                assertThat(operation.has("state_age")).isTrue();
                assertThat(operation.path("waits_for").asString()).isNotEmpty();
            });
        }
    }

    @Test
    void shouldReadAStreamOfAnOlderCatalog() {
        StreamRecord stream = new StreamRecord(
                "A",
                Instant.EPOCH,
                StreamConfig.builder().name("s").build(),
                new Assignment(1, 0, List.of("S1")),
                null);
        String older = new String(Codec.encode(stream), StandardCharsets.UTF_8).replace(",\"evacuated\":[]", "");

        StreamRecord read = Codec.decode(ByteBuffer.wrap(older.getBytes(StandardCharsets.UTF_8)), StreamRecord.class);

        assertThat(older).doesNotContain("evacuated");
        assertThat(read.evacuated()).isEmpty();
    }
}
