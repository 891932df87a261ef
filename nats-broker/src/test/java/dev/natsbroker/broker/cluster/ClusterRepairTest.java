package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.transport.simulation.Line;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** How long a cluster takes until all of its servers are connected again. */
class ClusterRepairTest {
    /** Far more than it needs, and less than until the next sign of life is due. */
    private static final Duration SOON = Duration.ofSeconds(15);

    @AutoClose
    private final SimulatedNetwork network = SimulatedNetwork.ofCluster(3);

    @Test
    void shouldReplaceALostConnectionOfThePool() {
        SimulatedServer first = network.servers().get(0);
        network.pass(Duration.ofSeconds(5)); // beyond the first sign of life

        List<Line> pool = network.linesBetween(first, network.servers().get(2));
        pool.get(pool.size() - 1).cut(Duration.ZERO, Duration.ZERO);

        assertThat(network.heal()).isLessThan(SOON);
    }

    @Test
    void shouldConnectToAServerThatComesBackAfterALongTime() {
        SimulatedServer last = network.servers().get(2);
        last.stop();
        network.pass(Duration.ofMinutes(2));

        last.start();

        assertThat(network.heal()).isLessThan(SOON);
    }
}
