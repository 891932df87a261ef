package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** One name stands for all servers of a cluster, as that of a headless service does. */
class NamedRoutesTest {
    private static final String NAME = "nats.test";

    @AutoClose
    private final SimulatedNetwork network = SimulatedNetwork.planned(1, wires -> Topology.ofCluster(wires, 4, 0));

    private final List<SimulatedServer> servers = network.servers();

    NamedRoutesTest() {
        servers.forEach(
                server -> server.configure(server.conf().replace("routes: []", "routes: [\"" + NAME + ":6222\"]")));
    }

    @Test
    void shouldConnectToEachAddress() {
        network.name(NAME, servers);

        assertThat(network.heal()).isLessThan(Duration.ofSeconds(10));
    }

    @Test
    void shouldFindServersThatTheNameGetsLater() {
        network.name(NAME, servers.subList(0, 1));
        servers.get(0).start();
        servers.get(1).start();
        network.pass(Duration.ofSeconds(10));
        // The other two find only each other.
        network.name(NAME, servers.subList(2, 3));
        network.separate(servers.get(0), servers.get(2));
        network.separate(servers.get(1), servers.get(2));
        servers.get(2).start();
        servers.get(3).start();
        network.pass(Duration.ofSeconds(10));

        network.name(NAME, servers);

        assertThat(network.heal()).isLessThan(Duration.ofSeconds(20));
    }
}
