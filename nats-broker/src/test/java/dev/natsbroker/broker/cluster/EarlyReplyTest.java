package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.cluster.SimulatedClient.Arrival;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A reply comes back from another cluster to a server that is not the requester's, and that may not know of the inbox yet. */
class EarlyReplyTest {
    @AutoClose
    private final SimulatedNetwork network = SimulatedNetwork.ofTwoClusters();

    private final SimulatedServer entry = network.servers().get(0);
    private final SimulatedServer home = network.servers().get(1);
    private final SimulatedServer other = network.servers().get(2);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldDeliverItOnce(boolean isRouteSlow) {
        assertThat(replies(isRouteSlow)).extracting(Arrival::text).containsExactly("answer");
        assertThat(entry.subjects("A")).containsExactlyInAnyOrder("service", "inbox");
    }

    @Test
    void shouldKeepItFromAServerThatDoesNotImportIt() {
        deny(home, "import", "inbox");

        assertThat(replies(true)).isEmpty();
    }

    @Test
    void shouldKeepItAtAServerThatDoesNotExportIt() {
        deny(entry, "export", "inbox");

        assertThat(replies(true)).isEmpty();
    }

    @Test
    void shouldDeliverItToAServerThatDeniesSomethingElse() {
        deny(home, "import", "secret");

        assertThat(replies(true)).hasSize(1);
    }

    private void deny(SimulatedServer server, String direction, String subject) {
        server.reload(conf ->
                conf.replace("cluster {", "cluster { permissions { " + direction + " { deny: " + subject + " } },"));
        network.heal();
    }

    private List<Arrival> replies(boolean isRouteSlow) {
        assertThat(entry.others().gateways(false).inbound()).containsKey(other.cluster());
        SimulatedClient requester = network.connect("requester", home, "A");
        SimulatedClient service = network.connect("service", other, "A");
        service.subscribe("service", null);
        network.awaitQuiet();
        if (isRouteSlow) {
            network.separate(entry, home);
        }
        requester.subscribe("inbox", null);
        requester.publish("service", "inbox", "question");
        network.awaitQuiet();
        assertThat(service.takeArrivals()).hasSize(1);
        service.publish("inbox", null, "answer");
        network.awaitQuiet();
        network.heal();
        return requester.takeArrivals();
    }
}
