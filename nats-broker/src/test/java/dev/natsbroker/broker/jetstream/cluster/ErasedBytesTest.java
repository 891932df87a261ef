package dev.natsbroker.broker.jetstream.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.disk.Search;
import dev.natsbroker.broker.runtime.Await;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The whole store directories of real servers keep nothing of an erased message. */
@Tag("full")
class ErasedBytesTest {

    private static final String SECRET = "correct-horse-battery-staple";

    @TempDir
    Path folder;

    private List<Path> holders() throws IOException {
        return Search.filesWith(SECRET, Disk.system(), Folders.files(Disk.system(), folder));
    }

    private static JsonNode publishSecret(ClusterClient client, String stream) {
        return client.ask(stream + '.' + SECRET, new Headers().add("Nats-Msg-Id", SECRET), SECRET);
    }

    private static void fill(ClusterClient client, String stream) {
        client.publish(stream, 1, 2);
        publishSecret(client, stream);
        client.publish(stream, 4, 5);
    }

    @Test
    void shouldKeepNothingOfARedrivenMessageThatOnlyItsConsumerHas() throws IOException, InterruptedException {
        try (ReplicatedCluster cluster = ReplicatedCluster.of(folder, 3)) {
            ClusterClient client = cluster.connect("S1");
            client.create("DEAD", 3, "");
            client.create("QUEUE", 3, "'retention':'workqueue','metadata':{'broker.dead_letter':'DEAD.letter'}");
            client.consumer("QUEUE", "c");
            publishSecret(client, "QUEUE");
            client.publish("QUEUE", 2, 2);
            client.pull("QUEUE", "c", "").nextMessage(Await.LIMIT).term();
            cluster.await(
                    "it has left the queue",
                    () -> client.info("QUEUE").at("/state/messages").asInt() == 1);
            client.once("$BROKER.API.REDRIVE.START.DEAD", new Headers(), "");
            cluster.await(
                    "it is redriven",
                    () -> client.once("$BROKER.API.REDRIVE.STATUS.DEAD", new Headers(), "")
                                    .path("redriven")
                                    .asInt()
                            == 1);

            client.ok("STREAM.MSG.DELETE.QUEUE", "{'seq':1}");
            client.ok("STREAM.MSG.DELETE.DEAD", "{'seq':1}");

            cluster.await("no file holds the message", () -> holders().isEmpty());
            assertThat(client.contents("QUEUE")).containsExactly("message-2");
        }
    }

    @Test
    void shouldKeepNothingInSegmentsJournalsOrLogs() throws IOException {
        List<String> streams = List.of("MEMORY", "GROWN", "SHRUNK");
        try (ReplicatedCluster cluster = ReplicatedCluster.of(folder, 3)) {
            ClusterClient client = cluster.connect("S1");
            client.create("MEMORY", 3, "'storage':'memory'");
            client.create("GROWN", 1, "");
            client.create("SHRUNK", 3, "");
            streams.forEach(stream -> fill(client, stream));
            client.update("GROWN", 3, "");
            client.update("SHRUNK", 1, "");
            cluster.await(
                    "the moves",
                    () -> client.serversOf("GROWN").size() == 3
                            && client.serversOf("SHRUNK").size() == 1);
            assertThat(holders()).isNotEmpty();

            streams.forEach(stream -> client.ok("STREAM.MSG.DELETE." + stream, "{'seq':3}"));
            cluster.await("no file holds the message", () -> holders().isEmpty());

            streams.forEach(stream -> client.publish(stream, 6, 6));
            cluster.stop("S3");
            cluster.start("S3");
            cluster.awaitHealthy();
            for (String stream : streams) {
                assertThat(publishSecret(client, stream).path("duplicate").asBoolean())
                        .isTrue();
                assertThat(client.contents(stream))
                        .containsExactly("message-1", "message-2", "message-4", "message-5", "message-6");
            }
            assertThat(cluster.log()).noneMatch(line -> line.contains("damaged") || line.contains("ERROR"));
        }
    }
}
