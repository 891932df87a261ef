package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.transport.simulation.Line;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Two servers know only a third one, and the earlier of them does not hear that the later one has come. */
class MissedGossipTest {
    private static final Duration SOON = Duration.ofSeconds(15);

    @AutoClose
    private final SimulatedNetwork network = SimulatedNetwork.planned(1, wires -> Topology.ofCluster(wires, 3, 1));

    private final SimulatedServer known = network.servers().get(0);
    private final SimulatedServer early = network.servers().get(1);
    private final SimulatedServer late = network.servers().get(2);

    MissedGossipTest() {
        known.start();
        early.start();
        network.pass(SOON);
    }

    @Test
    void shouldConnectThemWhenTheNewsIsLostWithOneConnectionOfThePool() {
        Line first = network.linesBetween(known, early).get(0);
        first.hold();
        late.start();
        network.pass(Duration.ofSeconds(1));

        first.cut(Duration.ZERO, Duration.ZERO);

        assertThat(network.heal()).isLessThan(SOON);
    }

    @Test
    void shouldConnectThemWhenTheKnownServerFindsTheEarlierOneAgain() {
        early.stop();
        network.awaitQuiet();
        late.start();
        network.pass(Duration.ofMillis(2_500));

        // Its first attempt fails, so that the known server, which looks for it after three seconds, is faster.
        network.separate(known, early);
        early.start();
        network.pass(Duration.ofMillis(100));

        assertThat(network.heal()).isLessThan(SOON);
    }
}
