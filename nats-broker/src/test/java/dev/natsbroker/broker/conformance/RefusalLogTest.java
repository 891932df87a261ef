package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.runtime.ManualClock;
import dev.natsbroker.broker.runtime.ServerLog;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What the log says of clients and imports that were turned away. The texts are our own, so no nats-server is asked. */
class RefusalLogTest {
    private static final NKey OPERATOR = Tokens.key(NKey.Type.OPERATOR);
    private static final NKey ACCOUNT = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey USER = Tokens.key(NKey.Type.USER);
    private static final String SECRET = "open-sesame";
    private static final String VIOLATION = "-ERR 'Authorization Violation'\r\n";

    private final List<String> lines = new CopyOnWriteArrayList<>();

    @Test
    void shouldSayWhyATokenWasRejected() {
        String token = Tokens.user(ACCOUNT, USER, "'exp':" + (Tokens.SIGNED + 1), "'bearer_token':true");
        try (NatsBroker broker = start(
                        "operator: " + Tokens.operator(OPERATOR, ""),
                        "resolver: MEMORY",
                        "resolver_preload {",
                        ACCOUNT.publicKey() + ": " + Tokens.account(OPERATOR, ACCOUNT, "", ""),
                        "}");
                RawClient client = RawClient.open(broker.port())) {
            client.sendConnect("\"jwt\":\"" + token + "\"").expect(VIOLATION).expectClosed();
        }

        assertThat(onlyComplaint()).contains("127.0.0.1", "authentication error - user JWT not valid: ", "expired");
        assertThat(String.join("\n", lines)).doesNotContain(token.split("\\.", -1));
    }

    @Test
    void shouldSayWhyAServiceHasRejected() {
        try (NatsBroker broker = start(
                        "authorization { users: [ { user: auth, password: auth } ]",
                        "auth_callout { issuer: " + ACCOUNT.publicKey() + ", auth_users: [ auth ] } }");
                RawClient service = RawClient.connect(broker.port(), "\"user\":\"auth\"", "\"pass\":\"auth\"");
                RawClient client = RawClient.open(broker.port())) {
            service.send("SUB $SYS.REQ.USER.AUTH 1\r\n").expectSilenceUntilPong();
            client.sendConnect("\"user\":\"alice\"", "\"pass\":\"" + SECRET + "\"");

            rejectNextRequest(service, "alice is on leave");

            client.expect(VIOLATION).expectClosed();
        }

        assertThat(onlyComplaint()).contains("127.0.0.1", "authentication error - auth callout: alice is on leave");
        // The request is a JWT with the password in it, and each JWT begins with "eyJ".
        assertThat(String.join("\n", lines)).doesNotContain(SECRET, "eyJ");
    }

    @Test
    void shouldSayThatAnOriginIsForeign() {
        try (NatsBroker broker = start(
                        "authorization { token: " + SECRET + " }",
                        "websocket { host: 127.0.0.1, port: -1, no_tls: true, token_cookie: token",
                        "allowed_origins: [ \"https://own.example\" ] }");
                WebSocketClient client = WebSocketClient.request(
                        Objects.requireNonNull(broker.webSocketUri()).getPort(),
                        "Origin: https://foreign.example",
                        "Cookie: token=" + SECRET)) {
            assertThat(client.answer().get(0)).startsWith("HTTP/1.1 403 ");
        }

        assertThat(onlyComplaint()).contains("127.0.0.1", "origin not allowed: not in the allowed list");
        assertThat(String.join("\n", lines)).doesNotContain(SECRET);
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.7, 192.0.2.7/127.0.0.1:", "2001:db8::7, 2001:db8::7/127.0.0.1:", "somebody, 127.0.0.1:"})
    void shouldNameTheAddressThatAProxyHasForwarded(String header, String name) {
        try (NatsBroker broker = start(
                        "authorization { token: " + SECRET + " }",
                        "websocket { host: 127.0.0.1, port: -1, no_tls: true }");
                WebSocketClient client = WebSocketClient.open(
                        Objects.requireNonNull(broker.webSocketUri()).getPort(), "X-Forwarded-For: " + header)) {
            client.sendConnect().expect(VIOLATION);
        }

        assertThat(onlyComplaint()).startsWith("ERR " + name);
    }

    @Test
    void shouldSayThatAnImportIsLeftOut() {
        NKey exporter = Tokens.key(NKey.Type.ACCOUNT);
        String imported = "{'account':'" + exporter.publicKey() + "','subject':'svc','type':'service'}";

        startWithWarnings(
                        "operator: " + Tokens.operator(OPERATOR, ""),
                        "resolver: MEMORY",
                        "resolver_preload {",
                        exporter.publicKey() + ": "
                                + Tokens.account(
                                        OPERATOR, exporter, "", "'exports':[{'subject':'svc','type':'service'}]"),
                        ACCOUNT.publicKey() + ": "
                                + Tokens.account(
                                        OPERATOR, ACCOUNT, "", "'imports':[" + imported + ',' + imported + "]"),
                        "}")
                .close();

        assertThat(lines)
                .anyMatch(line -> line.startsWith("WRN")
                        && line.contains(ACCOUNT.publicKey() + " is ignored: there is already an import of svc"));
    }

    private NatsBroker start(String... conf) {
        NatsBroker broker = startWithWarnings(conf);
        lines.clear(); // of the warnings about the configuration
        return broker;
    }

    private NatsBroker startWithWarnings(String... conf) {
        BrokerOptions base = BrokerOptions.builder().host("127.0.0.1").port(0).build();
        return NatsBroker.builder()
                .options(ConfigLoader.ofProcess(MappingCheck.NONE)
                        .loadText(String.join("\n", conf), base)
                        .options())
                .clock(new ManualClock(Instant.parse("2026-01-01T00:00:00Z")))
                .log(new DebugLog())
                .start();
    }

    private static void rejectNextRequest(RawClient service, String why) {
        String reply = service.readLine().split(" ", -1)[3];
        JsonNode claims = new JsonMapper()
                .readTree(Base64.getUrlDecoder().decode(service.readLine().split("\\.", -1)[1]));
        String answer = Tokens.sign(
                ACCOUNT,
                claims.path("nats").path("user_nkey").stringValue(),
                "authorization_response",
                "'aud':'" + claims.path("iss").stringValue() + "'",
                "'error':'" + why + "'");
        service.send("PUB " + reply + ' ' + answer.length() + "\r\n" + answer + "\r\n");
    }

    /** The one error or warning of a broker that has stopped, so that no further one can come. */
    private String onlyComplaint() {
        List<String> complaints = lines.stream()
                .filter(line -> line.startsWith("ERR") || line.startsWith("WRN"))
                .toList();
        assertThat(complaints).hasSize(1);
        return complaints.get(0);
    }

    private final class DebugLog implements ServerLog {
        @Override
        public void write(Level level, String text) {
            if (isEnabled(level)) {
                lines.add(level.label() + ' ' + text);
            }
        }

        @Override
        public boolean isEnabled(Level level) {
            return level != Level.TRACE;
        }
    }
}
