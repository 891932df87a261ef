package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A leaf node of a hub with gateways: requests from other clusters carry the names of cluster and server before their reply subjects. */
class LeafMappedRepliesTest {
    private static final String NAMES = "_GR_.aaaaaa.bbbbbb.";

    @AutoClose
    private final ScriptedHub port = new ScriptedHub();

    @AutoClose
    private final TestServer server = TestServer.start(
            "server_name: L", "leafnodes { listen: \"127.0.0.1:-1\", " + port.remote("deny_imports: secret") + " }");

    @AutoClose
    private final LeafPeer hub = port.admit("").send("LS+ _GR_.>\r\n").sync();

    @AutoClose
    private final RawClient service = server.connect();

    private void request() {
        service.send("SUB svc 1\r\n").expectSilenceUntilPong();
        hub.send("LMSG svc " + NAMES + "inbox 1\r\n?\r\n");
        service.expect("MSG svc 1 inbox 1\r\n?\r\n");
        hub.sync();
    }

    @Test
    void shouldAnswerUnderTheNamesThatTheRequestHad() {
        request();

        service.send("PUB inbox 2\r\nok\r\nPUB other 0\r\n\r\n").expectSilenceUntilPong();

        hub.expectUntilPong("LMSG " + NAMES + "inbox 2", "ok");
    }

    @Test
    void shouldAnswerOnceIfTheHubHasHeardOfTheRequesterMeanwhile() {
        request();
        hub.send("LS+ inbox\r\n").sync();

        service.send("PUB inbox 2\r\nok\r\n").expectSilenceUntilPong();

        hub.expectUntilPong("LMSG " + NAMES + "inbox 2", "ok");
    }

    @Test
    void shouldGoByInterestAfterTwoSeconds() {
        assumeTrue(server.hasManualClock());
        request();
        server.advance(Duration.ofMillis(2001));
        server.advance(Duration.ZERO);
        service.answeringPings().send("PUB inbox 4\r\nlost\r\n").expectSilenceUntilPong();
        hub.send("LS+ inbox\r\n").expectUntilPong();

        service.send("PUB inbox 2\r\nok\r\n").expectSilenceUntilPong();

        hub.expectUntilPong("LMSG inbox 2", "ok");
    }

    @Test
    void shouldBringBackTheAnswerOfItsOwnLeafNode() {
        assumeFalse(TestServer.isReference()); // it passes the names on
        try (LeafPeer leaf = LeafPeer.join(server, "M", "")) {
            leaf.send("LS+ svc\r\n").sync();
            hub.send("LMSG svc " + NAMES + "inbox 1\r\n?\r\n").sync();
            leaf.expectUntilPong("LS+ inbox", "LMSG svc inbox 1", "?");

            leaf.send("LMSG inbox 2\r\nok\r\n").sync();

            assertThat(hub.linesUntilPong()).endsWith("LMSG " + NAMES + "inbox 2", "ok");
        }
    }

    @Test
    void shouldNotLetNamesHideADeniedSubject() {
        assumeFalse(TestServer.isReference());
        service.send("SUB > 1\r\n").expectSilenceUntilPong();

        hub.send("LMSG " + NAMES + "secret 0\r\n\r\nLMSG " + NAMES + NAMES + "secret 0\r\n\r\n")
                .send("LMSG " + NAMES + "open 0\r\n\r\n");

        service.expect("MSG open 1 0\r\n\r\n");
    }
}
