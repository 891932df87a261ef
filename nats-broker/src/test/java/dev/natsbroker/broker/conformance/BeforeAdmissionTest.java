package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.natsbroker.broker.auth.NKey;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nothing is done for a client before it is admitted, and nothing is kept from before, as with nats-server 2.15.1. */
class BeforeAdmissionTest {
    private static final String HASH_OF_SECRET = "\"$2a$04$1yA6WgXEP2ujGy7vKP4iGuyqweZHrKz9EMTepqI5pYaY3F1XeQe8m\"";
    private static final String WITH_GUEST = """
            accounts {
              SHOP { users: [ { user: guest, password: secret, permissions { subscribe { deny: "cards.>" } } }, { user: shop, password: secret } ] }
              OTHER { users: [ { user: other, password: secret } ] }
            }
            no_auth_user: guest
            """;

    private static String login(String user) {
        return "\"user\":\"" + user + "\",\"pass\":\"secret\"";
    }

    @ParameterizedTest
    @ValueSource(strings = {"other", "shop"})
    void shouldEndTheSubscriptionsOfTheGuestAtALogin(String user) {
        try (TestServer server = TestServer.start(WITH_GUEST);
                RawClient client = server.open();
                RawClient shop = server.connect(login("shop"))) {
            client.send("SUB > 1\r\n").expect("+OK\r\n");

            client.sendConnect(login(user)).expectSilenceUntilPong();
            shop.send("PUB cards.new 0\r\n\r\n").expectSilenceUntilPong();

            client.expectSilenceUntilPong();
        }
    }

    @Test
    void shouldCountNobodyInTheAccountOfTheGuestWhoLogsInToAnother() {
        try (TestServer server =
                        TestServer.start(WITH_GUEST.replace("SHOP {", "SHOP { limits { max_connections: 1 },"));
                RawClient silent = server.open();
                RawClient guest = server.connect()) {
            guest.expectSilenceUntilPong();

            silent.sendConnect(login("other")).expectSilenceUntilPong();
        }
    }

    @Test
    void shouldGiveASilentClientNoMoreTimeWhereThereIsAGuest() {
        try (TestServer server = TestServer.start(WITH_GUEST, "authorization { timeout: 0.5 }");
                RawClient client = server.open()) {
            server.advance(Duration.ofSeconds(1));

            client.expect("-ERR 'Authentication Timeout'\r\n").expectClosed();
        }
    }

    @Test
    void shouldAskForConnectWhereTheGuestIsAnNkey() {
        String nkey = Tokens.key(NKey.Type.USER).publicKey();
        try (TestServer server = TestServer.start(
                        "authorization { users: [ { nkey: " + nkey + " } ] }", "no_auth_user: " + nkey);
                RawClient polite = server.connect();
                RawClient client = server.open()) {
            polite.expectSilenceUntilPong();

            client.send("PING\r\n").expect("-ERR 'Authorization Violation'\r\n").expectClosed();
        }
    }

    /** A hash is checked on another thread, while the operations wait. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "max_connections: 1 | | secret",
                " | limits { max_connections: 1 } | secret",
                "no_auth_user: a | limits { max_connections: 1 } | secret",
                " | limits { max_connections: 1 } | " + HASH_OF_SECRET
            })
    void shouldDoNothingThatIsSentBehindAConnectBeyondTheLimit(
            @Nullable String ofServer, @Nullable String ofAccount, String password) {
        try (TestServer server = TestServer.start(
                        Objects.toString(ofServer, ""),
                        "accounts { A { users: [ { user: a, password: " + password + " } ]",
                        Objects.toString(ofAccount, "") + " } }");
                RawClient first = server.connect(login("a"))) {
            first.send("SUB x 1\r\n").expectSilenceUntilPong();

            try (RawClient second = server.open()) {
                second.trySend(("CONNECT {" + login("a") + "}\r\nPUB x 0\r\n\r\nPING\r\n")
                        .getBytes(StandardCharsets.US_ASCII));
                assertThat(second.readUntilClosed()).doesNotContain("+OK", "PONG");
            }

            first.expectSilenceUntilPong();
        }
    }

    @Test
    void shouldTakeFewBytesOfALeafNodeByWebSocketBeforeItsLogin() {
        assumeFalse(TestServer.isReference(), "nats-server does not hold frames");
        try (TestServer server = TestServer.start(LoginSetup.TOKEN.conf(LoginModel.Change.NONE));
                WebSocketClient leaf = WebSocketClient.send(
                        server.webSocketPort(),
                        WebSocketClient.upgrade(server.webSocketPort()).replace("GET /", "GET /leafnode"))) {
            leaf.readInfo();
            byte[] frame = WebSocketClient.frame(WebSocketClient.FINAL | WebSocketClient.BINARY, new byte[1 << 20]);

            leaf.trySend(Arrays.copyOf(frame, frame.length - 1));

            assertThat(leaf.drainUntilClosed()).isLessThan(1000);
        }
    }
}
