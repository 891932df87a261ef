package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.cluster.SimulatedClient.Arrival;
import dev.natsbroker.broker.cluster.SimulatedClient.Listening;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The member of a queue group leaves while a message is on its way to it. */
class QueueRetryTest {
    @AutoClose
    private final SimulatedNetwork network = SimulatedNetwork.planned(1, Topology::ofClusterWithLeafNode);

    /** @param place the third server of the cluster, or its leaf node */
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void shouldServeAnotherMemberAndNobodyTwice(int place) {
        network.heal();
        SimulatedClient publisher =
                network.connect("publisher", network.servers().get(0), "A");
        SimulatedClient leaving = network.connect("leaving", network.servers().get(1), "A");
        SimulatedClient staying = network.connect("staying", network.servers().get(place), "A");
        leaving.subscribe("work", "workers");
        Listening plain = staying.subscribe("work", null);
        network.awaitQuiet();
        network.separate(publisher.server(), leaving.server());
        publisher.publish("work", null, "job");
        network.awaitQuiet();

        leaving.unsubscribeFromAll();
        Listening member = staying.subscribe("work", "workers");
        network.awaitQuiet();
        network.heal();

        assertThat(staying.takeArrivals()).extracting(Arrival::listening).containsExactly(plain, member);
    }
}
