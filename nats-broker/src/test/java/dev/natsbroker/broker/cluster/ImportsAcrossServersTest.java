package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.cluster.Import.Subjects;
import dev.natsbroker.broker.cluster.SimulatedClient.Arrival;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Imports whose two ends are on different servers. */
class ImportsAcrossServersTest {

    @Test
    void shouldAnswerTheFirstRequestBeforeTheOtherClusterKnowsTheSubjectOfResponses() {
        try (SimulatedNetwork network = start(topology -> topology.addHub(
                        List.of(topology.addServers("east", 2), topology.addServers("west", 1)), size -> 1)
                .add(new Import(true, new Subjects("A", "ask"), new Subjects("B", "ask"))))) {
            SimulatedServer entry = network.servers().get(0);
            SimulatedServer home = network.servers().get(1);
            assertThat(entry.others().gateways(false).inbound()).containsKey("west");
            SimulatedClient requester = network.connect("requester", home, "A");
            SimulatedClient service =
                    network.connect("service", network.servers().get(2), "B");
            service.subscribe("ask.it", null);
            requester.subscribe("inbox", null);
            network.awaitQuiet();

            network.separate(entry, home);
            requester.publish("ask.it", "inbox", "question");
            network.awaitQuiet();
            service.publish(Objects.requireNonNull(service.takeArrivals().get(0).reply()), null, "answer");
            network.awaitQuiet();
            network.heal();

            assertThat(requester.takeArrivals()).extracting(Arrival::text).containsExactly("answer");
        }
    }

    @Test
    void shouldLeaveSharingBetweenItsAccountsToAHubOfSeveralServers() {
        try (SimulatedNetwork network = SimulatedNetwork.planned(
                1,
                wires -> Topology.of(wires, topology -> {
                    List<SimulatedServer> hub = topology.addServers("hub", 2);
                    Import news = new Import(false, new Subjects("A", "news"), new Subjects("B", "news"));
                    topology.addHub(List.of(hub), size -> 1).add(news);
                    topology.addLeaf(topology.addServers("leaf", 1), hub.subList(0, 1), List.of("A", "B"))
                            .add(news);
                }))) {
            List<SimulatedServer> servers = network.servers();
            SimulatedServer leaf = servers.get(2);
            leaf.configure(leaf.conf()
                    .replace(
                            "B@" + servers.get(0).address(),
                            "B@" + servers.get(1).address()));
            network.heal();
            SimulatedClient reader = network.connect("reader", servers.get(0), "B");
            SimulatedClient publisher = network.connect("publisher", servers.get(0), "A");
            reader.subscribe("news.today", null);
            network.awaitQuiet();

            publisher.publish("news.today", null, "text");
            network.awaitQuiet();

            assertThat(reader.takeArrivals()).hasSize(1);
        }
    }

    private static SimulatedNetwork start(Consumer<Topology> plan) {
        return SimulatedNetwork.whole(wires -> Topology.of(wires, plan));
    }
}
