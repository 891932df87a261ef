package dev.natsbroker.broker.jetstream.cluster;

import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.disk.RestrictedDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Encryption at rest as an operator uses it, on real files. */
@Tag("full")
class EncryptedServersTest {
    private static final String STREAM = "CONFIDENTIAL";

    private final RestrictedDisk restricted = new RestrictedDisk(Disk.system());

    @TempDir
    Path folder;

    private static void start(ReplicatedCluster servers, String name, String keys, String others) {
        servers.start(name, "jetstream { store_dir: '%s', %s }\n%s".formatted(servers.storeOf(name), keys, others));
    }

    private static boolean isReadable(Path store) throws IOException {
        for (Path file : Folders.files(Disk.system(), store)) {
            if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(STREAM)) {
                return true;
            }
        }
        return false;
    }

    private static void fill(ClusterClient client, int replicas) {
        client.create(STREAM, replicas, "");
        client.consumer(STREAM, "reader");
        client.publish(STREAM, 1, 20);
        client.consumeUpTo(STREAM, "reader", 5);
        client.ok("STREAM.MSG.DELETE." + STREAM, "{'seq':1}");
    }

    @Test
    void shouldEncryptAPlainStoreAndRotateItsKey() throws IOException {
        try (ReplicatedCluster servers = new ReplicatedCluster(folder, restricted)) {
            start(servers, "S1", "", "");
            fill(servers.connect("S1"), 1);
            servers.stop("S1");
            assertThat(isReadable(folder)).isTrue();

            start(servers, "S1", "key: first-secret", "");
            servers.connect("S1").publish(STREAM, 21, 30);
            servers.stop("S1");
            assertThat(isReadable(folder)).isFalse();
            assertThatThrownBy(() -> start(servers, "S1", "", "")).hasMessageContaining("no key is configured");
            start(servers, "S1", "key: second-secret, prev_key: first-secret, cipher: chacha", "");

            ClusterClient client = servers.connect("S1");
            assertThat(client.contents(STREAM)).isEqualTo(texts(2, 30));
            assertThat(client.ok("CONSUMER.INFO." + STREAM + ".reader", "")
                            .at("/ack_floor/stream_seq")
                            .asInt())
                    .isEqualTo(5);
            assertThat(List.of(
                                    servers.log(),
                                    servers.page("S1", "/varz"),
                                    servers.page("S1", "/jsz?config=true"),
                                    servers.server("S1").options())
                            .toString())
                    .doesNotContain("-secret");
        }
        assertThat(restricted.rejections()).isEmpty();
        assertThat(restricted.openFiles()).isEmpty();
    }

    @Test
    void shouldReplicateBetweenMembersWithDifferentKeysOrNone() throws IOException {
        try (ReplicatedCluster servers = new ReplicatedCluster(folder)) {
            start(servers, "S1", "key: first-secret", servers.clusterBlock());
            start(servers, "S2", "key: second-secret, cipher: chacha", servers.clusterBlock());
            start(servers, "S3", "", servers.clusterBlock());
            fill(servers.awaitHealthy().connect("S1"), 3);

            servers.stop("S3");
            start(servers, "S3", "key: third-secret", servers.clusterBlock());
            servers.awaitHealthy().stop("S2");
            start(servers, "S2", "key: fourth-secret, prev_key: second-secret", servers.clusterBlock());

            ClusterClient client = servers.awaitHealthy().connect("S1");
            for (String name : servers.names()) {
                client.makeLeader(STREAM, name);
                assertThat(client.contents(STREAM)).isEqualTo(texts(2, 20));
            }
            assertThat(servers.log()).noneMatch(line -> line.contains("damaged"));
        }
        assertThat(isReadable(folder)).isFalse();
    }
}
