package dev.natsbroker.broker.jetstream.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** For Windows, which does not delete a directory while a file in it is open. */
@Tag("full")
class StoppedBrokerTest {

    @Test
    void shouldHaveClosedItsJournalsStreamsAndRaftLogs(@TempDir Path folder) throws IOException {
        try (ReplicatedCluster cluster = ReplicatedCluster.of(folder, 3)) {
            ClusterClient client = cluster.connect("S1");
            for (int replicas : new int[] {1, 3}) {
                String stream = "r" + replicas;
                client.create(stream, replicas, "");
                client.publish(stream, 1, 10);
                assertThat(client.contents(stream)).isEqualTo(ClusterClient.texts(1, 10));
            }
        }

        try (Stream<Path> all = Files.walk(folder)) {
            for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(each);
            }
        }

        assertThat(folder).doesNotExist();
    }
}
