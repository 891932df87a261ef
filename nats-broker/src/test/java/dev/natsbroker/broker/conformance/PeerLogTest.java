package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.ServerLog;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Routes and gateways that go wrong: the others go on, and the log names the server. The texts are our own, so no nats-server is asked. */
class PeerLogTest {
    private static final String ROUTE = "127\\.0\\.0\\.1:\\d+ - rid:\\d+ - ";
    private static final String GATEWAY = "127\\.0\\.0\\.1:\\d+ - gid:\\d+ - ";

    private final List<String> lines = new CopyOnWriteArrayList<>();

    @AutoClose
    private final TestServer server = EmbeddedServer.start("""
            server_name: A
            max_payload: 64KB
            write_deadline: 100ms
            cluster { name: C1, listen: "127.0.0.1:-1" }
            """, new Log());

    private TestServer startGateway() {
        return EmbeddedServer.start("gateway { name: GA, listen: \"127.0.0.1:-1\" }", new Log());
    }

    private void assertLoggedOnce(String pattern) {
        Await.until(pattern + " in the log", () -> lines.stream().anyMatch(line -> line.matches(pattern)));
        assertThat(lines).filteredOn(line -> line.matches(pattern)).hasSize(1);
    }

    @Test
    void shouldSayThatAServerHasItsName() {
        try (RoutePeer peer = RoutePeer.open(server)) {
            peer.sendConnect("A", "").sendInfo("A", "").readUntilClosed();

            assertLoggedOnce(ROUTE + "\"A\" - Remote server has a duplicate name: \"A\"");
        }
    }

    @Test
    void shouldSayThatAServerIsOfAnotherCluster() {
        try (RoutePeer peer = RoutePeer.open(server)) {
            peer.sendConnect("B", "").send("INFO {\"server_id\":\"NB\",\"server_name\":\"B\",\"cluster\":\"ZZ\"}\r\n");

            assertThat(peer.readUntilClosed()).isEmpty();
            assertLoggedOnce(ROUTE + "\"B\" - Rejecting connection, cluster name \"ZZ\" does not match \"C1\"");
        }
    }

    @Test
    void shouldKeepANameOnOneShortLine() {
        try (RoutePeer peer = RoutePeer.open(server)) {
            peer.sendConnect("B", "")
                    .send("INFO {\"server_id\":\"NB\",\"server_name\":\"B\\n" + "x".repeat(5_000)
                            + "\",\"cluster\":\"C1\"}\r\n")
                    .sync();

            assertThat(lines).noneMatch(line -> line.contains("\n") || line.length() > 500);
        }
    }

    @Test
    void shouldEndAStaleRouteAndKeepOneThatAnswers() {
        try (RoutePeer silent = RoutePeer.join(server, "B");
                RoutePeer lively = RoutePeer.join(server, "C")) {
            silent.sync();
            for (int i = 0; i < 4; i++) {
                lively.sync().sync(); // the second time, its PONG has arrived
                server.advance(Duration.ofSeconds(i == 0 ? 2 : 30));
            }

            assertThat(silent.readUntilClosed()).endsWith("-ERR 'Stale Connection'\r\n");
            assertLoggedOnce(ROUTE + "\"B\" - Stale Connection");
            lively.sync();
        }
    }

    @Test
    void shouldEndStaleGatewaysBothWays() {
        try (TestServer gateway = startGateway();
                GatewayPeer silent = GatewayPeer.join(gateway, "GB")) {
            for (int i = 0; i < 4; i++) {
                gateway.advance(Duration.ofSeconds(15));
            }

            assertThat(silent.readUntilClosed()).endsWith("-ERR 'Stale Connection'\r\n");
            assertThat(silent.incoming().readUntilClosed()).endsWith("-ERR 'Stale Connection'\r\n");
            assertThat(lines)
                    .filteredOn(line -> line.matches(GATEWAY + "\"SGB\" - Stale Connection"))
                    .hasSize(2);
        }
    }

    @Test
    @Tag("full")
    void shouldCutOffAStalledRouteAndServeTheOthers() {
        String body = "x".repeat(60_000) + "\r\n";
        try (RawClient publisher = server.connect().answeringPings();
                RoutePeer stalled = RoutePeer.join(server, "B");
                RoutePeer fast = RoutePeer.join(server, "C")) {
            stalled.send("RS+ $G feed\r\n").sync();
            fast.send("RS+ $G feed\r\n").sync();

            Await.until("the stalled route is cut off", () -> {
                publisher.send("PUB feed 60000\r\n" + body).expectSilenceUntilPong();
                fast.expectUntilPong("RMSG $G feed 60000", body.strip());
                server.advance(Duration.ofMillis(10));
                return lines.stream().anyMatch(line -> line.contains("Slow Consumer"));
            });

            stalled.socket().drainUntilClosed();
            assertLoggedOnce(ROUTE + "\"B\" - Slow Consumer Detected: .*");
            publisher.send("PUB feed 2\r\nhi\r\n").expectSilenceUntilPong();
            fast.expectUntilPong("RMSG $G feed 2", "hi");
        }
    }

    @Test
    void shouldEndARouteThatAnnouncesMoreThanAnyServerSends() {
        try (RoutePeer peer = RoutePeer.join(server, "B")) {
            peer.send("RMSG $G foo 999999999\r\n");

            assertThat(peer.readUntilClosed()).endsWith("-ERR 'Maximum Payload Violation'\r\n");
            assertLoggedOnce(ROUTE + "\"B\" - Maximum Payload Violation");
        }
    }

    @Test
    void shouldTakeAServerWithAnyPoolSize() {
        try (RoutePeer peer = RoutePeer.join(server, "B", ",\"route_pool_size\":2000000000");
                RoutePeer other = RoutePeer.join(server, "C", ",\"route_pool_size\":3")) {
            peer.sync();
            other.sync();
        }
    }

    @Test
    void shouldSayWhatTheOtherServerComplainsOf() {
        try (RoutePeer peer = RoutePeer.join(server, "B")) {
            peer.send("-ERR 'Authorization Violation'\r\n").readUntilClosed();

            assertLoggedOnce(ROUTE + "\"B\" - Route Error 'Authorization Violation'");
        }
    }

    @Test
    void shouldSendAGatewayThatPromisesNothingOnlyWhatItNames() {
        try (TestServer gateway = startGateway();
                RawClient client = gateway.connect();
                GatewayPeer old = GatewayPeer.join(gateway, "GB", false)) {
            old.want("RS+ $G named\r\n");

            client.send("PUB other 1\r\nx\r\nPUB named 1\r\nx\r\n").expectSilenceUntilPong();

            assertThat(old.messages()).containsExactly("RMSG $G named 1", "x");
            assertLoggedOnce(GATEWAY + "\"SGB\" - gateway \"GB\" .*gateway_iom.*");
        }
    }

    @Test
    void shouldPassOverGatewayAddressesThatAreNone() {
        try (TestServer gateway = startGateway();
                GatewayPeer peer = GatewayPeer.join(gateway, "GB")) {
            peer.want("INFO {\"gateway\":\"GB\",\"gateway_urls\":[\"no address\"]}\r\n");
            peer.want("INFO {\"gateway\":\"GX\",\"gateway_urls\":[\"no address\"],\"gateway_cmd\":1}\r\n");

            assertThat(peer.messages()).isEmpty();
        }
    }

    /** What an operator sees without debugging. */
    private final class Log implements ServerLog {
        @Override
        public void write(Level level, String text) {
            if (isEnabled(level)) {
                lines.add(text);
            }
        }

        @Override
        public boolean isEnabled(Level level) {
            return level != Level.TRACE && level != Level.DEBUG;
        }
    }
}
