package dev.natsbroker.spring.callout.oidc;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import dev.natsbroker.spring.LogCapture;
import dev.natsbroker.spring.callout.AuthDecision;
import dev.natsbroker.spring.callout.AuthRequest;
import dev.natsbroker.spring.callout.AuthorizedUser;
import dev.natsbroker.spring.callout.oidc.ClaimsMapping.Grant;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.security.oauth2.jwt.Jwt;

@Tag("full")
class OidcAuthCalloutTest {

    @RegisterExtension
    final LogCapture log = new LogCapture();

    private final MockIssuer issuer = new MockIssuer();
    private final AtomicLong nanoTime = new AtomicLong();
    private final OidcAuthCallout callout = callout(LIMIT);

    OidcAuthCalloutTest() throws IOException {}

    @AfterEach
    void stop() {
        issuer.close();
    }

    private OidcAuthCallout callout(Duration timeout) {
        return new OidcAuthCallout(
                new IssuerJwtDecoder(issuer.url(), List.of("nats"), timeout, nanoTime::get),
                new ClaimsMapping(
                        "sub", "roles", new Grant("APP", List.of("users.{sub}"), List.of("_INBOX.>")), Map.of()));
    }

    private static AuthRequest request(@Nullable String password, @Nullable String token) {
        return new AuthRequest(
                new AuthRequest.Server("N", "server", "127.0.0.1", null, null, List.of()),
                new AuthRequest.Client("127.0.0.1", 1, null, null, null, null, null, null),
                new AuthRequest.Credentials("any", password, token, null, null, null, null),
                null,
                "U",
                "A",
                Instant.now());
    }

    private AuthDecision login(String token) {
        return callout.decide(request(null, token));
    }

    private static String refusal(AuthDecision decision) {
        return ((AuthDecision.Refusal) decision).reason();
    }

    @Test
    void shouldLetInWhoHasAToken() {
        Instant end = Instant.ofEpochSecond(Instant.now().getEpochSecond() + 100);
        String token = issuer.token(Map.of("exp", Date.from(end)));

        AuthorizedUser user = (AuthorizedUser) login(token);

        assertThat(user.account()).isEqualTo("APP");
        assertThat(user.name()).isEqualTo("7");
        assertThat(user.publish().allow()).containsExactly("users.7");
        assertThat(user.expires()).isEqualTo(end);
        assertThat(callout.decide(request(token, null))).isEqualTo(user);
    }

    @ParameterizedTest
    @ValueSource(strings = {"JWT", "at+jwt", "application/at+jwt"})
    void shouldTakeAccessTokensByAllTheirTypes(String type) {
        assertThat(login(issuer.token(type, Map.of()))).isInstanceOf(AuthorizedUser.class);
        assertThat(refusal(login(issuer.token("logout+jwt", Map.of())))).contains("typ");
    }

    @Test
    void shouldTurnAwayWhoHasNone() {
        assertThat(refusal(callout.decide(request(null, null)))).contains("no access token");
        assertThat(refusal(login("secret")))
                .contains("not an access token of the issuer")
                .doesNotContain("secret");
        assertThat(refusal(login(
                        new PlainJWT(new JWTClaimsSet.Builder().subject("7").build()).serialize())))
                .contains("not an access token of the issuer");
        assertThat(refusal(login(issuer.token(Map.of("exp", new Date(0)))))).contains("expired");
        assertThat(refusal(login(issuer.token(Map.of("aud", "mail"))))).contains("aud");
        assertThat(refusal(login(issuer.token(Map.of("iss", "http://127.0.0.1")))))
                .contains("iss");
    }

    @Test
    void shouldRejectATokenThatNeverExpires() {
        String token = issuer.token(Collections.singletonMap("exp", null));

        assertThat(refusal(login(token))).contains("no expiration time", "'exp'");
    }

    @Test
    void shouldRejectATokenThatNeverExpiresWhateverTheDecoderAccepts() {
        OidcAuthCallout own = new OidcAuthCallout(
                token -> Jwt.withTokenValue(token)
                        .header("alg", "none")
                        .subject("7")
                        .build(),
                new ClaimsMapping("sub", "roles", new Grant("APP", List.of("a"), List.of()), Map.of()));

        assertThat(refusal(own.decide(request(null, "any")))).contains("no expiration time");
    }

    @Test
    void shouldNotAskForKeysAsOftenAsSomebodySendsUnknownOnes() {
        login(issuer.token(Map.of()));

        for (int i = 0; i < 10; i++) {
            assertThat(login(issuer.token(MockIssuer.key(), Map.of()))).isInstanceOf(AuthDecision.Refusal.class);
        }

        assertThat(issuer.keyRequests()).isLessThanOrEqualTo(4);
        assertThat(login(issuer.token(Map.of()))).isInstanceOf(AuthorizedUser.class);
        assertThat(log.lines()).isEmpty();
    }

    @Test
    void shouldSayOnceThatTheIssuerIsDownAndOnceThatItIsBack() throws IOException {
        // given
        String token = issuer.token(Map.of());
        issuer.stop();

        // when
        for (int i = 0; i < 3; i++) {
            assertThat(refusal(login(token))).contains("cannot be queried");
        }

        // then
        assertThat(log.lines())
                .singleElement()
                .asString()
                .contains("rejected", issuer.url())
                .doesNotContain(token);
        issuer.start();
        assertThat(login(token)).isInstanceOf(AuthDecision.Refusal.class); // it is not asked again at once
        nanoTime.addAndGet(Duration.ofMinutes(1).toNanos());
        assertThat(login(token)).isInstanceOf(AuthorizedUser.class);
        assertThat(log.lines()).hasSize(2).last().asString().contains("again");
    }

    @Test
    void shouldRefuseInTimeWhenTheIssuerDoesNotAnswer() {
        issuer.beSilent();
        OidcAuthCallout hasty = callout(Duration.ofMillis(50));

        AuthDecision decision = hasty.decide(request(null, issuer.token(Map.of())));

        assertThat(refusal(decision)).contains("cannot be queried");
        assertThat(log.lines()).singleElement().asString().contains(issuer.url());
    }

    @Test
    void shouldGoOnWithKnownKeysWhileTheIssuerIsDown() {
        login(issuer.token(Map.of()));
        issuer.stop();

        assertThat(login(issuer.token(Map.of()))).isInstanceOf(AuthorizedUser.class);
    }

    @Test
    void shouldInsistOnAnAudience() {
        assertThatThrownBy(() -> new IssuerJwtDecoder(issuer.url(), List.of(), LIMIT))
                .hasMessageContaining("audience");
    }
}
