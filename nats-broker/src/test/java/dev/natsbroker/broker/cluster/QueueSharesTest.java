package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A leaf node binds one account to three accounts of its hub, which have members of one queue group. It exports nothing to the third. */
class QueueSharesTest {
    private static final int JOBS = 1_000;

    @AutoClose
    private final SimulatedNetwork network = SimulatedNetwork.planned(
            1,
            wires -> Topology.of(wires, topology -> {
                List<SimulatedServer> hub = topology.addServers("hub", 1);
                topology.addHub(List.of(hub), size -> 1);
                topology.addLeaf(topology.addServers("leaf", 1), hub, Site.ACCOUNTS);
            }));

    @Test
    void shouldDivideTheShareOfADeniedConnectionAmongTheOthers() {
        SimulatedServer leaf = network.servers().get(1);
        leaf.configure(
                leaf.conf().replace("account: B", "account: A").replace("account: L", "account: A, deny_exports: job"));
        network.servers().forEach(SimulatedServer::start);
        network.await("the remotes", () -> leaf.others().leafNodes(false).size() == 3);
        List<SimulatedClient> workers = List.of(workers("A", 2), workers("B", 2), workers("L", 20));
        SimulatedClient publisher = network.connect("publisher", leaf, "A");
        network.awaitQuiet();

        IntStream.range(0, JOBS).forEach(i -> publisher.publish("job", null, "text"));
        network.awaitQuiet();

        int ofFirst = workers.get(0).takeArrivals().size();
        assertThat(ofFirst).isBetween(JOBS * 4 / 10, JOBS * 6 / 10);
        assertThat(workers.get(1).takeArrivals()).hasSize(JOBS - ofFirst);
    }

    private SimulatedClient workers(String account, int members) {
        SimulatedClient client = network.connect(account, network.servers().get(0), account);
        IntStream.range(0, members).forEach(i -> client.subscribe("job", "workers"));
        return client;
    }
}
