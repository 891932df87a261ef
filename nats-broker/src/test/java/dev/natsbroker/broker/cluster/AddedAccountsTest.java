package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Accounts that come and go while the servers of two clusters are connected. */
class AddedAccountsTest {
    private static final String ADDED = "accounts {\n  X { users: [{user: X, password: X}] }\n";

    @AutoClose
    private final SimulatedNetwork network = SimulatedNetwork.ofTwoClusters();

    @Test
    void shouldServeAnAccountThatIsAddedLater() {
        add();

        expectMessagesEverywhere();
    }

    @Test
    void shouldServeAnAccountThatComesAgain() {
        add();
        expectMessagesEverywhere();
        network.servers().forEach(server -> server.reload(conf -> conf.replace(ADDED, "accounts {\n")));
        add();

        expectMessagesEverywhere();
    }

    @Test
    void shouldKnowWhoListensInAnAccountThatOthersHadBefore() {
        SimulatedServer first = network.servers().get(0);
        add(first);
        SimulatedClient receiver = network.connect("r", first, "X");
        receiver.subscribe("news", null);
        network.awaitQuiet();

        network.servers().stream().skip(1).forEach(AddedAccountsTest::add);

        for (SimulatedServer other : network.servers()) {
            network.await(
                    "interest at " + other.name(), () -> other.subjects("X").contains("news"));
        }
        receiver.close();
    }

    @Test
    void shouldRememberWhoListensElsewhereInAnAccountThatOneServerRemovesAndAddsAgain() {
        add();
        SimulatedServer first = network.servers().get(0);
        SimulatedClient own = network.connect("own", first, "X");
        own.subscribe("own", null);
        List<SimulatedServer> others = network.servers().stream().skip(1).toList();
        others.forEach(other -> network.connect("r", other, "X").subscribe("news." + other.name(), null));
        network.awaitQuiet();

        own.close();
        first.reload(conf -> conf.replace(ADDED, "accounts {\n"));
        for (SimulatedServer other : others) {
            network.await(
                    "no interest of the removed account at " + other.name(),
                    () -> !other.subjects("X").contains("own"));
        }
        add(first);

        for (SimulatedServer other : others) {
            network.await(
                    "interest of " + other.name(), () -> first.subjects("X").contains("news." + other.name()));
        }
    }

    private void add() {
        network.servers().forEach(AddedAccountsTest::add);
    }

    private static void add(SimulatedServer server) {
        server.reload(conf -> conf.replace("accounts {\n", ADDED));
    }

    private void expectMessagesEverywhere() {
        for (SimulatedServer from : network.servers()) {
            for (SimulatedServer to : network.servers()) {
                // The interest of the pair before may still be on its way, so each pair has its own subject.
                String subject = "news." + from.name() + "." + to.name();
                SimulatedClient publisher = network.connect("p", from, "X");
                SimulatedClient receiver = network.connect("r", to, "X");
                receiver.subscribe(subject, null);
                network.await(
                        "interest of " + to.name() + " at " + from.name(),
                        () -> from.subjects("X").contains(subject));

                publisher.publish(subject, null, "hi");

                network.awaitQuiet();
                assertThat(receiver.takeArrivals()).hasSize(1);
                receiver.close();
                publisher.close();
                network.await(
                        "nobody at " + from.name(), () -> from.subjects("X").isEmpty());
            }
        }
    }
}
