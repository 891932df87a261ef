package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.NKey;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A service that decides who may connect, as clients of nats-server 2.15.1 see it. */
class AuthCalloutTest {
    private static final NKey ISSUER = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey OTHER = Tokens.key(NKey.Type.ACCOUNT);

    private final TestServer server = TestServer.start(
            "server_name: s1",
            "cluster { name: without-port }",
            "accounts { AUTH { users: [ { user: auth, password: auth } ] }, APP { users: [ { user: app, password: app },",
            "{ user: proxied, password: secret, proxy_required: true } ] } }",
            "authorization { timeout: 1, auth_callout { issuer: " + ISSUER.publicKey()
                    + ", account: AUTH, auth_users: [ auth ] } }");
    private final JetStreamWire service = new JetStreamWire(server, "\"user\":\"auth\"", "\"pass\":\"auth\"");
    private final int requests = service.listen("$SYS.REQ.USER.AUTH");

    @AfterEach
    void stop() {
        service.close();
        server.close();
    }

    private RawClient connect(String user) {
        return RawClient.open(server.port())
                .sendConnect("\"user\":\"" + user + "\"", "\"pass\":\"secret\"", "\"name\":\"n\"")
                .send("PING\r\n");
    }

    private static JsonNode claims(String token) {
        return new JsonMapper().readTree(Base64.getUrlDecoder().decode(token.split("\\.")[1]));
    }

    /** Answers the next request: {@code user} are the claims of the user, {@code signer} signs all. */
    private void answer(NKey signer, String audience, String user) {
        answer(service.next(requests), signer, audience, user);
    }

    private void answer(JetStreamWire.Message request, NKey signer, String audience, String user) {
        JsonNode claims = claims(request.payload());
        String key = claims.path("nats").path("user_nkey").stringValue();
        String server = claims.path("nats").path("server_id").path("id").stringValue();
        String token = Tokens.sign(signer, key, "user", "'name':'bob','aud':'" + audience + "'", user);
        service.post(
                request.reply(),
                Tokens.sign(signer, key, "authorization_response", "'aud':'" + server + "'", "'jwt':'" + token + "'"));
    }

    @Test
    void shouldAskTheServiceAboutAClient() {
        // when
        RawClient client = connect("alice");
        JsonNode claims = claims(service.next(requests).payload());

        // then
        assertThat(claims.path("aud").stringValue()).isEqualTo("nats-authorization-request");
        assertThat(claims.path("sub").stringValue()).isEqualTo(ISSUER.publicKey());
        JsonNode request = claims.path("nats");
        assertThat(request.path("server_id").path("name").stringValue()).isEqualTo("s1");
        assertThat(request.path("server_id").path("cluster").stringValue()).isEqualTo("without-port");
        assertThat(request.path("server_id").path("id")).isEqualTo(claims.path("iss"));
        assertThat(request.path("client_info").path("host").stringValue()).isEqualTo("127.0.0.1");
        assertThat(request.path("client_info").path("user").stringValue()).isEqualTo("alice");
        assertThat(request.path("connect_opts").path("pass").stringValue()).isEqualTo("secret");
        assertThat(request.path("type").stringValue()).isEqualTo("authorization_request");
        client.close();
    }

    @Test
    void shouldLetInWhomTheServiceNames() {
        RawClient client = connect("alice");

        answer(ISSUER, "APP", "'pub':{'allow':['$SYS.REQ.USER.INFO','x']},'subs':-1,'data':-1,'payload':-1");

        client.expect("PONG\r\n");
        client.send("SUB in 1\r\nPUB $SYS.REQ.USER.INFO in 0\r\n\r\n");
        int length = Integer.parseInt(client.readLine().split(" +")[3]);
        String info = new String(client.receive(length + 2), StandardCharsets.UTF_8);
        assertThat(info).contains("\"user\":\"bob\",\"account\":\"APP\"");
        client.send("PUB y 0\r\n\r\n").expect("-ERR 'Permissions Violation for Publish to \"y\"'\r\n");
        client.close();
    }

    /** A plain answer could come from anybody who may publish in the account. */
    @Test
    void shouldNotTrustAnEnvelopeOfSomebodyElse() {
        RawClient client = connect("alice");
        JetStreamWire.Message request = service.next(requests);
        JsonNode claims = claims(request.payload());
        String key = claims.path("nats").path("user_nkey").stringValue();
        String token = Tokens.sign(ISSUER, key, "user", "'aud':'APP'", "'subs':-1,'data':-1,'payload':-1");

        service.post(
                request.reply(),
                Tokens.sign(
                        OTHER,
                        key,
                        "authorization_response",
                        "'aud':'" + claims.path("iss").stringValue() + "'",
                        "'jwt':'" + token + "'"));

        assertThat(client.readLine()).isEqualTo("-ERR 'Authorization Violation'");
        client.close();
    }

    @Test
    void shouldTurnAwayWhoNeedsAProxyAndHasNone() {
        RawClient client = connect("alice");

        answer(ISSUER, "APP", "'subs':-1,'data':-1,'payload':-1,'proxy_required':true");

        client.expect("-ERR 'Authorization Violation'\r\n").expectClosed();
        client.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"signer", "account", "error", "nonsense", "empty"})
    void shouldTurnAwayWhomTheServiceDoesNotVouchFor(String wrong) {
        RawClient client = connect("app");

        switch (wrong) {
            case "signer" -> answer(OTHER, "APP", "");
            case "account" -> answer(ISSUER, "NOPE", "");
            case "error" -> {
                JetStreamWire.Message request = service.next(requests);
                JsonNode claims = claims(request.payload());
                service.post(
                        request.reply(),
                        Tokens.sign(
                                ISSUER,
                                claims.path("nats").path("user_nkey").stringValue(),
                                "authorization_response",
                                "'aud':'" + claims.path("iss").stringValue() + "'",
                                "'error':'no'"));
            }
            default -> service.post(service.next(requests).reply(), wrong.equals("empty") ? "" : wrong);
        }

        assertThat(client.readLine()).isEqualTo("-ERR 'Authorization Violation'");
        client.expectClosed();
        client.close();
    }

    @Test
    void shouldTellTheServiceWhyItsAnswerLetNobodyIn() {
        int rejections = service.listen("$SYS.ACCOUNT.CLIENT.AUTH.ERR");
        try (RawClient client = connect("alice")) {
            answer(ISSUER, "NOPE", "");

            client.expect("-ERR 'Authorization Violation'\r\n");
            assertThat(service.next(rejections).payload())
                    .contains("alice", "NOPE")
                    .doesNotContain("secret");
        }
    }

    @ParameterizedTest
    @CsvSource({"alice, true", "proxied, false"})
    void shouldTellTheServiceThatAClientLacksItsProxy(String user, boolean isRequiredByService) {
        int rejections = service.listen("$SYS.ACCOUNT.CLIENT.AUTH.ERR");
        try (RawClient client = connect(user)) {
            answer(ISSUER, "APP", "'proxy_required':" + isRequiredByService);

            client.expect("-ERR 'Authorization Violation'\r\n");
            assertThat(service.next(rejections).json().path("reason").asString())
                    .isEqualTo("Proxy connection required");
        }
    }

    @Test
    void shouldGoByTheFirstOfTwoAnswers() {
        try (RawClient client = connect("alice")) {
            JetStreamWire.Message request = service.next(requests);
            answer(request, ISSUER, "APP", "'pub':{'deny':['x']}");
            client.expect("PONG\r\n");

            answer(request, ISSUER, "APP", "");

            expectThatOthersGetIn();
            client.send("PUB x 0\r\n\r\n").expect("-ERR 'Permissions Violation for Publish to \"x\"'\r\n");
        }
    }

    @Test
    void shouldLetNobodyInByALateAnswer() {
        try (RawClient client = connect("alice")) {
            JetStreamWire.Message request = service.next(requests);
            server.advance(Duration.ofSeconds(1));
            assertThat(client.readUntilClosed()).startsWith("-ERR 'Auth").doesNotContain("PONG");

            answer(request, ISSUER, "APP", "");

            expectThatOthersGetIn();
        }
    }

    /** Answers are read in their order, so this also waits for those before. */
    private void expectThatOthersGetIn() {
        try (RawClient other = connect("carol")) {
            answer(ISSUER, "APP", "");
            other.expect("PONG\r\n");
        }
    }

    /** Else a user could have the service sign tokens that the server never asked for. */
    @Test
    void shouldKeepTheSubjectOfRequestsToTheServer() {
        RawClient exempt = server.connect("\"user\":\"auth\"", "\"pass\":\"auth\"");

        exempt.send("PUB $SYS.REQ.USER.AUTH 0\r\n\r\n")
                .expect("-ERR 'Permissions Violation for Publish to \"$SYS.REQ.USER.AUTH\"'\r\n")
                .close();
    }

    @Test
    void shouldTurnAwayEverybodyWhenNobodyAnswers() {
        service.unlisten(requests);

        RawClient client = connect("app");

        assertThat(client.readLine()).isEqualTo("-ERR 'Authorization Violation'");
        client.close();
    }
}
