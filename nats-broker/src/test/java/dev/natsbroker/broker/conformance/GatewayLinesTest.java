package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.natsbroker.broker.runtime.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The less common lines between clusters, and their limits. */
class GatewayLinesTest {
    private static final String CONF = """
            gateway { name: GA, listen: "127.0.0.1:-1" }
            accounts { AC { users: [{user: a, password: a}] } }
            no_auth_user: a
            """;

    @AutoClose
    private final TestServer server = TestServer.start(CONF);

    @AutoClose
    private final RawClient client = server.connect().answeringPings();

    @AutoClose
    private final GatewayPeer peer = GatewayPeer.join(server, "GB");

    @Test
    void shouldSendNothingOfAnAccountUntilItIsWantedAgain() {
        peer.want("RS+ AC foo\r\nA- AC\r\n");
        client.send("PUB foo 1\r\nx\r\n").expectSilenceUntilPong();
        assertThat(peer.messages()).isEmpty();

        peer.want("A+ AC\r\nINFO {\"gateway\":\"GB\",\"gateway_cmd\":2,\"gateway_cmd_payload\":\"QUM=\"}\r\n"
                + "RS+ AC bar\r\nINFO {\"gateway\":\"GB\",\"gateway_cmd\":3,\"gateway_cmd_payload\":\"QUM=\"}\r\n");
        client.send("PUB bar 1\r\ny\r\n").expectSilenceUntilPong();
        assertThat(peer.messages()).containsExactly("RMSG AC bar 1", "y");
    }

    @Test
    void shouldGoOnServingQueueGroupsOfAnAccountThatIsNotWanted() {
        peer.want("RS+ AC work g 1\r\nA- AC\r\n");

        client.send("PUB work 1\r\nx\r\n").expectSilenceUntilPong();

        assertThat(peer.messages()).containsExactly("RMSG AC work | g 1", "x");
    }

    @Test
    void shouldSayOnceThatItDoesNotWantAnUnknownAccount() {
        peer.wanted();

        peer.send("RMSG NOPE foo 1\r\nx\r\nRMSG AC foo 1\r\nx\r\nRMSG NOPE bar 1\r\nx\r\n");

        assertThat(peer.wanted()).containsExactly("A- NOPE");
    }

    @Test
    void shouldTakeMessagesOfAnAccountThatWasUnknownOnceItIsAdded() {
        assumeFalse(TestServer.isReference());
        peer.send("RMSG LATE foo 1\r\nx\r\n").wanted();

        ((EmbeddedServer) server).reload(CONF.replace("AC {", "LATE { users: [{user: l, password: l}] }, AC {"));

        try (RawClient late = server.connect("\"user\":\"l\",\"pass\":\"l\"")) {
            late.send("SUB foo 1\r\n").expectSilenceUntilPong();
            List<String> said = new ArrayList<>();
            Await.until("the interest", () -> said.addAll(peer.wanted()) && said.contains("RS+ LATE foo"));
            assertThat(said).containsSubsequence("A+ LATE", "RS+ LATE foo");
            peer.send("RMSG LATE foo 1\r\ny\r\n");
            late.expect("MSG foo 1 1\r\ny\r\n");
        }
    }

    @Test
    void shouldEndEachWayOnAnErrorAndConnectAgain() {
        assertThat(peer.send("-ERR 'anything'\r\n").readUntilClosed()).doesNotContain("-ERR");
        assertThat(peer.incoming().send("-ERR 'anything'\r\n").readUntilClosed())
                .doesNotContain("-ERR");

        server.advance(Duration.ofSeconds(2));

        peer.acceptBack();
    }

    @Test
    @Tag("full")
    void shouldDeliverMoreThanItsOwnClientsMayPublish() {
        String body = "x".repeat(2 << 20);
        client.send("SUB big 1\r\n").expectSilenceUntilPong();

        peer.send("RMSG AC big " + body.length() + "\r\n" + body + "\r\n");

        client.expect("MSG big 1 " + body.length() + "\r\n");
        assertThat(client.receive(body.length())).containsOnly('x');
    }

    @Test
    void shouldTakeControlLinesOfUpTo64KiB() {
        peer.want("RS+ AC " + "s".repeat(65_500) + "\r\n");

        peer.incoming().send("RS+ AC " + "s".repeat(66_000) + "\r\n");

        assertThat(peer.incoming().readUntilClosed()).contains("-ERR 'maximum control line exceeded'\r\n");
    }

    @Test
    void shouldTurnAwayAClusterOfAnotherNameThanItWanted() {
        try (PeerListener port = new PeerListener()) {
            peer.want("INFO {\"server_id\":\"NB\",\"gateway\":\"GC\",\"gateway_urls\":[\"127.0.0.1:" + port.port()
                    + "\"],\"gateway_cmd\":1}\r\n");

            try (RawClient other = port.accept()) {
                other.send("INFO {\"server_id\":\"NX\",\"gateway\":\"GX\",\"gateway_iom\":true}\r\n");

                assertThat(other.readUntilClosed())
                        .isEqualTo(
                                "-ERR 'Connection from \"GA\" rejected, wanted to connect to \"GC\", this is \"GX\"'\r\n");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"GET / HTTP/1.1\r\nHost: a\r\n\r\n", "\u0016\u0003\u0001\u0002\u0000", "SSH-2.0-OpenSSH_9\r\n"})
    void shouldTurnAwayForeignProtocols(String greeting) {
        try (GatewayPeer stranger = GatewayPeer.open(server, "GX")) {
            assertThat(stranger.send(greeting).readUntilClosed()).isEqualTo("-ERR 'Authorization Violation'\r\n");
            assertThat(peer.messages()).isEmpty();
        }
    }
}
