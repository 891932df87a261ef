package dev.natsbroker.broker.jetstream.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A server that has routes or gateways, and lacks what a JetStream cluster needs. */
@Tag("full")
class UnclusteredJetStreamTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cluster { name: C, listen: "127.0.0.1:-1" }                                   | server_name
            gateway { name: C, listen: "127.0.0.1:-1" }                                   | server_name
            cluster { name: C, listen: "127.0.0.1:-1" }, server_name: S, no_sys_acc: true | system account
            """)
    void shouldStartAndSaySoInItsLogAndFindings(String conf, String missing, @TempDir Path folder) {
        try (ReplicatedCluster cluster = new ReplicatedCluster(folder)) {
            cluster.startWith("S", """
                    listen: "127.0.0.1:-1"
                    http: "127.0.0.1:-1"
                    jetstream { store_dir: '%s' }
                    %s
                    """.formatted(cluster.storeOf("S"), conf));

            assertThat(cluster.log())
                    .anyMatch(line -> line.contains("JetStream is not clustered. This server has no " + missing));
            assertThat(cluster.page("S", "/findingsz").toString())
                    .contains("jetstream_not_clustered", "has no " + missing);
        }
    }

    @Test
    void shouldHaveNoFindingAfterARestartWithAName(@TempDir Path folder) {
        try (ReplicatedCluster cluster = new ReplicatedCluster(folder)) {
            String conf = "listen: '127.0.0.1:-1', http: '127.0.0.1:-1', jetstream { store_dir: '%s' }\n";
            cluster.startWith("S1", conf.formatted(cluster.storeOf("S1")) + cluster.clusterBlock());
            assertThat(cluster.page("S1", "/findingsz").toString())
                    .contains("give each server its own, and restart it");

            cluster.stop("S1");
            for (String name : List.of("S1", "S2")) {
                cluster.startWith(
                        name, conf.formatted(cluster.storeOf(name)) + cluster.clusterBlock() + "server_name: " + name);
            }

            cluster.await(
                    "no findings",
                    () -> cluster.page("S1", "/findingsz").path("findings").isEmpty());
        }
    }
}
