package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.natsbroker.broker.auth.NKey;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** An account whose service decides about those who log in to it, as clients of nats-server 2.15.1 see it. */
class OperatorCalloutTest {
    private static final NKey OPERATOR = Tokens.key(NKey.Type.OPERATOR);
    private static final NKey SYSTEM = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey ASKING = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey SIGNING = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey ALLOWED = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey ALLOWED_SIGNING = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey OTHER = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey SERVICE = Tokens.key(NKey.Type.USER);
    private static final NKey SENTINEL = Tokens.key(NKey.Type.USER);
    private static final NKey REVOKED = Tokens.key(NKey.Type.USER);
    private static final String BEARER = "'bearer_token':true";
    private static final String UNLIMITED = "'subs':-1,'data':-1,'payload':-1";

    private final TestServer server = TestServer.start(conf(REVOKED, ALLOWED));
    private final JetStreamWire service = new JetStreamWire(server, jwt(Tokens.user(ASKING, SERVICE, "", BEARER)));
    private final int requests = service.listen("$SYS.REQ.USER.AUTH");

    @AfterEach
    void stop() {
        service.close();
        server.close();
    }

    private static String conf(NKey revoked, NKey allowed) {
        return String.join(
                "\n",
                "operator: " + Tokens.operator(OPERATOR, ""),
                "system_account: " + SYSTEM.publicKey(),
                "authorization { timeout: 1 }",
                "resolver: MEMORY",
                "resolver_preload {",
                SYSTEM.publicKey() + ": " + Tokens.account(OPERATOR, SYSTEM, "", ""),
                ASKING.publicKey() + ": "
                        + Tokens.account(
                                OPERATOR,
                                ASKING,
                                "",
                                "'signing_keys':['" + SIGNING.publicKey() + "'],'revocations':{'" + revoked.publicKey()
                                        + "':" + Tokens.SIGNED + "},'authorization':{'auth_users':['"
                                        + SERVICE.publicKey()
                                        + "'],'allowed_accounts':['" + allowed.publicKey() + "']}"),
                ALLOWED.publicKey() + ": "
                        + Tokens.account(
                                OPERATOR, ALLOWED, "", "'signing_keys':['" + ALLOWED_SIGNING.publicKey() + "']"),
                OTHER.publicKey() + ": " + Tokens.account(OPERATOR, OTHER, "", ""),
                "}");
    }

    private static String jwt(String token) {
        return "\"jwt\":\"" + token + "\"";
    }

    private RawClient connect(String token) {
        return RawClient.open(server.port())
                .sendConnect(jwt(token), "\"user\":\"alice\"", "\"pass\":\"secret\"")
                .send("PING\r\n");
    }

    private RawClient connect() {
        return connect(Tokens.user(ASKING, SENTINEL, "", BEARER));
    }

    private static JsonNode claims(String token) {
        return new JsonMapper().readTree(Base64.getUrlDecoder().decode(token.split("\\.")[1]));
    }

    private void answer(NKey envelope, NKey signer, String user) {
        JetStreamWire.Message request = service.next(requests);
        JsonNode claims = claims(request.payload());
        String key = claims.path("nats").path("user_nkey").stringValue();
        String token = Tokens.sign(signer, key, "user", "", user);
        String id = claims.path("iss").stringValue();
        service.post(
                request.reply(),
                Tokens.sign(envelope, key, "authorization_response", "'aud':'" + id + "'", "'jwt':'" + token + "'"));
    }

    private static String info(RawClient client) {
        client.send("SUB in 1\r\nPUB $SYS.REQ.USER.INFO in 0\r\n\r\n");
        int length = Integer.parseInt(client.readLine().split(" +")[3]);
        return new String(client.receive(length + 2), StandardCharsets.UTF_8);
    }

    @Test
    void shouldAskTheServiceOfTheAccount() {
        // when
        RawClient client = connect();
        JsonNode claims = claims(service.next(requests).payload());

        // then
        assertThat(claims.path("sub").stringValue()).isEqualTo(ASKING.publicKey());
        JsonNode options = claims.path("nats").path("connect_opts");
        assertThat(options.path("jwt").stringValue()).isEqualTo(Tokens.user(ASKING, SENTINEL, "", BEARER));
        assertThat(options.path("pass").stringValue()).isEqualTo("secret");
        client.close();
    }

    @Test
    void shouldNameTheUserOfTheJwtInTheRequestAndInTheEventOfARejection() {
        int rejections = service.listen("$SYS.ACCOUNT.CLIENT.AUTH.ERR");
        String entry = Tokens.user(ASKING, SENTINEL, "", BEARER + ",'tags':['team:a']");
        try (RawClient client = server.connect(jwt(entry))) {
            JetStreamWire.Message request = service.next(requests);
            JsonNode claims = claims(request.payload());
            service.post(
                    request.reply(),
                    Tokens.sign(
                            ASKING,
                            claims.at("/nats/user_nkey").stringValue(),
                            "authorization_response",
                            "'aud':'" + claims.path("iss").stringValue() + "'",
                            "'error':'no'"));
            client.expect("-ERR 'Authorization Violation'\r\n");

            JsonNode event = service.next(rejections).json();
            assertThat(event.path("reason").stringValue()).isEqualTo("Auth callout service returned an error: no");
            for (JsonNode shown : List.of(claims.at("/nats/client_info"), event.path("client"))) {
                assertThat(shown.path("user").stringValue()).isEqualTo(SENTINEL.publicKey());
                assertThat(shown.path("tags")).hasToString("[\"team:a\"]");
            }
        }
    }

    @Test
    void shouldShowTheTagsOfTheGrantedUserAlsoAfterAReload() {
        try (RawClient client = connect(Tokens.user(ASKING, SENTINEL, "", BEARER + ",'tags':['sentinel']"));
                JetStreamWire system = new JetStreamWire(server, jwt(Tokens.user(SYSTEM, SERVICE, "", BEARER)))) {
            assumeFalse(TestServer.isReference(), "nats-server before 2.15.4 shows those of the presented JWT");
            answer(ASKING, ALLOWED, UNLIMITED + ",'tags':['granted']");
            client.expect("PONG\r\n");

            server.reload(conf(REVOKED, ALLOWED));

            JsonNode connz = system.ask(
                            "$SYS.REQ.SERVER.PING.CONNZ", "{'auth':true,'acc':'" + ALLOWED.publicKey() + "'}")
                    .json();
            assertThat(connz.at("/data/connections/0/tags")).hasToString("[\"granted\"]");
        }
    }

    /** {@code signed} stands for a token that wants the nonce signed, which the client does not do. */
    @ParameterizedTest
    @ValueSource(strings = {"signed", "revoked", "expired", "source"})
    void shouldNotAskAboutThoseWhoMayNotLogIn(String wrong) {
        RawClient client = connect(
                switch (wrong) {
                    case "signed" -> Tokens.user(ASKING, SENTINEL, "", "");
                    case "revoked" -> Tokens.user(ASKING, REVOKED, "", BEARER);
                    case "expired" -> Tokens.user(ASKING, SENTINEL, "'exp':1700000001", BEARER);
                    default -> Tokens.user(ASKING, SENTINEL, "", BEARER + ",'src':['10.0.0.0/8']");
                });

        assertThat(client.readLine()).isEqualTo("-ERR 'Authorization Violation'");
        assertThat(service.hasCome(requests)).isFalse();
        client.close();
    }

    @ParameterizedTest
    @CsvSource({
        "own, own, '', true",
        "own, signing, ACCOUNT, true",
        "signing, signing, ACCOUNT, true",
        "signing, signing, '', false",
        "allowed, own, '', false",
        "other, own, '', false",
        "own, allowed, '', true",
        "own, allowedSigning, ALLOWED, true",
        "own, other, '', false"
    })
    void shouldLetInWhomTheServiceNames(String envelope, String signer, String account, boolean isAllowed) {
        RawClient client = connect();

        answer(
                key(envelope),
                key(signer),
                (account.isEmpty()
                                ? ""
                                : "'issuer_account':'" + (account.equals("ALLOWED") ? ALLOWED : ASKING).publicKey()
                                        + "',")
                        + UNLIMITED);

        assertThat(client.readLine()).isEqualTo(isAllowed ? "PONG" : "-ERR 'Authorization Violation'");
        if (isAllowed) {
            NKey home = signer.startsWith("allowed") ? ALLOWED : ASKING;
            assertThat(info(client)).contains("\"user\":\"user\",\"account\":\"" + home.publicKey() + '"');
        }
        client.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldCloseThoseWhomTheAskedAccountNoLongerSends(boolean isRevoked) {
        try (RawClient client = connect()) {
            answer(ASKING, ALLOWED, UNLIMITED);
            client.expect("PONG\r\n");

            server.reload(isRevoked ? conf(SENTINEL, ALLOWED) : conf(REVOKED, OTHER));

            assertThat(client.readLine()).isEqualTo("-ERR 'Authorization Violation'");
        }
    }

    @Test
    void shouldCloseTheClientsOfAnotherAccountWhenTheAskedOneIsPushed() {
        assumeFalse(TestServer.isReference(), "this guard is our own");
        try (RawClient client = connect();
                JetStreamWire system = new JetStreamWire(server, jwt(Tokens.user(SYSTEM, SERVICE, "", BEARER)))) {
            answer(ASKING, ALLOWED, UNLIMITED);
            client.expect("PONG\r\n");

            system.ask(
                    "$SYS.REQ.ACCOUNT." + ASKING.publicKey() + ".CLAIMS.UPDATE",
                    Tokens.account(OPERATOR, ASKING, "", ""));

            assertThat(client.readLine()).isEqualTo("-ERR 'Authorization Violation'");
        }
    }

    private static NKey key(String name) {
        return switch (name) {
            case "own" -> ASKING;
            case "signing" -> SIGNING;
            case "allowed" -> ALLOWED;
            case "allowedSigning" -> ALLOWED_SIGNING;
            default -> OTHER;
        };
    }

    /** Else a user could have the service sign tokens that the server never asked for. */
    @Test
    void shouldKeepTheSubjectOfRequestsToTheServer() {
        RawClient decided = connect();
        answer(ASKING, ASKING, UNLIMITED);
        decided.expect("PONG\r\n");
        RawClient exempt = RawClient.open(server.port()).sendConnect(jwt(Tokens.user(ASKING, SERVICE, "", BEARER)));

        for (RawClient client : new RawClient[] {decided, exempt}) {
            client.send("PUB $SYS.REQ.USER.AUTH 0\r\n\r\n")
                    .expect("-ERR 'Permissions Violation for Publish to \"$SYS.REQ.USER.AUTH\"'\r\n");
            client.close();
        }
    }
}
