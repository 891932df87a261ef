package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.PublishRate;
import dev.natsbroker.broker.config.UserOptions;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Clients for whom a proxy signs (ADR-55), as nats-server 2.15.1 lets them in or turns them away. */
class TrustedProxiesTest {
    private static final NKey PROXY = Tokens.key(NKey.Type.USER);
    private static final NKey OTHER_PROXY = Tokens.key(NKey.Type.SERVER);
    private static final NKey STRANGER = Tokens.key(NKey.Type.USER);

    private static final String TRUSTED = "proxies { trusted: [ { key: " + PROXY.publicKey() + " }, { public_key: "
            + OTHER_PROXY.publicKey() + " } ] }";
    private static final String USERS =
            "authorization { users: [ { user: free, password: x }, { user: bound, password: x, proxy_required: true } ] }";

    private static String login(String user) {
        return user.isEmpty() ? "\"name\":\"x\"" : "\"user\":\"" + user + "\",\"pass\":\"x\"";
    }

    /** Who signs: {@code proxy}, {@code other}, {@code stranger}; {@code junk} is no signature, {@code none} nothing. */
    private static String[] fields(String login, String signer, String nonce) {
        byte[] signed = nonce.getBytes(StandardCharsets.US_ASCII);
        String signature = switch (signer) {
            case "proxy" -> Tokens.base64(PROXY.sign(signed));
            case "other" -> Tokens.base64(OTHER_PROXY.sign(signed));
            case "stranger" -> Tokens.base64(STRANGER.sign(signed));
            default -> signer;
        };
        return signer.equals("none")
                ? new String[] {login}
                : new String[] {login, "\"proxy_sig\":\"" + signature + "\""};
    }

    /** Null for a client that is in, else why monitoring says that it is not. */
    private static void checkLogin(TestServer server, String login, String signer, String rejection) {
        try (RawClient client = RawClient.dial(server.port())) {
            JsonNode info = client.readInfo();
            client.sendConnect(fields(login, signer, info.path("nonce").asString("")))
                    .send("PING\r\n");
            if (rejection == null) {
                client.expect("PONG\r\n");
            } else {
                client.expect("-ERR 'Authorization Violation'\r\n").expectClosed();
                assertThat(server.closeReason(info.path("client_id").asLong())).isEqualTo(rejection);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "free, none,",
        "free, proxy,",
        "free, other,",
        "free, stranger, Proxy Not Trusted",
        "free, junk, Proxy Not Trusted",
        "bound, none, Proxy Required",
        "bound, proxy,",
        "bound, other,",
        "bound, stranger, Proxy Not Trusted",
        "nobody, proxy, Authentication Failure"
    })
    void shouldAskForASignatureWhereAUserNeedsOne(String user, String signer, String rejection) {
        try (TestServer server = TestServer.start(TRUSTED, USERS)) {
            checkLogin(server, login(user), signer, rejection);
        }
    }

    @ParameterizedTest
    @CsvSource({"'', none,", "'', proxy,", "'', stranger, Proxy Not Trusted"})
    void shouldRejectAStrangerEvenWhereNobodyHasToLogIn(String user, String signer, String rejection) {
        try (TestServer server = TestServer.start(TRUSTED)) {
            checkLogin(server, login(user), signer, rejection);
        }
    }

    @ParameterizedTest
    @CsvSource({"bound, none, Proxy Required", "bound, proxy, Proxy Required", "free, stranger,"})
    void shouldTrustNobodyWithoutAList(String user, String signer, String rejection) {
        try (TestServer server = TestServer.start(USERS)) {
            checkLogin(server, login(user), signer, rejection);
        }
    }

    @ParameterizedTest
    @CsvSource({"'', none, Proxy Required", "'', proxy,", "'', stranger, Proxy Not Trusted"})
    void shouldAskWhoComesWithoutCredentials(String user, String signer, String rejection) {
        try (TestServer server = TestServer.start(TRUSTED, USERS, "no_auth_user: bound")) {
            checkLogin(server, login(user), signer, rejection);
        }
    }

    @ParameterizedTest
    @CsvSource({"joe, none, Proxy Required", "joe, proxy,"})
    void shouldAskForASignatureOfTheSingleUser(String user, String signer, String rejection) {
        try (TestServer server =
                TestServer.start(TRUSTED, "authorization { user: joe, password: x, proxy_required: true }")) {
            checkLogin(server, login(user), signer, rejection);
        }
    }

    /** The claims of the user, and the template of the key that has signed it; {@code none} if the account itself has. */
    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '~',
            value = {
                "'proxy_required':false, none, none,",
                "'proxy_required':true, none, none, Proxy Required",
                "'proxy_required':true, none, proxy,",
                "'proxy_required':true, none, stranger, Proxy Not Trusted",
                "~~, 'proxy_required':true, none, Proxy Required",
                "~~, 'proxy_required':true, proxy,",
                "~~, 'proxy_required':false, none,",
            })
    void shouldAskForASignatureWhereATokenSaysSo(String claims, String template, String signer, String rejection) {
        NKey operator = Tokens.key(NKey.Type.OPERATOR);
        NKey system = Tokens.key(NKey.Type.ACCOUNT);
        NKey account = Tokens.key(NKey.Type.ACCOUNT);
        NKey scoped = Tokens.key(NKey.Type.ACCOUNT);
        NKey user = Tokens.key(NKey.Type.USER);
        String signingKeys = "'signing_keys':[{'kind':'user_scope','key':'" + scoped.publicKey()
                + "','role':'r','template':{'pub':{},'sub':{},'subs':-1,'data':-1,'payload':-1,'bearer_token':true,"
                + (template.equals("none") ? "'proxy_required':false" : template) + "}}]";
        String token = template.equals("none")
                ? Tokens.user(account, user, "", "'bearer_token':true," + claims)
                : Tokens.sign(scoped, user.publicKey(), "user", "", "'issuer_account':'" + account.publicKey() + "'");
        try (TestServer server = TestServer.start(
                TRUSTED,
                "operator: " + Tokens.operator(operator, ""),
                "system_account: " + system.publicKey(),
                "resolver: MEMORY",
                "resolver_preload {",
                system.publicKey() + ": " + Tokens.account(operator, system, "", ""),
                account.publicKey() + ": " + Tokens.account(operator, account, "", signingKeys),
                "}")) {
            checkLogin(server, "\"jwt\":\"" + token + '"', signer, rejection);
        }
    }

    @Test
    void shouldCloseTheConnectionsThatAReloadDoesNotAllow() {
        try (NatsBroker broker = NatsBroker.start(options(false, PROXY, OTHER_PROXY))) {
            // given
            RawClient untrusted = connect(broker, "proxy");
            RawClient unsigned = connect(broker, "none");
            RawClient kept = connect(broker, "other");

            // when
            broker.reload(options(true, OTHER_PROXY));

            // then
            for (RawClient closed : List.of(untrusted, unsigned)) {
                closed.expect("-ERR 'Authorization Violation'\r\n").expectClosed();
                closed.close();
            }
            kept.expectSilenceUntilPong().close();
            assertThat(broker.view().clients().closed())
                    .extracting(closed -> closed.reason().text())
                    .contains("Proxy Not Trusted", "Proxy Required");
        }
    }

    private static BrokerOptions options(boolean proxyRequired, NKey... trusted) {
        UserOptions user = new UserOptions("u", "x", null, null, Set.of(), proxyRequired, PublishRate.NONE);
        return BrokerOptions.builder()
                .listen(listen -> listen.host("127.0.0.1")
                        .port(-1)
                        .trustedProxies(Stream.of(trusted).map(NKey::publicKey).toList()))
                .authorization(authorization -> authorization.users(List.of(user)))
                .build();
    }

    private static RawClient connect(NatsBroker broker, String signer) {
        RawClient client = RawClient.dial(broker.port());
        String nonce = client.readInfo().path("nonce").stringValue();
        return client.sendConnect(fields(login("u"), signer, nonce)).expectSilenceUntilPong();
    }
}
