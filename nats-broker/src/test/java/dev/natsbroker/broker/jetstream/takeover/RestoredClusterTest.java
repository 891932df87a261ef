package dev.natsbroker.broker.jetstream.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.conformance.ReferenceServer;
import dev.natsbroker.broker.monitoring.jetstream.JetStreamProblems;
import dev.natsbroker.broker.runtime.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** An encrypted cluster is taken over from nats-server, and later restored from copies of different ages. */
@Tag("full")
@Tag("reference")
@EnabledIfSystemProperty(named = "test.nats-server", matches = ".+")
class RestoredClusterTest {
    private static final List<String> SERVERS = List.of("S1", "S2", "S3");

    @Test
    void shouldServeFromCopiesOfDifferentAges(@TempDir Path original, @TempDir Path backup) throws Exception {
        // given
        try (Deployment deployment = clusterIn(original)) {
            runNatsServers(deployment);
            for (String server : SERVERS) {
                runAndPublish(deployment);
                copy(original.resolve(server), backup.resolve(server));
                Files.createFile(backup.resolve(server).resolve("restore-pending"));
            }
        }

        try (Deployment restored = clusterIn(backup)) {
            // when
            long sequence = runAndPublish(restored);

            // then: what was stored after the oldest copy may be lost
            assertThat(sequence).isBetween(3L, 5L);
            assertThat(restored.store("S1").resolve("$G/nats-broker/cluster")).isDirectory();
            assertThat(restored.log).noneMatch(line -> line.contains("old copy"));
        }
    }

    private static Deployment clusterIn(Path folder) {
        return new Deployment(folder).clustered().encrypted("key: secret");
    }

    private static void runNatsServers(Deployment deployment) throws Exception {
        try (ServerSocket nobody = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            List<ReferenceServer> servers = List.of(
                    deployment.startReference("S1", nobody.getLocalPort()),
                    deployment.startReference("S2"),
                    deployment.startReference("S3"));
            try (AccountClient client = AccountClient.of(servers.get(0).port(), "a")) {
                new History(0, 3).stream(client, "ORDERS", "'subjects':['orders']");
                client.publish("orders", "of nats-server");
            }
            servers.forEach(server -> deployment.stop(server, false));
        }
    }

    /** Each run raises the generations. Returns the sequence of its message. */
    private static long runAndPublish(Deployment deployment) throws Exception {
        List<NatsBroker> brokers = SERVERS.stream().map(deployment::start).toList();
        Await.until(
                () -> "all are healthy: " + deployment.errors(),
                () -> brokers.stream()
                        .allMatch(broker -> JetStreamProblems.describe(
                                        broker.view().jetStream())
                                .isEmpty()));
        try (AccountClient client = AccountClient.of(brokers.get(0).port(), "a")) {
            awaitReplicas(client);
            assertThat(client.next("ORDERS", 1).path("data").binaryValue())
                    .asString()
                    .isEqualTo("of nats-server");
            long sequence = client.publish("orders", "later").path("seq").asLong();
            awaitReplicas(client);
            return sequence;
        } finally {
            brokers.forEach(NatsBroker::stop);
        }
    }

    private static void awaitReplicas(AccountClient client) {
        Await.until(
                "the replicas are current",
                () -> client.api("STREAM.INFO.ORDERS", "")
                        .at("/cluster/replicas")
                        .findValuesAsString("current")
                        .equals(List.of("true", "true")));
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path path : all.toList()) {
                Files.copy(path, to.resolve(from.relativize(path)));
            }
        }
    }
}
