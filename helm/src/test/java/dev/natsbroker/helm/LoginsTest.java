package dev.natsbroker.helm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.config.AuthorizationOptions;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ResolverOptions;
import io.nats.client.NKey;
import io.nats.client.support.JwtUtils;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who may connect, in values as people write them for the official chart; the server accepts what comes of them. */
@Tag("full")
class LoginsTest {
    private static final Map<String, String> ENVIRONMENT = Map.of("SERVER_NAME", "nats-0", "AUTH_PASSWORD", "s3cret");

    @TempDir
    Path root;

    private BrokerOptions check(String values) throws IOException {
        return new ContainerFiles(root).check(Chart.render(values), ENVIRONMENT);
    }

    private static String publicKey(NKey key) throws GeneralSecurityException, IOException {
        return String.valueOf(key.getPublicKey());
    }

    private static String token(NKey operator, NKey about, String claims) throws GeneralSecurityException, IOException {
        return JwtUtils.issueJWT(
                operator,
                publicKey(about),
                "shop",
                null,
                JwtUtils.currentTimeSeconds(),
                publicKey(operator),
                () -> claims);
    }

    /** What {@code nsc generate config --nats-resolver} prints goes into these places. */
    @Test
    void shouldTrustAnOperator() throws Exception {
        // given
        NKey operator = NKey.createOperator(new SecureRandom());
        NKey system = NKey.createAccount(new SecureRandom());
        String limits = "{\"subs\":-1,\"data\":-1,\"payload\":-1,\"conn\":-1,\"leaf\":-1,\"wildcards\":true}";

        // when
        BrokerOptions options = check("""
                config:
                  resolver:
                    enabled: true
                    merge: {type: full, interval: 2m, timeout: 1.9s}
                  merge:
                    operator: %s
                    system_account: %s
                    resolver_preload:
                      %2$s: %s
                """.formatted(
                        token(operator, operator, "{\"type\":\"operator\",\"version\":2}"),
                        publicKey(system),
                        token(operator, system, "{\"type\":\"account\",\"version\":2,\"limits\":" + limits + "}")));

        // then
        assertThat(options.effectiveSystemAccount()).isEqualTo(publicKey(system));
        assertThat(options.authorization().operator().accounts()).containsOnlyKeys(publicKey(system));
        assertThat(options.authorization().operator().resolver())
                .isEqualTo(new ResolverOptions(Path.of("/data/resolver"), false, false, Duration.ofMinutes(2)));
    }

    @Test
    void shouldLeaveLoginsToAService() throws Exception {
        // given
        String issuer = publicKey(NKey.createAccount(new SecureRandom()));

        // when
        AuthorizationOptions authorization = check("""
                config:
                  merge:
                    accounts:
                      AUTH: {users: [{user: auth, password: << $AUTH_PASSWORD >>}]}
                      APP: {}
                    authorization:
                      auth_callout: {issuer: %s, account: AUTH, auth_users: [auth]}
                container:
                  env:
                    AUTH_PASSWORD: {valueFrom: {secretKeyRef: {name: nats-auth, key: password}}}
                """.formatted(issuer)).authorization();

        // then
        assertThat(authorization.callout().issuer()).isEqualTo(issuer);
        assertThat(authorization.callout().users()).containsExactly("auth");
    }

    @Test
    void shouldLetBrowsersIn() throws Exception {
        // given
        new ContainerFiles(root).addCertificate("/etc/nats-certs/websocket");

        // when
        BrokerOptions options = check("""
                config:
                  websocket:
                    enabled: true
                    port: 443
                    tls: {enabled: true, secretName: browsers}
                    merge: {allowed_origins: ["https://shop.example.com"], no_auth_user: guest, handshake_timeout: 5s}
                  merge:
                    authorization: {users: [{user: guest, permissions: {publish: "news.>"}}]}
                """);

        // then
        assertThat(options.webSocket().port()).isEqualTo(443);
        assertThat(options.webSocket().tls().certFile()).isEqualTo(root.resolve("etc/nats-certs/websocket/tls.crt"));
        assertThat(options.webSocket().authorization().noAuthUser()).isEqualTo("guest");
        assertThat(options.webSocket().allowedOrigins()).containsExactly("https://shop.example.com");
    }
}
