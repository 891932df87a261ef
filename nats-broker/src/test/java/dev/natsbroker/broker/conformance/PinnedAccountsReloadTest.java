package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.ServerLinks.assertExchange;
import static dev.natsbroker.broker.conformance.ServerLinks.start;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.cluster.PeerFigures;
import dev.natsbroker.broker.conformance.ServerLinks.Kind;
import dev.natsbroker.broker.runtime.Await;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reloads that change {@code cluster.accounts}, server by server. */
@Tag("full")
class PinnedAccountsReloadTest {
    private static final String ACCOUNTS = "accounts { AC { users: [{ user: a, password: a }] } }\nno_auth_user: a\n";

    private final List<TestServer> servers = new ArrayList<>();

    @AfterEach
    void stop() {
        servers.forEach(TestServer::close);
    }

    private String conf(int server, String pinned) {
        String fields = "compression: fast, accounts: [" + pinned + "]";
        return ACCOUNTS + (server == 0 ? Kind.ROUTE.accepting(fields) : Kind.ROUTE.soliciting(servers.get(0), fields));
    }

    private void startCluster(boolean... areOurs) {
        for (boolean isOurs : areOurs) {
            servers.add(start(isOurs, conf(servers.size(), "")));
        }
        assertConnected(false);
    }

    private void reload(int server, String pinned) {
        servers.get(server).reload(conf(server, pinned));
    }

    private void assertConnected(boolean isPinned) {
        int count = (servers.size() - 1) * (isPinned ? 5 : 4); // with the pool and the system account
        servers.forEach(server -> Await.until(count + " routes", () -> routesOf(server) == count));
        for (int i = 0; i < servers.size(); i++) {
            assertExchange(servers.get(i), servers.get((i + 1) % servers.size()));
        }
    }

    private static int routesOf(TestServer server) {
        return server instanceof ReferenceServer theirs
                ? theirs.ask("/routez").path("num_routes").asInt()
                : ServerLinks.connectionsOf(server).size();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldMoveAnAccountAtTheFirstReloadAndKeepTheOtherRoutes(int first) {
        startCluster(true, true);
        List<Long> ids = ServerLinks.connectionsOf(servers.get(0)).stream()
                .map(PeerFigures::id)
                .toList();

        for (String pinned : List.of("AC", "")) {
            reload(first, pinned);
            assertConnected(!pinned.isEmpty());
            reload(1 - first, pinned);
            assertConnected(!pinned.isEmpty());
        }

        assertThat(ServerLinks.connectionsOf(servers.get(0)))
                .extracting(PeerFigures::id)
                .isEqualTo(ids);
    }

    @Nested
    @WithNatsServer
    class InAMixedCluster {
        @ParameterizedTest
        @ValueSource(ints = {0, 2})
        void shouldMoveAnAccountIfOursReloadsFirst(int ours) {
            startCluster(ours == 0, false, ours == 2);

            reload(ours, "AC");
            assertConnected(true);
            reloadAll("AC");
            reloadAll("");
        }

        @Test
        void shouldMoveAnAccountIfTheirsReloadsFirst() {
            startCluster(false, true, true);

            reloadAll("AC");
            reloadAll("");
        }

        private void reloadAll(String pinned) {
            for (int server = 0; server < servers.size(); server++) {
                reload(server, pinned);
            }
            assertConnected(!pinned.isEmpty());
        }
    }
}
