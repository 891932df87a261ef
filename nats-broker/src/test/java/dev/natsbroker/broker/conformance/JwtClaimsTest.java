package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.OperatedServer.OPERATOR;
import static dev.natsbroker.broker.conformance.OperatedServer.USER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.NKey;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How the claims of JWTs are read: versions, letter case, repetitions and scopes, as with nats-server 2.15.1. */
@Tag("full")
class JwtClaimsTest {
    private static final String REJECTED = "-ERR 'Authorization Violation'";
    private static final String DENIED = "-ERR 'Permissions Violation for Publish to \"a\"'";
    private static final String NO_LIMITS = OperatedServer.limits("'conn':-1");

    private final NKey account = Tokens.key(NKey.Type.ACCOUNT);
    private final NKey other = Tokens.key(NKey.Type.ACCOUNT);
    private final NKey signing = Tokens.key(NKey.Type.ACCOUNT);
    private final String ofAccount = "'issuer_account':'" + account.publicKey() + "'";
    private OperatedServer operated;

    @BeforeEach
    void start(@TempDir Path folder) {
        operated = new OperatedServer(OperatedServer.full(folder));
    }

    @AfterEach
    void stop() {
        operated.close();
    }

    private String publish(String user) {
        return operated.logIn(user).send("PUB a 2\r\nhi\r\nPING\r\n").readLine();
    }

    private void pushVersion1(NKey key, String nats) {
        assertThat(operated.offer(Tokens.signVersion1(OPERATOR, key, "account", "", NO_LIMITS + nats)))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'Pub':{'deny':['a']}",
                "'PUB':{'DENY':['a']}",
                "'pub':{'deny':['a']},'pub':{}",
                "'pub':{'deny':['a']},'Pub':{'allow':['>']}",
                "'pub':{'deny':['a']},'pub':null",
                "'pub':{'deny':['b'],'Deny':['a']}",
                "'pub':{'deny':['a'],'deny':[null]},'pub':{'allow':['a']}"
            })
    void shouldKeepADenyHoweverItIsWritten(String claims) {
        operated.push(account, "");
        operated.push(other, "'Default_Permi\u017Fsions':{" + claims + "}");

        assertThat(publish(Tokens.user(account, USER, "", claims))).isEqualTo(DENIED);
        assertThat(publish(Tokens.user(other, USER, "", ""))).isEqualTo(DENIED);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "'EXP':1700000001|\"\"|\"\"",
                "'exp':1700000001,'exp':null|\"\"|\"\"",
                "'NATS':{'Src':['10.9.9.9/32']}|\"\"|\"\"",
                "\"\"|'Allowed_Connection_Types':['MQTT']|\"\"",
                "\"\"|'Pub':7|\"\"",
                "\"\"|\"\"|'Revocations':{'*':1800000000}",
                "\"\"|\"\"|'revocations':{'*':1800000000},'revocations':{}",
                "\"\"|'bearer_to\u212Aen':true|'LIMITS':{'Disallow_Bearer':true}"
            })
    void shouldRejectByClaimsInAnyLetterCase(String more, String ofUser, String ofItsAccount) {
        operated.push(account, ofItsAccount);

        assertThat(operated.knock(Tokens.user(account, USER, more, ofUser)).readLine())
                .isEqualTo(REJECTED);
    }

    @Test
    void shouldKeepTheLetterCaseOfKeysThatAreData() {
        operated.push(account, "'Mappings':{'Up':[{'Subject':'mapped'}]}");

        operated.logIn(account)
                .send("SUB * 1\r\nPUB Up 0\r\n\r\nPUB up 0\r\n\r\n")
                .expect("MSG mapped 1 0\r\n\r\nMSG up 1 0\r\n\r\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "'pub':{},'sub':{}|true",
                "'subs':0,'bearer_token':false,'src':null,'tags':['a']|true",
                "'bearer_token':true|false",
                "'Bearer_Token':true|false",
                "'subs':-1|false",
                "'data':5|false",
                "'payload':-1|false",
                "'pub':{'allow':[]}|false",
                "'resp':{}|false",
                "'src':[]|false",
                "'times_location':'UTC'|false",
                "'allowed_connection_types':['STANDARD']|false"
            })
    void shouldAdmitAScopedUserOnlyWithoutClaimsOfItsOwn(String own, boolean isAdmitted) {
        operated.push(account, "'signing_keys':[{'kind':'user_scope','Key':'" + signing.publicKey() + "'}]");

        RawClient client = operated.knock(Tokens.sign(signing, USER.publicKey(), "user", "", ofAccount + ',' + own));

        assertThat(client.readLine()).isEqualTo(isAdmitted ? "PONG" : REJECTED);
        if (isAdmitted) { // a template without limits has none
            client.send("SUB a 1\r\nPUB a 2\r\nhi\r\n").expect("MSG a 1 2\r\nhi\r\n");
        }
    }

    @Test
    void shouldTakeLimitsBeyond32BitsForLargeOnes() {
        operated.push(account, OperatedServer.limits("'conn':5000000000,'subs':5000000000,'payload':5000000000"));

        operated.logIn(account).send("SUB a 1\r\nPUB a 2\r\nhi\r\n").expect("MSG a 1 2\r\nhi\r\n");
    }

    @ParameterizedTest
    @CsvSource({
        "JWT, ed25519-nkey, user, 2, true, true",
        "jwt, ED25519, user, 2, true, true",
        "JWT, ed25519-nkey, user, 1, false, true",
        "JWT, ed25519, user, 2, false, false",
        "JWT, ed25519, user, 1, true, false",
        "JWT, ed25519-nkey, user, 3, true, false",
        "JWT, ed25519-nkey, user, 0, true, false",
        "JWT, ed25519-nkey, User, 2, true, false",
        "JWT, none, user, 2, true, false",
        "JWE, ed25519-nkey, user, 2, true, false"
    })
    void shouldCheckTheSignatureByTheVersionOfTheClaims(
            String typ, String algorithm, String type, int version, boolean signsHeader, boolean isAdmitted) {
        operated.push(account, "");
        String claims = "{'iss':'%s','sub':'%s','nats':{'subs':-1,'payload':-1,'type':'%s','version':%d}}"
                .formatted(account.publicKey(), USER.publicKey(), type, version);

        String user =
                Tokens.signClaims(account, "{'typ':'%s','alg':'%s'}".formatted(typ, algorithm), claims, signsHeader);

        assertThat(operated.knock(user).readLine()).isEqualTo(isAdmitted ? "PONG" : REJECTED);
    }

    @Test
    void shouldApplyThePermissionsAndLimitsOfAUserOfVersion1() {
        pushVersion1(account, ",'signing_keys':['" + signing.publicKey() + "']");

        assertThat(publish(Tokens.signVersion1(signing, USER, "user", ofAccount, "")))
                .isEqualTo("PONG");
        assertThat(publish(Tokens.signVersion1(account, USER, "user", "", "'pub':{'deny':['a']}")))
                .isEqualTo(DENIED);
        assertThat(operated.knock(Tokens.signVersion1(account, USER, "user", "", "'src':'10.9.9.9/32,10.9.9.8/32'"))
                        .readLine())
                .isEqualTo(REJECTED);
        assertThat(operated.knock(Tokens.signVersion1(signing, USER, "user", "", ofAccount))
                        .readLine())
                .isEqualTo(REJECTED);
    }

    @Test
    void shouldRevokeByAnAccountOfVersion1AndIgnoreItsLaterClaims() {
        pushVersion1(account, ",'revocations':{'" + USER.publicKey() + "':" + Tokens.SIGNED + "}");
        pushVersion1(other, ",'default_permissions':{'pub':{'deny':['a']}}");

        assertThat(operated.knock(Tokens.user(account, USER, "", "")).readLine())
                .isEqualTo(REJECTED);
        assertThat(publish(Tokens.user(other, USER, "", ""))).isEqualTo("PONG");
    }

    @ParameterizedTest
    @ValueSource(strings = {"stream", "service"})
    void shouldImportByAnActivationOfVersion1(String kind) {
        String shared = "'subject':'a','type':'" + kind + "'";
        pushVersion1(
                account,
                ",'signing_keys':['" + signing.publicKey() + "'],'exports':[{" + shared + ",'token_req':true}]");
        String activation = Tokens.signVersion1(signing, other, "activation", ofAccount, shared);
        pushVersion1(
                other,
                ",'imports':[{" + shared + ",'account':'" + account.publicKey() + "','token':'" + activation + "'}]");
        boolean isStream = kind.equals("stream");
        RawClient receiver =
                operated.logIn(isStream ? other : account).send("SUB a 1\r\n").expectSilenceUntilPong();

        operated.logIn(isStream ? account : other).send("PUB a 2\r\nhi\r\n");

        receiver.expect("MSG a 1 2\r\nhi\r\n");
    }
}
