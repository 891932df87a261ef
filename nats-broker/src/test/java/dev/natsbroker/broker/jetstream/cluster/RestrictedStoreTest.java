package dev.natsbroker.broker.jetstream.cluster;

import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.texts;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.RestrictedDisk;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers whose disk lacks what Windows lacks. */
class RestrictedStoreTest {
    private final RestrictedDisk disk = new RestrictedDisk(Disk.system());

    @TempDir
    Path folder;

    @AfterEach
    void requireNoRejectionAndNoOpenFile() {
        assertThat(disk.rejections()).isEmpty();
        assertThat(disk.openFiles()).isEmpty();
    }

    @Test
    void shouldChangeKeepAndDeleteStreamsOnASingleServer() {
        try (ReplicatedCluster servers = new ReplicatedCluster(folder, disk)) {
            servers.start("S1", "");
            changeStreams(servers.connect("S1"), 1);

            servers.stop("S1");
            servers.start("S1", "");

            readAndDelete(servers.connect("S1"));
        }
    }

    @Test
    @Tag("full")
    void shouldChangeKeepAndDeleteReplicatedStreams() {
        try (ReplicatedCluster servers = new ReplicatedCluster(folder, disk)) {
            servers.start("S1");
            servers.start("S2");
            servers.start("S3");
            changeStreams(servers.awaitHealthy().connect("S1"), 3);

            servers.stop("S3");
            servers.start("S3");
            ClusterClient client = servers.awaitHealthy().connect("S3");
            client.makeLeader("KEPT", "S3");

            readAndDelete(client);
        }
    }

    private static void changeStreams(ClusterClient client, int replicas) {
        client.create("KEPT", replicas, "");
        client.consumer("KEPT", "reader");
        client.publish("KEPT", 1, 20);
        client.consumeUpTo("KEPT", "reader", 5);
        client.ok("STREAM.PURGE.KEPT", "{'seq':10}");
        client.ok("STREAM.MSG.DELETE.KEPT", "{'seq':10}");
        client.update("KEPT", replicas, "'max_msgs':100");

        client.create("GONE", replicas, "");
        client.publish("GONE", 1, 3);
        client.ok("STREAM.DELETE.GONE", "");
    }

    private static void readAndDelete(ClusterClient client) {
        assertThat(client.contents("KEPT")).isEqualTo(texts(11, 20));
        client.ok("CONSUMER.DELETE.KEPT.reader", "");
        client.ok("STREAM.DELETE.KEPT", "");
    }
}
