package dev.natsbroker.broker.jetstream.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.DegradedDisk;
import dev.natsbroker.broker.disk.Disk;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each sync on each server takes longer than the election timeout. */
@Tag("full")
class SlowDisksInClusterTest {
    private final DegradedDisk.Faults faults = new DegradedDisk.Faults();
    private ReplicatedCluster cluster;
    private ClusterClient client;
    private String leader;

    @BeforeEach
    void start(@TempDir Path folder) {
        cluster = ReplicatedCluster.withShortElections(folder, 3, new DegradedDisk(Disk.system(), faults));
        ClusterClient first = cluster.connect("S1");
        first.create("s", 3, "");
        first.consumer("s", "C");
        cluster.awaitHealthy();
        leader = first.leaderOf("s");
        client = cluster.connect(cluster.otherThan(leader));
        faults.syncTime = Duration.ofMillis(600);
        client.publish("s", 1, 3);
    }

    @AfterEach
    void stop() {
        faults.syncTime = Duration.ZERO;
        cluster.close();
    }

    @Test
    void shouldStoreAndDeliverThroughAChangeOfLeader() {
        client.makeLeader("s", cluster.otherThan(leader));
        client.publish("s", 4, 5);

        assertThat(client.consumeUpTo("s", "C", 5)).containsExactlyInAnyOrderElementsOf(ClusterClient.texts(1, 5));
        assertThat(cluster.log()).noneMatch(line -> line.contains("its disk does not respond"));
    }

    @Test
    void shouldPutANewStreamIntoAGroupThatRunsAlready() {
        client.create("t", 3, "");
        client.publish("t", 1, 1);

        assertThat(client.info("t").at("/cluster/raft_group").asString())
                .isNotEmpty()
                .isEqualTo(client.info("s").at("/cluster/raft_group").asString());
    }
}
