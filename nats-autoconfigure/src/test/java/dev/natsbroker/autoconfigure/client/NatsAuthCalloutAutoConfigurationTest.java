package dev.natsbroker.autoconfigure.client;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.spring.callout.AuthCallout;
import dev.natsbroker.spring.callout.AuthDecision;
import dev.natsbroker.spring.callout.AuthRequest;
import dev.natsbroker.spring.callout.AuthorizedUser;
import dev.natsbroker.spring.callout.CalloutIssuer;
import dev.natsbroker.spring.callout.oidc.ClaimsMapping;
import dev.natsbroker.spring.callout.oidc.ClaimsMapping.Grant;
import dev.natsbroker.spring.callout.oidc.OidcAuthCallout;
import dev.natsbroker.spring.support.SendInterceptor;
import io.nats.client.Connection;
import io.nats.client.NKey;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.security.oauth2.jwt.NimbusJwtDecoder;

@SuppressWarnings("try") // close() of a jnats connection may throw InterruptedException
@Tag("full")
class NatsAuthCalloutAutoConfigurationTest {

    private static String seed;
    private static NatsBroker broker;

    private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    NatsAutoConfiguration.class,
                    NatsAuthCalloutAutoConfiguration.class,
                    NatsOidcCalloutAutoConfiguration.class))
            .withPropertyValues(ClientFixture.properties(broker))
            .withPropertyValues("nats.username=auth", "nats.password=auth");

    @BeforeAll
    static void startBroker() throws Exception {
        NKey key = NKey.createAccount(new SecureRandom());
        seed = String.valueOf(key.getSeed());
        broker = NatsBroker.start(ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(
                        """
                        accounts { AUTH { users: [ { user: auth, password: auth } ] }, APP {}, PARTNERS {} }
                        authorization {
                          timeout: %d
                          auth_callout { issuer: %s, account: AUTH, auth_users: [ auth ] }
                        }
                        """.formatted(LIMIT.toSeconds(), String.valueOf(key.getPublicKey())),
                        ClientFixture.options().build())
                .options());
    }

    @AfterAll
    static void stopBroker() throws InterruptedException {
        broker.stop();
        broker.awaitStopped(LIMIT);
    }

    private static Options.Builder client() {
        return Options.builder()
                .server(broker.clientUri().toString())
                .maxReconnects(0)
                .connectionTimeout(LIMIT);
    }

    /** What the server knows of the client, in JSON. */
    private static String userInfo(Options.Builder options) throws Exception {
        try (Connection client = Nats.connect(options.build())) {
            byte[] answer =
                    client.request("$SYS.REQ.USER.INFO", new byte[0], LIMIT).getData();
            return new String(answer, StandardCharsets.UTF_8);
        }
    }

    static class Doorkeeper {
        @AuthCallout
        AuthDecision decide(AuthRequest request) {
            return AuthorizedUser.in("APP").named(request.credentials().username());
        }
    }

    @Test
    void shouldAskTheApplication() {
        contextRunner
                .withBean(SendInterceptor.class, () -> (subject, headers) -> {
                    throw new IllegalStateException("A login has no tenant, so its reply must not be intercepted");
                })
                .withBean(Doorkeeper.class)
                .withPropertyValues("nats.auth-callout.issuer-seed=" + seed)
                .run(context -> assertThat(userInfo(client().userInfo("alice", "x")))
                        .contains("\"user\":\"alice\"", "\"account\":\"APP\""));
    }

    @Test
    void shouldLetAccessTokensInAsThePropertiesSay() throws Exception {
        try (TokenIssuer issuer = new TokenIssuer()) {
            String token = issuer.token(claims -> claims.subject("7")
                    .claim("preferred_username", "alice")
                    .claim("realm_access", Map.of("roles", List.of("partner", "unknown"))));

            contextRunner
                    .withPropertyValues(
                            "nats.auth-callout.issuer-seed=" + seed,
                            "nats.auth-callout.oidc.issuer-uri=" + issuer.url(),
                            "nats.auth-callout.oidc.audiences=nats",
                            "nats.auth-callout.oidc.timeout=" + LIMIT,
                            "nats.auth-callout.oidc.user-claim=preferred_username",
                            "nats.auth-callout.oidc.roles-claim=realm_access.roles",
                            "nats.auth-callout.oidc.account=APP",
                            "nats.auth-callout.oidc.publish=$SYS.REQ.USER.INFO",
                            "nats.auth-callout.oidc.subscribe=_INBOX.>, users.{sub}.>",
                            "nats.auth-callout.oidc.roles.billing.publish=bills.>",
                            "nats.auth-callout.oidc.roles.partner.account=PARTNERS",
                            "nats.auth-callout.oidc.roles.partner.publish=offers.>")
                    .run(context -> assertThat(userInfo(client().token(token.toCharArray())))
                            .contains("\"user\":\"alice\"", "\"account\":\"PARTNERS\"", "offers.", "users.7.")
                            .doesNotContain("bills"));
        }
    }

    @Test
    void shouldUseTheCalloutOfTheApplication() {
        OidcAuthCallout own = new OidcAuthCallout(
                token -> {
                    throw new IllegalStateException("nobody connects");
                },
                new ClaimsMapping("sub", "roles", new Grant("APP", List.of(), List.of()), Map.of()));
        contextRunner
                .withBean("own", OidcAuthCallout.class, () -> own)
                .withPropertyValues(
                        "nats.auth-callout.issuer-seed=" + seed,
                        "nats.auth-callout.oidc.issuer-uri=http://127.0.0.1:1",
                        "nats.auth-callout.oidc.audiences=nats")
                .run(context ->
                        assertThat(context).getBean(OidcAuthCallout.class).isSameAs(own));
    }

    @Test
    void shouldMakeNothingThatNobodyAskedFor() {
        contextRunner.run(context -> assertThat(context)
                .hasNotFailed()
                .doesNotHaveBean(CalloutIssuer.class)
                .doesNotHaveBean(OidcAuthCallout.class));
    }

    @Test
    void shouldNotTakeAnotherKeyForTheXkey() {
        contextRunner
                .withPropertyValues("nats.auth-callout.issuer-seed=" + seed, "nats.auth-callout.xkey-seed=" + seed)
                .run(context ->
                        assertThat(context).getFailure().hasStackTraceContaining("Property auth-callout.xkey-seed"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "issuer-seed=SUAnonsense | Property auth-callout.issuer-seed",
                "issuer-seed= | Property auth-callout.issuer-seed",
                "oidc.issuer-uri=http://127.0.0.1:1 | Property auth-callout.oidc.audiences",
                "oidc.issuer-uri=http://127.0.0.1:1, oidc.audiences=nats | set nats.auth-callout.issuer-seed",
                "oidc.issuer-uri=http://127.0.0.1:1, oidc.audiences=nats, oidc.roles.billing.publish=a b"
                        + " | Property auth-callout.oidc.roles.billing"
            })
    void shouldSayWhichPropertyIsWrong(String properties, String message) {
        contextRunner
                .withPropertyValues(List.of(properties.split(", ")).stream()
                        .map(property -> "nats.auth-callout." + property)
                        .toArray(String[]::new))
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining(message));
    }

    @Test
    void shouldNameTheLibraryThatIsMissing() {
        contextRunner
                .withClassLoader(new FilteredClassLoader(NimbusJwtDecoder.class))
                .withPropertyValues("nats.auth-callout.oidc.issuer-uri=http://127.0.0.1:1")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("org.springframework.security:spring-security-oauth2-jose"));
    }
}
