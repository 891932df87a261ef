package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.OperatedServer.OPERATOR;
import static dev.natsbroker.broker.conformance.OperatedServer.SYSTEM;
import static dev.natsbroker.broker.conformance.OperatedServer.USER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.natsbroker.broker.auth.NKey;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The validity of an operator's JWT, and its renewal by a reload. */
@Tag("full")
class OperatorExpiryTest {
    private static final long START = Instant.parse("2026-01-01T00:00:00Z").getEpochSecond();
    private static final NKey ACCOUNT = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey OTHER = Tokens.key(NKey.Type.OPERATOR);
    private static final String LASTING = Tokens.operator(OPERATOR, "");
    private static final String EXPIRING = operator("'exp':" + (START + 1));
    private static final String REFUSED = "-ERR 'Authorization Violation'\r\n";

    @TempDir
    private Path folder;

    @AutoClose
    private OperatedServer operated;

    @BeforeEach
    void skipReference() {
        assumeFalse(TestServer.isReference(), "nats-server before 2.15.4 ignores the expiry, and reloads no operator");
    }

    private static String operator(String validity) {
        return Tokens.sign(OPERATOR, OPERATOR.publicKey(), "operator", validity, "");
    }

    private String conf(String... operators) {
        return OperatedServer.conf(OperatedServer.full(folder))
                .replace(LASTING, "[ " + String.join(", ", operators) + " ]");
    }

    private void start(String... operators) {
        operated = new OperatedServer(TestServer.start(conf(operators)));
        operated.push(ACCOUNT, "");
    }

    private RawClient knock() {
        return operated.knock(Tokens.user(ACCOUNT, USER, "", ""));
    }

    @Test
    void shouldNotStartWithAnOperatorOutsideOfItsValidity() {
        assertThatThrownBy(() -> TestServer.start(conf(operator("'exp':" + START))))
                .hasMessageContainingAll(OPERATOR.publicKey(), "expired at 2026-01-01T00:00:00Z", "nsc edit operator");
        assertThatThrownBy(() -> TestServer.start(conf(operator("'nbf':" + (START + 1)))))
                .hasMessageContaining("not valid before 2026-01-01T00:00:01Z");
    }

    @Test
    void shouldKeepConnectionsButRefuseLoginsAndRequestsUntilTheOperatorIsRenewed() {
        start(EXPIRING);
        RawClient connected = operated.logIn(ACCOUNT);

        operated.server().advance(Duration.ofSeconds(1));
        operated.server().reload(conf(EXPIRING) + "\nmax_payload: 100000");

        knock().expect(REFUSED);
        assertThat(operated.offer(Tokens.account(OPERATOR, ACCOUNT, "", ""))).isFalse();
        assertThat(operated.delete(OPERATOR, OPERATOR, ACCOUNT.publicKey()).toString())
                .contains("not trusted", "expired at");

        operated.server().reload(conf(LASTING));

        knock().expect("PONG\r\n");
        operated.push(ACCOUNT, "");
        connected.expectSilenceUntilPong();
    }

    @Test
    void shouldServeAndRenewAnotherOperatorWhileOneHasExpired() {
        NKey ofOther = Tokens.key(NKey.Type.ACCOUNT);
        start(EXPIRING, Tokens.operator(OTHER, ""));
        operated.server().advance(Duration.ofSeconds(1));

        operated.server().reload(conf(EXPIRING, Tokens.operator(OTHER, "'tags':['renewed']")));

        assertThat(operated.offer(Tokens.account(OTHER, ofOther, "", ""))).isTrue();
        operated.logIn(ofOther);
        knock().expect(REFUSED);
    }

    @Test
    void shouldAddAndWithdrawASigningKeyByAReload() {
        NKey signed = Tokens.key(NKey.Type.ACCOUNT);
        start(LASTING);
        RawClient bystander = operated.logIn(ACCOUNT);

        operated.server().reload(conf(Tokens.operator(OPERATOR, "'signing_keys':['" + OTHER.publicKey() + "']")));
        assertThat(operated.offer(Tokens.account(OTHER, signed, "", ""))).isTrue();
        RawClient client = operated.logIn(signed);
        operated.server().reload(conf(LASTING));

        client.expect("-ERR 'Account Authentication Expired'\r\n");
        bystander.expectSilenceUntilPong();
    }

    @Test
    void shouldReloadNothingButARenewal() {
        start(LASTING);
        String withSystem = Tokens.operator(OPERATOR, "'system_account':'" + SYSTEM.publicKey() + "'");
        String successor = Tokens.operator(OTHER, "'signing_keys':['" + OPERATOR.publicKey() + "']");

        assertRefused("operator count changed", LASTING, Tokens.operator(OTHER, ""));
        assertRefused("requires a server restart", successor);
        assertRefused("must be self-signed", Tokens.sign(OTHER, OPERATOR.publicKey(), "operator", "", ""));
        assertRefused("system_account changed", withSystem);
        assertRefused("expired at", operator("'exp':" + START));
        knock().expect("PONG\r\n");
    }

    private void assertRefused(String reason, String... operators) {
        assertThatThrownBy(() -> operated.server().reload(conf(operators))).hasMessageContaining(reason);
    }
}
