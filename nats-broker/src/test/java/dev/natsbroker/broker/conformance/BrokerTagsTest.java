package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.runtime.Await;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Rate limits and the verified sender in JWTs. */
class BrokerTagsTest {
    private static final NKey OPERATOR = Tokens.key(NKey.Type.OPERATOR);
    private static final NKey ACCOUNT = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey USER = Tokens.key(NKey.Type.USER);

    private static EmbeddedServer operated(String tag) {
        return EmbeddedServer.start("operator: %s\nresolver: MEMORY\nresolver_preload { %s: %s }\n"
                .formatted(
                        Tokens.operator(OPERATOR, ""),
                        ACCOUNT.publicKey(),
                        Tokens.account(OPERATOR, ACCOUNT, "", "'tags':['" + tag + "']")));
    }

    private static String login(String tag) {
        return "\"jwt\":\"" + Tokens.user(ACCOUNT, USER, "", "'bearer_token':true,'tags':['" + tag + "']") + '"';
    }

    private static void expectPauseAfter(int messages, RawClient client, EmbeddedServer server) {
        client.send("PUB b 0\r\n\r\n".repeat(messages)).expectSilenceUntilPong().send("PUB b 0\r\n\r\n");
        Await.until(
                "a throttled client",
                () -> server.broker().view().clients().open().stream()
                        .anyMatch(each -> each.throttle().isPaused()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"broker.msgs_per_second:2", "broker.user_msgs_per_second:2"})
    void shouldNotLetAUserRaiseTheLimitOfItsAccount(String tag) {
        try (EmbeddedServer server = operated(tag);
                RawClient client = server.connect(login("broker.msgs_per_second:1000"))) {
            expectPauseAfter(2, client, server);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"broker.msgs_per_second:-1", "broker.msg_per_second:1", "broker.verified_sender:a"})
    void shouldRejectAUserWithAnInvalidTag(String tag) {
        try (EmbeddedServer server = operated("x");
                RawClient client = server.open().sendConnect(login(tag))) {
            assertThat(client.readUntilClosed()).contains("Authorization Violation");
        }
    }

    @Test
    void shouldNameKeysAndTagsButNoJwt() {
        try (EmbeddedServer server = operated("broker.verified_sender:a");
                JetStreamWire client = new JetStreamWire(server, "\"headers\":true", login("site:zürich"))) {
            int sid = client.listen("a");

            client.post("a", "x");

            assertThat(client.next(sid).headers())
                    .contains("{\"acc\":\"%s\",\"user\":\"%s\",\"tags\":[\"site:z\\u00fcrich\"]}"
                            .formatted(ACCOUNT.publicKey(), USER.publicKey()));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "granted"})
    void shouldTakeNameAndTagsOnlyFromTheAuthCallout(String name) {
        String conf = """
                accounts { AUTH { users: [{user: auth, password: p}] }, APP { verified_sender: a } }
                authorization { auth_callout { issuer: %s, account: AUTH, auth_users: [auth] } }
                """.formatted(ACCOUNT.publicKey());
        try (EmbeddedServer server = EmbeddedServer.start(conf);
                JetStreamWire service = new JetStreamWire(server, "\"user\":\"auth\",\"pass\":\"p\"");
                RawClient client = server.open()) {
            int requests = service.listen("$SYS.REQ.USER.AUTH");

            client.sendConnect("\"user\":\"claimed\",\"headers\":true").send("SUB a 1\r\nPUB a 1\r\n!\r\n");

            JetStreamWire.Message request = service.next(requests);
            service.post(request.reply(), grant(request.payload(), name));

            assertThat(client.readUntil("!"))
                    .doesNotContain("claimed")
                    .contains(name + "\",\"tags\":[\"broker.msgs_per_second:3\"]");
            expectPauseAfter(2, client, server);
        }
    }

    private static String grant(String request, String name) {
        JsonNode claims = new JsonMapper().readTree(Base64.getUrlDecoder().decode(request.split("\\.", -1)[1]));
        String key = claims.at("/nats/user_nkey").stringValue();
        String user = Tokens.sign(
                ACCOUNT, key, "user", "'name':'" + name + "','aud':'APP'", "'tags':['broker.msgs_per_second:3']");
        return Tokens.sign(
                ACCOUNT,
                key,
                "authorization_response",
                "'aud':'" + claims.path("iss").stringValue() + "'",
                "'jwt':'" + user + "'");
    }
}
