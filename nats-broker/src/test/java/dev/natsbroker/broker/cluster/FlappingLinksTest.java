package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.monitoring.VitalSigns;
import dev.natsbroker.broker.monitoring.findings.Findings;
import dev.natsbroker.broker.vitals.LinkLosses;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FlappingLinksTest {
    private static SimulatedNetwork networkWith(LinkLosses.Kind kind) {
        return switch (kind) {
            case ROUTE -> SimulatedNetwork.ofCluster(2);
            case GATEWAY -> SimulatedNetwork.ofTwoClusters();
            case LEAFNODE -> SimulatedNetwork.whole(Topology::ofClusterWithLeafNode);
        };
    }

    private static void cutAll(SimulatedNetwork network, int times) {
        for (int i = 0; i < times; i++) {
            network.lines().forEach(line -> line.cut(Duration.ZERO, Duration.ZERO));
            network.pass(Duration.ofSeconds(8));
        }
    }

    private static List<String> findings(SimulatedNetwork network) {
        return network.servers().stream()
                .flatMap(server -> new Findings(server.broker().view()).ofSystem().stream())
                .filter(finding -> finding.kind().label().equals("link_flapping"))
                .map(finding -> finding.about().part())
                .toList();
    }

    private static List<Long> losses(SimulatedNetwork network, LinkLosses.Kind kind) {
        return network.servers().stream()
                .map(server -> new VitalSigns(server.broker().view()).linksLost(kind))
                .toList();
    }

    @ParameterizedTest
    @EnumSource
    void shouldFindALinkThatKeepsBreakingUntilItHolds(LinkLosses.Kind kind) {
        try (SimulatedNetwork network = networkWith(kind)) {
            cutAll(network, 2);
            assertThat(findings(network)).isEmpty();

            cutAll(network, 8);
            assertThat(findings(network)).anyMatch(part -> part.startsWith(kind.label()));

            network.pass(Duration.ofSeconds(80));
            assertThat(findings(network)).isEmpty();
        }
    }

    @Test
    void shouldCountNeitherThePoolOfARouteNorItsDuplicates() {
        try (SimulatedNetwork network = SimulatedNetwork.ofTwoClusters()) {
            cutAll(network, 2);

            assertThat(losses(network, LinkLosses.Kind.ROUTE)).containsExactly(2L, 2L, 0L);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldNotCountRestarts(LinkLosses.Kind kind) {
        try (SimulatedNetwork network = networkWith(kind)) {
            for (SimulatedServer server : network.servers()) {
                for (int i = 0; i < 3; i++) {
                    server.stop();
                    server.start();
                    network.pass(Duration.ofSeconds(8));
                }

                assertThat(losses(network, kind)).containsOnly(0L);
            }
        }
    }
}
