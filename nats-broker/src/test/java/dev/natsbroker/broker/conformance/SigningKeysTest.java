package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.auth.NKey;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** With {@code strict_signing_key_usage} the own keys of operators and accounts sign nothing, as with nats-server 2.15.1. */
class SigningKeysTest {
    private static final NKey OPERATOR = Tokens.key(NKey.Type.OPERATOR);
    private static final NKey OPERATOR_SIGNING = Tokens.key(NKey.Type.OPERATOR);
    private static final NKey SYSTEM = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey ACCOUNT = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey SIGNING = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey OF_OPERATOR = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey USER = Tokens.key(NKey.Type.USER);

    private static final String STRICT = "operator: "
            + Tokens.operator(
                    OPERATOR,
                    "'signing_keys':['" + OPERATOR_SIGNING.publicKey() + "'],'strict_signing_key_usage':true");

    private final TestServer server = TestServer.start(
            STRICT,
            "system_account: " + SYSTEM.publicKey(),
            "resolver: MEMORY",
            "resolver_preload {",
            SYSTEM.publicKey() + ": " + Tokens.account(OPERATOR_SIGNING, SYSTEM, "", ""),
            ACCOUNT.publicKey() + ": " + Tokens.account(OPERATOR_SIGNING, ACCOUNT, "", signingKey()),
            OF_OPERATOR.publicKey() + ": " + Tokens.account(OPERATOR, OF_OPERATOR, "", signingKey()),
            "}");

    private static String signingKey() {
        return "'signing_keys':['" + SIGNING.publicKey() + "']";
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void shouldNotStartWithAStrictnessOfTheWrongType() {
        String operator = "operator: " + Tokens.operator(OPERATOR, "'strict_signing_key_usage':'yes'");

        assertThatThrownBy(() -> EmbeddedServer.start(operator + "\nresolver: MEMORY"))
                .hasMessageContaining("the claim strict_signing_key_usage has to be a JSON boolean");
    }

    @ParameterizedTest
    @CsvSource({"signing, account, true", "own, account, false", "signing, ofOperator, false"})
    void shouldLetInOnlyUsersOfSigningKeys(String key, String account, boolean isAllowed) {
        NKey home = account.equals("account") ? ACCOUNT : OF_OPERATOR;
        String token = Tokens.user(
                key.equals("own") ? home : SIGNING,
                USER,
                "",
                "'bearer_token':true,'issuer_account':'" + home.publicKey() + "'");

        RawClient client = RawClient.open(server.port())
                .sendConnect("\"jwt\":\"" + token + "\"")
                .send("PING\r\n");

        assertThat(client.readLine()).isEqualTo(isAllowed ? "PONG" : "-ERR 'Authorization Violation'");
        client.close();
    }

    @Test
    void shouldRejectAnUpdateThatTheOperatorsOwnKeyHasSigned(@TempDir Path folder) {
        NKey added = Tokens.key(NKey.Type.ACCOUNT);
        String admin =
                Tokens.user(SIGNING, USER, "", "'bearer_token':true,'issuer_account':'" + SYSTEM.publicKey() + "'");
        try (TestServer resolving = TestServer.start(
                        STRICT,
                        "system_account: " + SYSTEM.publicKey(),
                        OperatedServer.full(folder),
                        "resolver_preload { " + SYSTEM.publicKey() + ": "
                                + Tokens.account(OPERATOR_SIGNING, SYSTEM, "", signingKey()) + " }");
                JetStreamWire system = new JetStreamWire(resolving, "\"jwt\":\"" + admin + '"')) {
            assertThat(system.ask("$SYS.REQ.CLAIMS.UPDATE", Tokens.account(OPERATOR, added, "", ""))
                            .payload())
                    .contains("operator requires issuer to be a signing key");
            assertThat(system.ask("$SYS.REQ.CLAIMS.UPDATE", Tokens.account(OPERATOR_SIGNING, added, "", ""))
                            .payload())
                    .contains("jwt updated");
        }
    }
}
