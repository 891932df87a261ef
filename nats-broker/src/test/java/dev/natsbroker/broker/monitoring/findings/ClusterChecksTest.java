package dev.natsbroker.broker.monitoring.findings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.cluster.ClusterFigures;
import dev.natsbroker.broker.jetstream.peer.OutdatedServer;
import dev.natsbroker.broker.jetstream.peer.ReleaseNumber;
import dev.natsbroker.broker.monitoring.MonitoredBroker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClusterChecksTest {

    @Test
    void shouldFindAServerThatIsTooOldAndNotCallItDown() {
        int release = ReleaseNumber.OWN.number() - 2;
        try (MonitoredBroker broker = MonitoredBroker.start()) {
            Inspection inspection = new Inspection(broker.view(), "");
            ClusterFigures cluster =
                    ClusterFigures.unfounded(List.of(new OutdatedServer("old", new ReleaseNumber(release))));
            AssetInventory inventory = new AssetInventory(
                    Map.of(),
                    Map.of(),
                    List.of(),
                    Map.of("old", Duration.ZERO),
                    Set.of(),
                    AssetInventory.Reach.COMPLETE);

            new ClusterChecks(inspection, cluster, inventory).run();

            assertThat(inspection.result())
                    .filteredOn(finding -> finding.about().server().equals("old"))
                    .singleElement()
                    .satisfies(finding -> {
                        assertThat(finding.kind()).isEqualTo(FindingKind.SERVER_TOO_OLD);
                        assertThat(finding.severity()).isEqualTo(FindingSeverity.PROBLEM);
                        assertThat(finding.title()).isEqualTo("Server old runs release 0." + release);
                        assertThat(finding.remedy()).contains("Stop all servers", "release by release");
                    });
        }
    }

    @Test
    void shouldBlameItselfIfItMissesItsOwnHeartbeats() {
        try (MonitoredBroker broker = MonitoredBroker.start()) {
            Inspection inspection = new Inspection(broker.view(), "");
            Map<String, Duration> silent =
                    Map.of(broker.view().serverName(), Duration.ofSeconds(5), "other", Duration.ofSeconds(5));
            AssetInventory inventory =
                    new AssetInventory(Map.of(), Map.of(), List.of(), silent, Set.of(), AssetInventory.Reach.COMPLETE);

            new ClusterChecks(inspection, ClusterFigures.UNFOUNDED, inventory).run();

            assertThat(inspection.result()).extracting(Finding::kind).containsExactly(FindingKind.SERVER_SLOW);
        }
    }
}
