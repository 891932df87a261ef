package dev.natsbroker.broker.jetstream.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.NatsBroker;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The one test of the quick tier with real elections. */
class ClusterSmokeTest {

    @Test
    void shouldKeepAReplicatedStreamWhenItsLeaderStops(@TempDir Path folder) {
        try (ReplicatedCluster cluster = ReplicatedCluster.withShortElections(folder, 3)) {
            ClusterClient first = cluster.connect("S1");
            first.create("s", 3, "");
            first.publish("s", 1, 10);
            String leader = first.leaderOf("s");

            cluster.stop(leader);

            ClusterClient second = cluster.connect(cluster.otherThan(leader));
            second.publish("s", 11, 20);
            assertThat(second.contents("s")).isEqualTo(ClusterClient.texts(1, 20));
        }
    }

    @Test
    void shouldRejectAnElectionTimeoutThatALeaseWouldOutlast() {
        assertThatThrownBy(() -> NatsBroker.builder().electionTimeout(Duration.ofMillis(399)))
                .hasMessage("The election timeout is 399 ms: use 400 ms or more");
    }
}
