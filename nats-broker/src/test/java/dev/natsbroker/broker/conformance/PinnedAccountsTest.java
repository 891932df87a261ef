package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Accounts with a route of their own. */
class PinnedAccountsTest {
    private static final String CONF = """
            server_name: A
            cluster { name: C1, listen: "127.0.0.1:-1", pool_size: 1, accounts: [AC], routes: [%s] }
            accounts { AC { users: [{user: a, password: a}] }, AD { users: [{user: d, password: d}] } }
            """;
    private static final String POOL = ",\"route_pool_size\":1";
    private static final String PIN_AD =
            "INFO {\"server_id\":\"\",\"route_pool_size\":1,\"route_account\":\"AD\",\"route_acc_add_reqid\":\"R1\"}\r\n";

    @AutoClose
    private final TestServer server = TestServer.start(CONF.formatted(""));

    @AutoClose
    private final RoutePeer pool = RoutePeer.join(server, "B", POOL);

    private static String only(String account) {
        return POOL + ",\"route_account\":\"" + account + "\"";
    }

    private RawClient connect(String user) {
        return server.connect("\"headers\":true", "\"user\":\"" + user + "\",\"pass\":\"" + user + "\"")
                .answeringPings();
    }

    @Test
    void shouldLeaveOutTheAccountOnItsOwnRoute() {
        try (RoutePeer pinned = RoutePeer.join(server, "B", only("AC"));
                RawClient client = connect("a")) {
            client.send("SUB in 1\r\nSUB work g 2\r\nUNSUB 2\r\n").expectSilenceUntilPong();
            pinned.expectUntilPong("RS+ in", "RS+ work g 1", "RS- work g");

            pinned.send("RS+ out\r\nRS+ jobs g 2\r\nRMSG in rep 2\r\nhi\r\nLMSG LC in 0 2\r\nho\r\n")
                    .sync();
            client.expect("MSG in 1 rep 2\r\nhi\r\nMSG in 1 2\r\nho\r\n");

            client.send("PUB out 1\r\nx\r\nHPUB jobs rep 12 13\r\nNATS/1.0\r\n\r\ny\r\n")
                    .expectSilenceUntilPong();
            pinned.expectUntilPong("RMSG out 1", "x", "HMSG jobs + rep g 12 13", "NATS/1.0", "", "y");
            pool.expectUntilPong();
        }
    }

    @Test
    void shouldRejectARouteForAnAccountThatIsNotPinned() {
        try (RoutePeer other = RoutePeer.open(server)) {
            other.sendConnect("B", "").sendInfo("B", only("AD"));

            assertThat(other.readUntilClosed()).endsWith("-ERR 'No route for account \"AD\"'\r\n");
            pool.sync();
        }
    }

    @Test
    void shouldMoveAnAccountThatTheOtherServerPinsByAReload() {
        try (RawClient client = connect("d")) {
            client.send("SUB in 1\r\n").expectSilenceUntilPong();
            pool.send("RS+ AD out\r\n").sync();

            pool.send(PIN_AD);

            assertThat(awaitConfirmation(pool))
                    .contains("\"route_acc_add_reqid\":\"R1\"")
                    .doesNotContain("route_account");
            try (RoutePeer pinned = RoutePeer.open(server).sendConnect("B", "").sendInfo("B", only("AD"))) {
                assertThat(pinned.send("RS+ out\r\n").linesUntilPong()).contains("RS+ in");
                pool.sync();
                client.send("SUB more 2\r\nPUB out 1\r\nx\r\n").expectSilenceUntilPong();
                pinned.expectUntilPong("RS+ more", "RMSG out 1", "x");
                pool.expectUntilPong();
            }
        }
    }

    @Test
    void shouldOpenTheRouteOfAMovedAccountIfItOpenedTheOthers() {
        assumeFalse(TestServer.isReference(), "it waits for its own reload");
        List<RoutePeer> routes = new ArrayList<>();
        try (PeerListener port = new PeerListener();
                TestServer dialing = TestServer.start(CONF.formatted("\"nats://127.0.0.1:" + port.port() + '"'))) {
            for (int i = 0; i < 3; i++) { // the pool, AC and the system account
                routes.add(RoutePeer.accept(port, "B", POOL).sync().sync());
            }

            awaitConfirmation(routes.get(0).send(PIN_AD));

            routes.add(RoutePeer.accept(port, "B", POOL));
            assertThat(routes.get(3).info().path("route_account").asString()).isEqualTo("AD");
            assertThat(routes.get(3).info().path("port").asInt()).isEqualTo(dialing.clusterPort());
        } finally {
            routes.forEach(RoutePeer::close);
        }
    }

    private static String awaitConfirmation(RoutePeer peer) {
        String line = peer.socket().readLine();
        while (!line.startsWith("INFO ")) {
            line = peer.socket().readLine();
        }
        return line;
    }
}
