package dev.natsbroker.broker.jetstream.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.Disk;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files of a server in a cluster are taken away while it runs. */
@Tag("full")
class FailedStoreInClusterTest {
    private static final String LIVENESS = "/healthz?js-enabled-only=true";

    @TempDir
    private Path folder;

    @Test
    void shouldContinueAStreamWithOneReplicaWhenItsJournalIsBack() throws IOException {
        try (ReplicatedCluster cluster = ReplicatedCluster.withShortElections(folder, 3)) {
            ClusterClient client = cluster.connect("S1");
            client.create("s", 1, "");
            client.consumer("s", "C");
            client.publish("s", 1, 5);
            String server = client.leaderOf("s");
            Path journal = cluster.storeOf(server).resolve("jetstream/journal");

            Files.move(journal, folder.resolve("elsewhere"));
            cluster.await("liveness fails", () -> cluster.page(server, LIVENESS).has("error"));
            assertThat(ClusterClient.codeOf(client.once("s.x", new Headers(), "refused")))
                    .isEqualTo(10077);
            Files.move(folder.resolve("elsewhere"), journal);

            cluster.awaitHealthy();
            client.publish("s", 6, 10);
            assertThat(client.contents("s")).isEqualTo(ClusterClient.texts(1, 10));
            assertThat(client.consumeUpTo("s", "C", 10)).hasSize(10);
            client.update("s", 3, "");
            assertThat(client.serversOf("s")).hasSize(3);
            assertThat(client.contents("s")).isEqualTo(ClusterClient.texts(1, 10));
        }
    }

    @Test
    void shouldRebuildReplicasWhoseFilesWereTakenAway() throws IOException {
        try (ReplicatedCluster cluster = ReplicatedCluster.withShortElections(folder, 3)) {
            ClusterClient client = cluster.connect("S1");
            client.create("s", 3, "");
            client.publish("s", 1, 5);
            String server = cluster.otherThan(client.leaderOf("s"));
            AtomicInteger last = new AtomicInteger(5);
            Path groups = Disk.system().list(cluster.storeOf(server).resolve("jetstream/cluster")).stream()
                    .filter(Files::isDirectory)
                    .findAny()
                    .orElseThrow();

            Files.move(groups, folder.resolve("elsewhere"));
            cluster.await("the log says so", () -> {
                client.publish("s", last.incrementAndGet(), last.get());
                return cluster.log().stream().anyMatch(line -> line.contains("deleted, moved or replaced"));
            });

            client.publish("s", last.incrementAndGet(), last.get());
            client.makeLeader("s", server);
            cluster.awaitHealthy();
            assertThat(client.contents("s")).isEqualTo(ClusterClient.texts(1, last.get()));
        }
    }
}
