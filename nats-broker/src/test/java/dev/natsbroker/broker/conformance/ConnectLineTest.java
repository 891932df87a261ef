package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.natsbroker.broker.conformance.CalloutService.Grant;
import dev.natsbroker.broker.conformance.LoginModel.Port;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code max_connect_line}, the limit of CONNECT alone. */
@Tag("full")
class ConnectLineTest {
    private static final String EXCEEDED = "-ERR 'maximum control line exceeded'";
    private static final String CALLOUT =
            "authorization { timeout: 20, users: [ { user: auth, password: auth } ], auth_callout { issuer: "
                    + CalloutService.ISSUER.publicKey() + ", auth_users: [ auth ] } }";

    @BeforeEach
    void skipReference() {
        assumeFalse(TestServer.isReference(), "nats-server before 2.15.4 lacks the option");
    }

    private static String answerToConnect(TestServer server, int length) {
        try (RawClient client = server.open()) {
            String head = "{\"verbose\":false,\"name\":\"";
            return client.send("CONNECT " + head + "x".repeat(length - head.length() - 2) + "\"}\r\nPING\r\n")
                    .readLine();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "none,'',4096",
        "none,max_control_line: 8000,8000",
        "none,max_connect_line: 8000,8000",
        "none,max_connect_line: 100,100",
        "callout,'',65536",
        "callout,max_connect_line: 0,65536",
        "callout,max_control_line: 4095,4095",
        "callout,max_control_line: 70000,70000",
        "operator,'',65536"
    })
    void shouldLimitConnectByTheKindOfLogin(String login, String conf, int limit) {
        String logins = login.equals("callout") ? CALLOUT : login.equals("none") ? "" : OperatedServer.conf("");
        try (TestServer server = TestServer.start(logins, conf)) {
            assertThat(answerToConnect(server, limit)).isIn("PONG", "-ERR 'Authorization Violation'");
            assertThat(answerToConnect(server, limit + 1)).isEqualTo(EXCEEDED);
        }
    }

    @Test
    void shouldReloadTheLimitAndLeaveOtherLinesAlone() {
        try (TestServer server = TestServer.start("")) {
            server.reload("max_connect_line: 8000");

            assertThat(answerToConnect(server, 8000)).isEqualTo("PONG");
            try (RawClient client = server.connect()) {
                assertThat(client.send("SUB " + "x".repeat(5000) + " 1\r\n").readLine())
                        .isEqualTo(EXCEEDED);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CLIENT", "WEBSOCKET", "LEAF", "LEAF_BY_WEBSOCKET"})
    void shouldPassALongTokenToTheCallout(Port port) throws IOException {
        String token = "x".repeat(150_000);
        try (TestServer server = TestServer.start(
                        CALLOUT,
                        "max_connect_line: 200000",
                        "leafnodes { listen: '127.0.0.1:-1' }",
                        "websocket { listen: '127.0.0.1:-1', no_tls: true }");
                CalloutService service = new CalloutService(server, false, request -> new Grant("'aud':'$G'", ""));
                LoginPeer peer = LoginPeer.open(server, port, false)) {

            assertThat(peer.logIn(",'auth_token':'" + token + "'")).isEqualTo("$G");
            assertThat(service.requests().get(0).at("/connect_opts/auth_token").asString())
                    .isEqualTo(token);
        }
    }
}
