package dev.natsbroker.broker.jetstream.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.monitoring.refusals.Counted;
import dev.natsbroker.broker.monitoring.refusals.Refusals;
import dev.natsbroker.broker.refusal.RefusalCause;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is refused for lack of a leader is counted, and a finding unless the client has learnt of it. */
@Tag("full")
class ClusterRefusalsTest {

    @Test
    void shouldCountWhatIsSentToAStreamWithoutAMajority(@TempDir Path folder) {
        try (ReplicatedCluster cluster = ReplicatedCluster.withShortElections(folder, 3)) {
            // given
            ClusterClient app = cluster.connect("S1");
            app.create("jobs", 3, "");
            cluster.awaitHealthy();
            Refusals refusals = cluster.server("S1").view().refusals();
            cluster.stop("S2");
            cluster.stop("S3");

            // when
            cluster.await("refusals of each kind", () -> {
                app.connection().publish("jobs.a", new byte[0]);
                app.connection().publish("jobs.a", "reply", new byte[0]);
                app.connection().publish("$JS.API.STREAM.PURGE.jobs", "reply", new byte[0]);
                return Stream.of(RefusalCause.PUBLISH_LOST, RefusalCause.REQUEST_UNAVAILABLE)
                        .allMatch(cause -> refusals.total(cause) > 0);
            });

            // then
            assertThat(Counted.assertCounted(refusals, RefusalCause.PUBLISH_LOST).stream())
                    .isEqualTo("jobs");
            Counted.assertCounted(refusals, RefusalCause.STREAM_UNAVAILABLE);
            Counted.assertCounted(refusals, RefusalCause.REQUEST_UNAVAILABLE);
            assertThat(cluster.page("S1", "/findingsz").toString())
                    .contains("without a reply subject while it had no leader");
        }
    }
}
