package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.cluster.SimulatedClient.Arrival;
import dev.natsbroker.broker.cluster.SimulatedClient.Listening;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A member of a queue group leaves, for each place of the publisher, of that member, and of the one that stays. */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DrainingMemberTest {
    private static final List<String> JOBS =
            IntStream.range(0, 6).mapToObj(i -> "job" + i).toList();

    enum Leaving {
        UNSUBSCRIBE,
        AUTO_UNSUBSCRIBE,
        CLOSE
    }

    @AutoClose
    private final SimulatedNetwork network =
            SimulatedNetwork.whole(wires -> Topology.of(wires, DrainingMemberTest::plan));

    private final List<SimulatedClient> clients = network.servers().stream()
            .map(server -> network.connect("client", server, "A"))
            .toList();

    private static void plan(Topology sites) {
        List<SimulatedServer> first = sites.addServers("C1", 2);
        List<SimulatedServer> second = sites.addServers("C2", 1);
        sites.addHub(List.of(first, second, sites.addServers("C3", 1)), any -> 1);
        sites.addLeaf(sites.addServers("L1", 2), first, List.of("A"));
        sites.addLeaf(sites.addServers("L2", 1), second, List.of("A"));
    }

    @AfterEach
    void unsubscribe() {
        clients.forEach(SimulatedClient::unsubscribeFromAll);
    }

    @ParameterizedTest
    @EnumSource
    void shouldServeEachGroupAndEachPlainSubscriptionOnce(Leaving how) {
        List<Listening> others = new ArrayList<>();
        for (SimulatedClient client : clients) {
            others.add(client.subscribe("work", null));
            others.add(client.subscribe("work", "at-" + client.server().name()));
        }
        List<String> wrong = new ArrayList<>();
        for (SimulatedClient publisher : clients) {
            for (SimulatedServer place : network.servers()) {
                for (SimulatedClient staying : clients) {
                    if (place != publisher.server()
                            && !isEachServedOnce(drain(publisher, place, staying, how), others)) {
                        wrong.add("from %s to %s, then %s".formatted(publisher.server(), place, staying.server()));
                    }
                }
            }
        }

        assertThat(wrong).isEmpty();
    }

    /** The jobs for {@code place} arrive there when its member has left. */
    private List<Arrival> drain(
            SimulatedClient publisher, SimulatedServer place, SimulatedClient staying, Leaving how) {
        SimulatedClient leaving = network.connect("leaving", place, "A");
        Listening member = staying.subscribe("work", "workers");
        Listening gone = leaving.subscribe("work", "workers");
        network.awaitQuiet();
        network.servers().stream().filter(other -> other != place).forEach(other -> network.separate(other, place));
        JOBS.forEach(job -> publisher.publish("work", null, job));
        network.awaitQuiet();
        switch (how) {
            case UNSUBSCRIBE -> leaving.unsubscribe(gone);
            case AUTO_UNSUBSCRIBE -> leaving.unsubscribeAfter(gone, 1);
            case CLOSE -> leaving.close();
        }
        network.awaitQuiet();
        network.heal();

        staying.unsubscribe(member);
        leaving.close();
        List<Arrival> arrivals = new ArrayList<>(leaving.takeArrivals());
        clients.forEach(client -> arrivals.addAll(client.takeArrivals()));
        return arrivals;
    }

    private static boolean isEachServedOnce(List<Arrival> arrivals, List<Listening> others) {
        long distinct = arrivals.stream()
                .map(each -> others.indexOf(each.listening()) + each.text())
                .distinct()
                .count();
        return distinct == arrivals.size() && distinct == (others.size() + 1L) * JOBS.size();
    }
}
