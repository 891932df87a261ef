package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** How long another server may take to introduce itself on a route. */
class RouteTimeoutTest {
    private static final String TIMED_OUT = "-ERR 'Authentication Timeout'\r\n";

    private static TestServer serverWith(String authorization) {
        return TestServer.start(
                "server_name: A", "cluster { name: C1, listen: \"127.0.0.1:-1\", pool_size: -1", authorization, "}");
    }

    @Test
    void shouldWaitForASlowServerIfNoLoginIsAskedFor() {
        try (TestServer server = serverWith("");
                RawClient client = server.connect().answeringPings();
                RoutePeer slow = RoutePeer.open(server)) {
            server.advance(Duration.ofSeconds(5));
            client.expectSilenceUntilPong();

            slow.sendConnect("B", "").sendInfo("B", "").sync();
            client.send("SUB foo 1\r\n").expectSilenceUntilPong();

            slow.expectUntilPong("RS+ $G foo");
        }
    }

    @Test
    void shouldTurnAwayWhoSaysNothingForLong() {
        assumeFalse(TestServer.isReference(), "nats-server waits for ever");
        try (TestServer server = serverWith("");
                RoutePeer silent = RoutePeer.open(server)) {
            server.advance(Duration.ofSeconds(10));

            assertThat(silent.readUntilClosed()).endsWith(TIMED_OUT);
        }
    }

    @Test
    void shouldGiveASilentServerNoMoreTimeThanItsPingsWould() {
        try (TestServer server = serverWith("compression: s2_fast, ping_interval: \"1s\", ping_max: 1");
                RoutePeer silent = RoutePeer.open(server)) {
            server.advance(Duration.ofSeconds(2));

            assertThat(silent.readUntilClosed()).contains("-ERR");
        }
    }

    @Test
    void shouldGiveTwoSecondsForALogin() {
        try (TestServer server = serverWith("authorization { user: route, password: secret }");
                RoutePeer silent = RoutePeer.open(server)) {
            server.advance(Duration.ofSeconds(2));

            assertThat(silent.readUntilClosed()).endsWith(TIMED_OUT);
        }
    }
}
