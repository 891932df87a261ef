package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** What a server says of its cluster when its start has returned, and its event loops have not run yet. */
class StartingServerTest {
    @AutoClose
    private final SimulatedNetwork network = SimulatedNetwork.planned(1, wires -> Topology.ofCluster(wires, 2, 1));

    private final SimulatedServer seed = network.servers().get(0);
    private final SimulatedServer other = network.servers().get(1);

    @Test
    void shouldMissAConfiguredServerUntilItHasARoute() {
        other.start();
        assertThat(other.others().missingServers()).containsExactly(seed.routeAddress());

        network.heal();
        assertThat(other.others().missingServers()).isEmpty();
        assertThat(seed.others().missingServers()).isEmpty();
    }
}
