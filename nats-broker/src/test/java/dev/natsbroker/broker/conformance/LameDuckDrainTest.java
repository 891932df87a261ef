package dev.natsbroker.broker.conformance;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A server in lame duck mode closes a client to which another server is sending. nats-server drops what is on its way. */
class LameDuckDrainTest {
    @AutoClose
    private final TestServer server = TestServer.start(
            "cluster { name: C1, listen: \"127.0.0.1:-1\" }",
            "lame_duck_grace_period: 100ms",
            "lame_duck_duration: 31s");

    @AutoClose
    private final RawClient client = server.connect();

    @AutoClose
    private final RoutePeer peer = RoutePeer.join(server, "B");

    @BeforeEach
    void beginToClose() {
        assumeTrue(server.hasManualClock());
        client.send("SUB inbox 1\r\n").expectSilenceUntilPong();
        server.enterLameDuckMode();
        peer.sync().sync();

        server.advance(Duration.ofMillis(100));

        peer.socket().readUntil("RS- $G inbox");
    }

    @Test
    void shouldDeliverWhatWasSentBeforeTheOtherServerKnew() {
        peer.send("RMSG $G inbox 2\r\nhi\r\n");
        client.expect("MSG inbox 1 2\r\nhi\r\n");

        for (int roundTrip = 0; roundTrip < 2; roundTrip++) {
            peer.socket().readUntil("PING");
            peer.send("PONG\r\n");
        }

        client.expectClosed();
        peer.expectUntilPong();
    }

    @Test
    void shouldNotWaitLongForAServerThatHangs() {
        client.expectSilenceUntilPong();

        server.advance(Duration.ofMillis(250));

        client.expectClosed();
    }

    @Test
    void shouldNotWaitForAServerThatHasGone() {
        peer.close();

        client.expectClosed();
    }
}
