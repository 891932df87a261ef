package dev.natsbroker.broker.jetstream.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The findings of three real servers: busy, and then stopping one by one. */
@Tag("full")
class ClusterFindingsTest {

    private static List<String> titles(ReplicatedCluster cluster, String server, String query) {
        return cluster.page(server, "/findingsz" + query)
                .path("findings")
                .valueStream()
                .map(finding -> finding.path("title").asString())
                .toList();
    }

    @Test
    void shouldFindNothingWhileBusyAndThenEachLostServer(@TempDir Path folder) {
        try (ReplicatedCluster cluster = ReplicatedCluster.of(folder, 3)) {
            // given
            ClusterClient app = cluster.connect("S1");
            app.create("jobs", 3, "");
            app.create("single", 1, "'placement':{'tags':['is:S3']}");
            app.consumer("jobs", "worker");
            cluster.awaitHealthy();

            // when it works, then
            for (int last = 10; last <= 50; last += 10) {
                app.publish("jobs", last - 9, last);
                app.consumeUpTo("jobs", "worker", last);
                for (String server : cluster.names()) {
                    // A loaded machine may cause an election, which is a finding while it lasts.
                    cluster.await(
                            "no findings", () -> titles(cluster, server, "").isEmpty());
                }
            }
            assertThat(cluster.page("S1", "/findingsz").path("peers").toString())
                    .isEqualTo("[\"S2\",\"S3\"]");

            // when one stops, then
            cluster.stop("S3");
            List<String> ofAccount = List.of("Stream single has no leader", "Stream jobs lacks its replica on S3");
            cluster.await("the loss", () -> titles(cluster, "S1", "?acc=APP").containsAll(ofAccount));
            assertThat(titles(cluster, "S1", "")).containsAll(ofAccount).contains("Server S3 is down");
            assertThat(titles(cluster, "S1", "?acc=SMALL")).noneMatch(title -> title.startsWith("Stream"));

            // when the majority is lost, then
            cluster.stop("S2");
            cluster.await(
                    "no quorum",
                    () -> titles(cluster, "S1", "")
                            .containsAll(List.of("Server S1 has no meta leader", "Stream jobs has no leader")));
        }
    }
}
