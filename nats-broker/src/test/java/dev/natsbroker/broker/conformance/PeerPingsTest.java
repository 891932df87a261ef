package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code ping_interval} and {@code ping_max} of leaf nodes and gateways. */
@Tag("full")
class PeerPingsTest {
    private static final String PINGS = "listen: '127.0.0.1:-1', ping_interval: '3s', ping_max: 4";

    /** Answers no PING, and moves the clock by the interval after each. */
    private static int pingsUntilStale(EmbeddedServer server, RawClient peer) {
        int pings = 0;
        while (true) {
            server.advance(Duration.ofSeconds(3));
            String line = peer.readLine();
            while (!line.equals("PING") && !line.startsWith("-ERR")) {
                line = peer.readLine();
            }
            if (line.equals("-ERR 'Stale Connection'")) {
                return pings;
            }
            pings++;
        }
    }

    @Test
    void shouldPingALeafNodeAsItsBlockSays() {
        try (EmbeddedServer server = EmbeddedServer.start("leafnodes { " + PINGS + " }");
                RawClient socket = RawClient.dial(server.leafNodePort())) {
            new LeafPeer(socket, socket.readInfo()).sendConnect("L", "").sync();

            assertThat(pingsUntilStale(server, socket)).isEqualTo(4);
        }
    }

    @Test
    void shouldPingAGatewayAsItsBlockSays() {
        try (EmbeddedServer server =
                        EmbeddedServer.start("no_system_account: true, gateway { name: GA, " + PINGS + " }");
                RawClient socket = RawClient.dial(server.gatewayPort())) {
            String early = socket.send("CONNECT {\"name\":\"" + RoutePeer.id("B") + "\",\"gateway\":\"B\"}\r\n")
                    .send("INFO {\"server_id\":\"" + RoutePeer.id("B") + "\",\"gateway\":\"B\"}\r\nPING\r\n")
                    .readUntil("PONG");

            assertThat(early.lines().filter("PING"::equals).count() + pingsUntilStale(server, socket))
                    .isEqualTo(4);
        }
    }

    @Test
    void shouldWarnOfAGatewayIntervalAboveItsMaximum() {
        WarningLog log = new WarningLog();

        EmbeddedServer.start("gateway { name: GA, listen: '127.0.0.1:-1', ping_interval: '16s' }", log)
                .close();

        assertThat(log.lines).anyMatch(line -> line.contains("ping_interval") && line.contains("15s"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"leafnodes { %s }", "gateway { name: GA, %s }"})
    void shouldRefuseAReloadAndANegativeValue(String block) {
        try (EmbeddedServer server = EmbeddedServer.start(block.formatted(PINGS))) {
            assertThatThrownBy(() -> server.reload(block.formatted(PINGS.replace("3s", "4s"))))
                    .hasMessageContainingAll("config reload not supported", "ping_interval");
            assertThatThrownBy(() -> server.reload(block.formatted(PINGS.replace("3s", "-3s"))))
                    .hasMessageContaining("negative");
            assertThatThrownBy(() -> server.reload(block.formatted(PINGS.replace("max: 4", "max: -4"))))
                    .hasMessageContaining("ping_max is -4");
        }
    }
}
