package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Two leaf nodes have one cluster name and no routes. Each is connected to another server of a hub, which has a gateway to a second cluster. */
class FleetTest {
    @AutoClose
    private final SimulatedNetwork network = SimulatedNetwork.whole(wires -> Topology.of(wires, FleetTest::plan));

    private final SimulatedClient office = connect(0);
    private final SimulatedClient abroad = connect(2);
    private final SimulatedClient vehicle = connect(3);
    private final SimulatedClient neighbor = connect(4);

    private static void plan(Topology topology) {
        List<SimulatedServer> hub = topology.addServers("hub", 2);
        topology.addHub(List.of(hub, topology.addServers("abroad", 1)), size -> 1);
        List<SimulatedServer> fleet = topology.addServers("fleet", 2);
        topology.addLeaf(fleet.subList(0, 1), hub.subList(0, 1), List.of("A"));
        topology.addLeaf(fleet.subList(1, 2), hub.subList(1, 2), List.of("A"));
    }

    private SimulatedClient connect(int server) {
        return network.connect("client" + server, network.servers().get(server), "A");
    }

    @Test
    void shouldKeepTheMessagesAndTheInterestOfOneFromTheOther() {
        office.subscribe("doors.*", null);
        neighbor.subscribe("doors.unlock", null);

        publish(vehicle, "doors.unlock");

        assertThat(office.takeArrivals()).hasSize(1);
        assertThat(neighbor.takeArrivals()).isEmpty();
        assertThat(vehicle.server().subjects("A")).containsExactly("doors.*");
    }

    @Test
    void shouldReachBothFromTheHub() {
        vehicle.subscribe("update", null);
        neighbor.subscribe("update", null);

        publish(office, "update");

        assertThat(vehicle.takeArrivals()).hasSize(1);
        assertThat(neighbor.takeArrivals()).hasSize(1);
    }

    @Test
    void shouldNotLoseAJobToAMemberThatCannotGetIt() {
        neighbor.subscribe("job", "workers");
        abroad.subscribe("job", "workers");

        publish(vehicle, "job");

        assertThat(abroad.takeArrivals()).hasSize(1);
    }

    private void publish(SimulatedClient publisher, String subject) {
        network.awaitQuiet();
        publisher.publish(subject, null, "text");
        network.awaitQuiet();
    }
}
