package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.natsbroker.broker.auth.NKey;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Accounts and users that come with signed tokens, as clients of nats-server 2.15.1 see them. */
class OperatorModeTest {
    private static final NKey OPERATOR = Tokens.key(NKey.Type.OPERATOR);
    private static final NKey OPERATOR_SIGNING = Tokens.key(NKey.Type.OPERATOR);
    private static final NKey SYSTEM = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey A = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey A_SIGNING = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey A_SCOPED = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey B = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey UNTRUSTED = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey USER = Tokens.key(NKey.Type.USER);
    private static final NKey REVOKED = Tokens.key(NKey.Type.USER);

    private final TestServer server = TestServer.start(
            "operator: " + Tokens.operator(OPERATOR, "'signing_keys':['" + OPERATOR_SIGNING.publicKey() + "']"),
            "system_account: " + SYSTEM.publicKey(),
            "max_control_line: 32KB",
            "resolver: MEMORY",
            "resolver_preload {",
            SYSTEM.publicKey() + ": " + Tokens.account(OPERATOR, SYSTEM, "", ""),
            A.publicKey() + ": " + Tokens.account(OPERATOR_SIGNING, A, "", accountA()),
            B.publicKey() + ": " + Tokens.account(OPERATOR, B, "", accountB()),
            UNTRUSTED.publicKey() + ": " + Tokens.account(Tokens.key(NKey.Type.OPERATOR), UNTRUSTED, "", ""),
            "}");

    private static String accountA() {
        return "'signing_keys':['" + A_SIGNING.publicKey() + "',{'kind':'user_scope','key':'" + A_SCOPED.publicKey()
                + "','role':'device','template':{'pub':{'allow':['from.{{name()}}.>','at.{{tag(site)}}']},'sub':{},"
                + "'subs':-1,'data':-1,'payload':-1}}],"
                + "'revocations':{'" + REVOKED.publicKey() + "':" + Tokens.SIGNED + "},"
                + "'exports':[{'name':'e','subject':'news.>','type':'stream'},"
                + "{'name':'p','subject':'private','type':'stream','token_req':true},"
                + "{'name':'q','subject':'closed','type':'stream','token_req':true}]";
    }

    private static String accountB() {
        String activation = Tokens.sign(A, B.publicKey(), "activation", "", "'subject':'private','kind':'stream'");
        String from = "'account':'" + A.publicKey() + "','type':'stream'";
        return "'limits':{'subs':-1,'data':-1,'payload':-1,'imports':-1,'exports':-1,'wildcards':true,'conn':1,'leaf':-1,"
                + "'disallow_bearer':true},"
                + "'imports':[{'name':'e','subject':'news.>','local_subject':'a.news.>'," + from + "},"
                + "{'name':'p','subject':'private','token':'" + activation + "'," + from + "},"
                + "{'name':'q','subject':'closed'," + from + "}]";
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private RawClient connect(String token, NKey signer) {
        RawClient client = RawClient.dial(server.port());
        String nonce = client.readInfo().path("nonce").stringValue();
        String signature = Tokens.base64(signer.sign(nonce.getBytes(StandardCharsets.US_ASCII)));
        return client.sendConnect("\"jwt\":\"" + token + "\"", "\"sig\":\"" + signature + "\"")
                .send("PING\r\n");
    }

    private static boolean isIn(RawClient client) {
        String answer = client.readLine();
        assertThat(answer).isIn("PONG", "-ERR 'Authorization Violation'");
        return answer.equals("PONG");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "A       | ~~                  | ~~                                                        | true",
                "A       | 'exp':1700000001    | ~~                                                        | false",
                "A       | 'nbf':4000000000    | ~~                                                        | false",
                "signing | ~~                  | 'issuer_account':'ACCOUNT'                                | true",
                "signing | ~~                  | ~~                                                        | false",
                "B       | ~~                  | 'issuer_account':'ACCOUNT'                                | false",
                "unknown | ~~                  | ~~                                                        | false",
                "A       | ~~                  | 'src':['127.0.0.0/8','10.0.0.0/8']                        | true",
                "A       | ~~                  | 'src':['10.0.0.0/8']                                      | false",
                "A       | ~~                  | 'allowed_connection_types':['STANDARD']                   | true",
                "A       | ~~                  | 'allowed_connection_types':['WEBSOCKET']                  | false",
                "A       | ~~                  | 'times':[{'start':'00:00:00','end':'23:59:59'}]           | true",
                "scoped  | ~~                  | 'issuer_account':'ACCOUNT','tags':['site:x']              | true",
                "scoped  | ~~                  | 'issuer_account':'ACCOUNT','pub':{'allow':['x']}          | false"
            })
    void shouldLetInWhomAnAccountVouchesFor(String issuer, String more, String nats, boolean isAllowed) {
        NKey signer = switch (issuer) {
            case "A" -> A;
            case "signing" -> A_SIGNING;
            case "scoped" -> A_SCOPED;
            case "B" -> B;
            default -> UNTRUSTED;
        };
        String own = issuer.equals("scoped") ? "'issuer_account':'ACCOUNT'," : "";
        String claims = nats.replace("ACCOUNT", A.publicKey());
        String token = own.isEmpty()
                ? Tokens.user(signer, USER, more, claims)
                : Tokens.sign(signer, USER.publicKey(), "user", more, claims);

        RawClient client = connect(token, USER);

        assertThat(isIn(client)).isEqualTo(isAllowed);
        client.close();
    }

    @Test
    void shouldTurnAwayWhoDoesNotOwnTheKey() {
        RawClient client = connect(Tokens.user(A, USER, "", ""), REVOKED);

        assertThat(isIn(client)).isFalse();
        client.close();
    }

    @Test
    void shouldTurnAwayRevokedUsers() {
        RawClient client = connect(Tokens.user(A, REVOKED, "", ""), REVOKED);

        assertThat(isIn(client)).isFalse();
        client.close();
    }

    @Test
    void shouldTurnAwayForgedTokens() {
        String token = Tokens.user(A, USER, "", "");
        String[] parts = token.split("\\.");
        String other = Tokens.user(A, USER, "", "'bearer_token':true").split("\\.")[1];

        for (String forged : new String[] {
            parts[0] + '.' + other + '.' + parts[2], parts[0] + '.' + parts[1] + '.', "x.y.z", "nonsense", token + "x"
        }) {
            RawClient client = connect(forged, USER);
            assertThat(isIn(client)).as(forged).isFalse();
            client.close();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"'pub':[{'deny':['x']}]", "'pub':{'deny':[['x']]}", "'sub':{'deny':{'x':1}}", "'subs':{'max':1}"
            })
    void shouldTurnAwayWronglyNestedClaims(String claims) {
        expectRejectionOfThisUserAlone(claims, "Authorization Violation");
    }

    @Test
    void shouldTurnAwayClaimsThatAreNestedTooDeeply() {
        expectRejectionOfThisUserAlone("'more':" + "[".repeat(10_001) + "]".repeat(10_001), "Authorization Violation");
    }

    @Test
    void shouldTurnAwayATokenThatIsLongerThanTheConnectLine() {
        expectRejectionOfThisUserAlone("'tags':['" + "x".repeat(48 * 1024) + "']", "maximum control line exceeded");
    }

    private void expectRejectionOfThisUserAlone(String claims, String error) {
        try (RawClient client = RawClient.open(server.port())) {
            client.sendConnect("\"jwt\":\"" + Tokens.user(A, USER, "", "'bearer_token':true," + claims) + "\"");
            assertThat(client.readLine()).isEqualTo("-ERR '" + error + "'");
            client.expectClosed();
        }
        try (RawClient other = connect(Tokens.user(A, USER, "", ""), USER)) {
            assertThat(isIn(other)).isTrue();
        }
    }

    @Test
    void shouldLetInBearersWhereTheAccountAllowsIt() {
        String bearer = "'bearer_token':true";

        RawClient allowed = connect(Tokens.user(A, USER, "", bearer), REVOKED);
        RawClient refused = connect(Tokens.user(B, USER, "", bearer), USER);

        assertThat(isIn(allowed)).isTrue();
        assertThat(isIn(refused)).isFalse();
        allowed.close();
        refused.close();
    }

    @Test
    void shouldKeepToThePermissionsOfTheToken() {
        RawClient client = connect(Tokens.user(A, USER, "", "'pub':{'allow':['x']},'sub':{'deny':['y']}"), USER);
        client.expect("PONG\r\n");

        client.send("PUB z 0\r\n\r\nSUB y 1\r\n");

        client.expect("-ERR 'Permissions Violation for Publish to \"z\"'\r\n")
                .expect("-ERR 'Permissions Violation for Subscription to \"y\"'\r\n");
        client.close();
    }

    @Test
    void shouldFillInTheTemplateOfASigningKey() {
        String token = Tokens.sign(
                A_SCOPED,
                USER.publicKey(),
                "user",
                "",
                "'issuer_account':'" + A.publicKey() + "','tags':['site:north','site:south']");
        RawClient client = connect(token, USER);
        client.expect("PONG\r\n");

        client.send(
                "SUB > 1\r\nPUB from.user.x 0\r\n\r\nPUB at.north 0\r\n\r\nPUB at.south 0\r\n\r\nPUB at.east 0\r\n\r\n");

        client.expect("MSG from.user.x 1 0\r\n\r\nMSG at.north 1 0\r\n\r\nMSG at.south 1 0\r\n\r\n")
                .expect("-ERR 'Permissions Violation for Publish to \"at.east\"'\r\n");
        client.close();
    }

    @Test
    void shouldShareWhatAccountsExport() {
        // given
        RawClient a = connect(Tokens.user(A, USER, "", ""), USER);
        RawClient b = connect(Tokens.user(B, USER, "", ""), USER);
        a.expect("PONG\r\n");
        b.expect("PONG\r\n");
        b.send("SUB a.news.* 1\r\nSUB private 2\r\nSUB closed 3\r\n").expectSilenceUntilPong();

        // when
        a.send("PUB news.x 0\r\n\r\nPUB private 0\r\n\r\nPUB closed 0\r\n\r\n").expectSilenceUntilPong();

        // then
        b.expectInAnyOrderUntilPong("MSG a.news.x 1 0\r\n\r\n", "MSG private 2 0\r\n\r\n");
        a.close();
        b.close();
    }

    @Test
    void shouldKeepToTheLimitsOfAnAccount() {
        RawClient first = connect(Tokens.user(B, USER, "", ""), USER);
        first.expect("PONG\r\n");

        RawClient second = connect(Tokens.user(B, USER, "", ""), USER);

        assertThat(second.readLine()).isEqualTo("-ERR 'maximum account active connections exceeded'");
        first.close();
        second.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"00:00:00", "23:00:00"})
    void shouldEndASessionWithItsTimeOfDay(String start) {
        // given
        assumeTrue(server.hasManualClock(), "the clock has to show midnight");
        String window = "'times':[{'start':'" + start + "','end':'00:00:02'}],'times_location':'UTC'";
        try (RawClient client = connect(Tokens.user(A, USER, "", window), USER)) {
            client.answeringPings().expect("PONG\r\n");
            server.advance(Duration.ofSeconds(1));
            client.expectSilenceUntilPong();

            // when
            server.advance(Duration.ofSeconds(1));

            // then
            assertThat(client.readLine()).isEqualTo("-ERR 'User Authentication Expired'");
        }
    }

    @Test
    void shouldEndASessionWhenTheTokenExpires() {
        // given
        long now = server.hasManualClock()
                ? Instant.parse("2026-01-01T00:00:00Z").getEpochSecond()
                : Instant.now().getEpochSecond();
        RawClient client = connect(Tokens.user(A, USER, "'exp':" + (now + 2), ""), USER);
        client.expect("PONG\r\n");

        // when
        server.advance(Duration.ofSeconds(3));

        // then
        assertThat(client.readLine()).isEqualTo("-ERR 'User Authentication Expired'");
        client.expectClosed();
        client.close();
    }
}
