package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.cluster.leaf.LeafFigures;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A reload adds, removes and changes the remotes of a server. */
class LeafRemotesReloadTest {
    private static final String ACCOUNTS = "A { users: [{user: A, password: A}] }, B {}";
    private static final Duration SEVERAL_ATTEMPTS = Duration.ofSeconds(5);

    @AutoClose
    private final SimulatedNetwork network = SimulatedNetwork.planned(1, Topology::ofClusterWithLeafNode);

    private final SimulatedServer hub = network.servers().get(0);
    private final SimulatedServer leaf = network.servers().get(3);

    @Test
    void shouldConnectTheFirstRemoteOfAStandaloneServerWithTheInterestOfItsClients() {
        start();
        SimulatedClient subscriber = network.connect("subscriber", leaf, "A");
        subscriber.subscribe("news", null);

        reload(remote("A:A", "A"));

        network.connect("publisher", hub, "A").publish("news", null, "text");
        network.awaitQuiet();
        assertThat(subscriber.takeArrivals()).hasSize(1);
    }

    @Test
    void shouldAddAndRemoveARemoteAndKeepTheConnectionOfAnother() {
        start(remote("A:A", "A"));
        long kept = connections().get(0).connection().id();

        reload(remote("B:B", "B"), remote("A:A", "A"));
        assertThat(connections()).extracting(LeafFigures::account).containsExactly("A", "B");

        reload(remote("A:A", "A"));
        assertThat(connections()).extracting(each -> each.connection().id()).containsExactly(kept);
    }

    @Test
    void shouldAddARemoteTogetherWithItsAccount() {
        start(remote("A:A", "A"));

        leaf.reload(old -> conf(remote("A:A", "A"), remote("L:L", "NEW")).replace("B {}", "B {}, NEW {}"));
        network.pass(SEVERAL_ATTEMPTS);

        assertThat(connections()).extracting(LeafFigures::account).containsExactly("A", "L");
    }

    @Test
    void shouldLogInAgainWithAChangedUser() {
        start(remote("A:A", "A"));

        reload(remote("B:B", "A"));

        assertThat(connections()).extracting(LeafFigures::account).containsExactly("B");
    }

    @Test
    void shouldDisableAndEnableTheOnlyRemote() {
        start(remote("A:A", "A"));

        reload(remote("A:A", "A, disabled: true"));
        assertThat(connections()).isEmpty();

        reload(remote("A:A", "A, disabled: false"));
        assertThat(connections()).hasSize(1);
    }

    @Test
    void shouldApplyAChangedDenyList() {
        start(remote("A:A", "A"));
        network.connect("subscriber", leaf, "A").subscribe("secret", null);

        reload(remote("A:A", "A, deny_imports: secret"));

        assertThat(connections()).hasSize(1);
        assertThat(hub.subjects("A")).isEmpty();
    }

    @Test
    @Tag("full")
    void shouldEndTheAttemptOfARemovedRemoteAtAnyStage() {
        start();

        for (int steps = 0; steps < 60; steps++) {
            leaf.reload(old -> conf(remote("A:A", "A")));
            network.scheduler().takeSteps(steps);
            reload();

            assertThat(network.linesBetween(leaf, hub))
                    .as("after %d steps", steps)
                    .isEmpty();
        }
    }

    @Test
    void shouldChangeNothingIfOneRemoteCannotBeUsed() {
        start(remote("A:A", "A"));

        assertThatThrownBy(() -> reload(remote("B:B", "B"), remote("L:L", "MISSING")))
                .hasMessageContaining("there is no account \"MISSING\"");
        assertThatThrownBy(() -> reload(remote("B:B", "B, credentials: missing.creds")))
                .hasMessageContaining("missing.creds cannot be used");

        network.pass(SEVERAL_ATTEMPTS);
        assertThat(connections()).extracting(LeafFigures::account).containsExactly("A");
    }

    private void start(String... remotes) {
        leaf.configure(conf(remotes));
        hub.start();
        leaf.start();
        network.pass(SEVERAL_ATTEMPTS);
    }

    private void reload(String... remotes) {
        leaf.reload(old -> conf(remotes));
        network.pass(SEVERAL_ATTEMPTS);
    }

    private static String conf(String... remotes) {
        return "accounts { %s }\nleafnodes { remotes: [%s] }".formatted(ACCOUNTS, String.join(", ", remotes));
    }

    private String remote(String login, String account) {
        return "{ url: \"nats://%s@%s\", account: %s }".formatted(login, hub.leafNodeAddress(), account);
    }

    private List<LeafFigures> connections() {
        return hub.others().leafNodes(false);
    }
}
