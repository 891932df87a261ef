package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A server in lame duck mode closes a client to which a consumer on another server is delivering. */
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

    private String untilFirstPing = "";

    @BeforeEach
    void beginToClose() {
        assumeTrue(server.hasManualClock());
        client.send("SUB inbox 1\r\nSUB replies.* 2\r\nSUB news 3\r\n").expectSilenceUntilPong();
        deliver(1);
        server.enterLameDuckMode();
        peer.sync().sync();

        server.advance(Duration.ofMillis(100));

        untilFirstPing = peer.socket().readUntil("PING");
    }

    private void deliver(int sequence) {
        String ack = "$JS.ACK.s.c.1.%1$d.%1$d.1.0".formatted(sequence);
        peer.send("RMSG $G inbox " + ack + "@s 2\r\nhi\r\n");
        client.expect("MSG s 1 " + ack + " 2\r\nhi\r\n");
    }

    @Test
    void shouldKeepTheInterestInRepliesAndCoreMessagesUntilTheClose() {
        assertThat(untilFirstPing.lines())
                .filteredOn(line -> line.startsWith("RS- $G"))
                .containsExactly("RS- $G inbox");
    }

    @Test
    void shouldDeliverWhatWasSentBeforeTheOtherServerKnew() {
        deliver(2);
        peer.send("PONG\r\n").socket().readUntil("PING");
        deliver(3);
        peer.send("PONG\r\n");

        client.expectClosed();
        assertThat(peer.linesUntilPong()).doesNotContain("RS- $G inbox");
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
