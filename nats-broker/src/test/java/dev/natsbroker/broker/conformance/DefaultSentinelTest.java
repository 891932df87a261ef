package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.auth.NKey;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The user that clients without a token log in as, as with nats-server 2.15.1. */
class DefaultSentinelTest {
    private static final NKey OPERATOR = Tokens.key(NKey.Type.OPERATOR);
    private static final NKey SYSTEM = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey ACCOUNT = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey UNKNOWN = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey USER = Tokens.key(NKey.Type.USER);
    private static final String BEARER = Tokens.user(ACCOUNT, USER, "", "'bearer_token':true");

    private static TestServer start(String sentinel) {
        return TestServer.start(
                "operator: " + Tokens.operator(OPERATOR, ""),
                "system_account: " + SYSTEM.publicKey(),
                "resolver: MEMORY",
                "resolver_preload {",
                SYSTEM.publicKey() + ": " + Tokens.account(OPERATOR, SYSTEM, "", ""),
                ACCOUNT.publicKey() + ": " + Tokens.account(OPERATOR, ACCOUNT, "", ""),
                "}",
                "default_sentinel: " + sentinel);
    }

    @Test
    void shouldLetInClientsWithoutAToken() {
        try (TestServer server = start(BEARER)) {
            server.connect().expectSilenceUntilPong().close();
            server.connect("\"user\":\"alice\"").expectSilenceUntilPong().close();
        }
    }

    @Test
    void shouldTurnAwayThoseWithAWrongOne() {
        try (TestServer server = start(BEARER)) {
            String wrong = Tokens.user(UNKNOWN, USER, "", "'bearer_token':true");

            server.connect("\"jwt\":\"" + wrong + "\"")
                    .expect("-ERR 'Authorization Violation'\r\n")
                    .close();
        }
    }

    @ParameterizedTest
    @CsvSource({"nonsense, default sentinel JWT not valid", "signed, default sentinel must be a bearer token"})
    void shouldRejectAUserThatNobodyCouldBe(String sentinel, String message) {
        String token = sentinel.equals("signed") ? Tokens.user(ACCOUNT, USER, "", "") : sentinel;

        assertThatThrownBy(() -> start(token)).hasMessageContaining(message);
    }

    @Test
    void shouldRejectItWithoutOperators() {
        assertThatThrownBy(() -> TestServer.start("default_sentinel: " + BEARER))
                .hasMessageContaining("default sentinel requires operators and accounts");
    }
}
