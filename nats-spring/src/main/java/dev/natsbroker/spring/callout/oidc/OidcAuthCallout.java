package dev.natsbroker.spring.callout.oidc;

import com.nimbusds.jose.jwk.source.RateLimitReachedException;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.callout.AuthCallout;
import dev.natsbroker.spring.callout.AuthDecision;
import dev.natsbroker.spring.callout.AuthRequest;
import dev.natsbroker.spring.callout.AuthorizedUser;
import dev.natsbroker.spring.support.Secrets;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.security.oauth2.core.OAuth2Error;
import org.springframework.security.oauth2.jwt.BadJwtException;
import org.springframework.security.oauth2.jwt.Jwt;
import org.springframework.security.oauth2.jwt.JwtDecoder;
import org.springframework.security.oauth2.jwt.JwtException;
import org.springframework.security.oauth2.jwt.JwtValidationException;

/**
 * Authenticates clients that send an access token as their token or password. Their connections are closed when the token expires; a token
 * without an expiration time is rejected. Thread-safe.
 *
 * @since 0.2.0
 */
public final class OidcAuthCallout {
    private static final Logger log = OneLineLogger.of(OidcAuthCallout.class);

    private final JwtDecoder decoder;
    private final ClaimsMapping mapping;
    private final AtomicBoolean issuerIsAway = new AtomicBoolean();

    /**
     * Creates the auth callout service.
     *
     * @param decoder validates the signature, issuer, audience and timestamps of tokens
     * @param mapping maps claims to permissions
     */
    public OidcAuthCallout(JwtDecoder decoder, ClaimsMapping mapping) {
        this.decoder = decoder;
        this.mapping = mapping;
    }

    /** Authenticates and authorizes a client; the server's timeout is two seconds by default. */
    @AuthCallout(timeout = "${nats.auth-callout.oidc.timeout:1500ms}")
    public AuthDecision decide(AuthRequest request) {
        AuthRequest.Credentials credentials = request.credentials();
        String token = credentials.token() == null ? credentials.password() : credentials.token();
        if (token == null) {
            return AuthDecision.refuse("the client has sent no access token");
        }
        Jwt jwt;
        try {
            jwt = decoder.decode(token);
        } catch (JwtValidationException e) {
            return AuthDecision.refuse(reasons(e));
        } catch (BadJwtException e) {
            return AuthDecision.refuse("the client's credential is not an access token of the issuer");
        } catch (JwtException e) {
            return refuseWithoutKeys(e);
        }
        reportIssuer(null);
        // Checked here regardless of the decoder: Spring Security's decoders accept a token without an expiration
        // time.
        Instant expires = jwt.getExpiresAt();
        if (expires == null) {
            return AuthDecision.refuse(
                    "the access token has no expiration time (claim 'exp'); configure the issuer to set one");
        }
        AuthDecision decision = mapping.decide(jwt.getClaims());
        return decision instanceof AuthorizedUser user ? user.until(expires) : decision;
    }

    private static String reasons(JwtValidationException refused) {
        return refused.getErrors().stream()
                .map(OAuth2Error::getDescription)
                .distinct()
                .collect(Collectors.joining("; ", "the access token is invalid: ", ""));
    }

    private AuthDecision refuseWithoutKeys(JwtException failure) {
        if (NestedExceptionUtils.getMostSpecificCause(failure) instanceof RateLimitReachedException) {
            return AuthDecision.refuse(
                    "the issuer has no key for the access token, or cannot be queried at the moment");
        }
        reportIssuer(failure);
        return AuthDecision.refuse("the issuer of access tokens cannot be queried for its keys");
    }

    /** Logs only the start and the end of an issuer outage, since many clients may be rejected during it. */
    private void reportIssuer(@Nullable Throwable failure) {
        boolean away = failure != null;
        if (issuerIsAway.get() == away || !issuerIsAway.compareAndSet(!away, away)) {
            return;
        }
        if (failure == null) {
            log.info("Access tokens can be checked again");
        } else {
            log.warn(
                    "Access tokens cannot be checked, so clients that send one are rejected: {}",
                    Secrets.hideIn(failure.getMessage()));
        }
    }
}
