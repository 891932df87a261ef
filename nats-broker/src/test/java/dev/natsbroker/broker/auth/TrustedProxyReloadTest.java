package dev.natsbroker.broker.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConnectionType;
import dev.natsbroker.broker.config.PublishRate;
import dev.natsbroker.broker.config.UserOptions;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What a reload means for clients that a proxy has vouched for; who gets in is tested on the wire. */
class TrustedProxyReloadTest {
    private static final NKey PROXY = NKey.generate(NKey.Type.USER, new Random(1));
    private static final String NONCE = "kZ1mX9Qw7bT_-0a";

    private static ConnectionAdmission admission(boolean proxyRequired, NKey... trusted) {
        return Ports.admission(BrokerOptions.builder()
                .users(new UserOptions("a", "x", null, null, Set.of(), proxyRequired, PublishRate.NONE))
                .listen(listen -> listen.trustedProxies(
                        Stream.of(trusted).map(NKey::publicKey).toList()))
                .build());
    }

    /** Logs in at {@code before}, and is then held against {@code after}. */
    private static AuthResult reload(ConnectionAdmission before, @Nullable NKey signer, ConnectionAdmission after) {
        String signature = signer == null
                ? null
                : Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(signer.sign(NONCE.getBytes(StandardCharsets.US_ASCII)));
        Credentials credentials =
                new Credentials("a", "x", null, null, null, null, signature, NONCE, ConnectionType.STANDARD, List.of());
        AuthResult result = before.admit(credentials, new LoginAttempt())
                .toCompletableFuture()
                .join();
        assertThat(result).isInstanceOf(AuthResult.Accepted.class);
        return after.readmit(credentials, ((AuthResult.Accepted) result).identity())
                .toCompletableFuture()
                .join();
    }

    @Test
    void shouldKeepWhoVouchedForAClient() {
        assertThat(reload(admission(false, PROXY), PROXY, admission(true, PROXY)))
                .isInstanceOfSatisfying(
                        AuthResult.Accepted.class,
                        accepted -> assertThat(accepted.identity().proxy()).isEqualTo(PROXY.publicKey()));
    }

    @Test
    void shouldTurnAwayTheClientsOfAProxyThatIsNoLongerTrusted() {
        assertRejection(
                reload(admission(false, PROXY), PROXY, admission(false)), AuthResult.Rejection.PROXY_NOT_TRUSTED);
    }

    @Test
    void shouldTurnAwayAClientWithoutAProxyWhenItsUserNeedsOne() {
        assertThat(reload(admission(false, PROXY), null, admission(false, PROXY)))
                .isInstanceOf(AuthResult.Accepted.class);
        assertRejection(
                reload(admission(false, PROXY), null, admission(true, PROXY)), AuthResult.Rejection.PROXY_REQUIRED);
    }

    private static void assertRejection(AuthResult result, AuthResult.Rejection rejection) {
        assertThat(result)
                .isInstanceOfSatisfying(
                        AuthResult.Rejected.class,
                        rejected -> assertThat(rejected.rejection()).isEqualTo(rejection));
    }
}
