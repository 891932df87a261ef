package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.WebSocketClient.BINARY;
import static dev.natsbroker.broker.conformance.WebSocketClient.FINAL;
import static dev.natsbroker.broker.conformance.WebSocketClient.PING;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

/** WebSocket clients that do not read what is sent to them. */
class WebSocketBackPressureTest {
    private static final int SMALL_BUFFER = 16 << 10;
    private static final String WEB_SOCKET = "websocket { listen: \"127.0.0.1:-1\", no_tls: true }";
    private static final String BLOCK = "PUB foo 65536\r\n" + "x".repeat(65536) + "\r\n";

    /** Subscribes; returns the client's number. */
    private static long subscribe(WebSocketClient slow) {
        long id = slow.readInfo().path("client_id").asLong();
        slow.sendConnect().send("SUB foo 1\r\n").expectSilenceUntilPong();
        return id;
    }

    @Test
    void shouldCutOffAClientWithTooMuchPending() {
        try (TestServer server = TestServer.start("max_pending: 1MB", WEB_SOCKET);
                WebSocketClient slow = WebSocketClient.dialSlowly(server.webSocketPort(), SMALL_BUFFER);
                RawClient publisher = server.connect()) {
            long id = subscribe(slow);

            publisher.send(BLOCK.repeat(300)).expectSilenceUntilPong();

            Await.until("a slow consumer", () -> server.slowConsumers() == 1);
            assertThat(server.closeReason(id)).isEqualTo("Slow Consumer (Pending Bytes)");
            assertThat(slow.drainUntilClosed()).isLessThan(300L * 65536);
            publisher.expectSilenceUntilPong();
        }
    }

    @Test
    void shouldCutOffAClientThatTakesNothingForTheWriteDeadline() {
        Duration deadline = Duration.ofSeconds(1);
        try (TestServer server = TestServer.start("write_deadline: 1s", WEB_SOCKET);
                WebSocketClient slow = WebSocketClient.dialSlowly(server.webSocketPort(), SMALL_BUFFER);
                RawClient publisher = server.connect()) {
            long id = subscribe(slow);

            publisher.send(BLOCK.repeat(200)).expectSilenceUntilPong();

            Await.until("a slow consumer", () -> {
                server.advance(deadline);
                return server.slowConsumers() == 1;
            });
            assertThat(server.closeReason(id)).isEqualTo("Slow Consumer (Write Deadline)");
        }
    }

    @Test
    @Tag("full")
    void shouldDeliverEverythingToAClientThatReadsLate() {
        try (TestServer server = TestServer.start(WEB_SOCKET);
                WebSocketClient late = WebSocketClient.dialSlowly(server.webSocketPort(), SMALL_BUFFER);
                RawClient publisher = server.connect()) {
            subscribe(late);

            publisher.send(BLOCK.repeat(320)).expectSilenceUntilPong(); // 20 MiB, far below max_pending

            String message = "MSG foo 1 65536\r\n" + "x".repeat(65536) + "\r\n";
            for (int i = 0; i < 320; i++) {
                late.expect(message);
            }
            late.expectSilenceUntilPong();
            assertThat(server.slowConsumers()).isZero();
        }
    }

    /** nats-server does not hold frames, so that it has nothing to fear here. */
    @Test
    @DisabledIfSystemProperty(named = TestServer.REFERENCE, matches = "true")
    void shouldTakeLittleBeforeTheLogin() {
        try (TestServer server = TestServer.start("authorization { token: t }", WEB_SOCKET);
                WebSocketClient stranger = WebSocketClient.open(server.webSocketPort());
                WebSocketClient user = WebSocketClient.open(server.webSocketPort())) {
            byte[] large = WebSocketClient.frame(FINAL | BINARY, new byte[1 << 20]);
            stranger.trySend(Arrays.copyOf(large, 1 << 19));

            stranger.expectRejected();

            user.sendConnect("\"auth_token\":\"t\"").expectSilenceUntilPong();
            user.send("SUB foo 1\r\n" + BLOCK.repeat(10)).expect("MSG foo 1 65536\r\n");
        }
    }

    @Test
    @Tag("full")
    void shouldServeOthersBesideAConnectionThatIsFullOfAnswersToPings() {
        byte[] ping = WebSocketClient.frame(FINAL | PING, new byte[125]);
        ByteArrayOutputStream pings = new ByteArrayOutputStream();
        for (int i = 0; i < 5_000; i++) {
            pings.writeBytes(ping);
        }
        try (TestServer server = TestServer.start("max_pending: 1MB", WEB_SOCKET);
                WebSocketClient flood = WebSocketClient.dialSlowly(server.webSocketPort(), SMALL_BUFFER);
                RawClient other = server.connect()) {
            flood.readInfo();
            flood.sendConnect();

            for (int i = 0; i < 100; i++) {
                flood.trySend(pings.toByteArray());
            }

            other.expectSilenceUntilPong();
        }
    }
}
