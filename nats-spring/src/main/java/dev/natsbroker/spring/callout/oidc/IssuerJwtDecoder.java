package dev.natsbroker.spring.callout.oidc;

import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jose.util.Resource;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.text.ParseException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.security.oauth2.jose.jws.SignatureAlgorithm;
import org.springframework.security.oauth2.jwt.Jwt;
import org.springframework.security.oauth2.jwt.JwtClaimNames;
import org.springframework.security.oauth2.jwt.JwtClaimValidator;
import org.springframework.security.oauth2.jwt.JwtDecoder;
import org.springframework.security.oauth2.jwt.JwtException;
import org.springframework.security.oauth2.jwt.JwtIssuerValidator;
import org.springframework.security.oauth2.jwt.JwtTypeValidator;
import org.springframework.security.oauth2.jwt.JwtValidators;
import org.springframework.security.oauth2.jwt.NimbusJwtDecoder;
import org.springframework.util.Assert;

/**
 * Validates tokens with issuer keys found through discovery, like Spring Security's decoders, but tuned for authenticating connections. The
 * issuer is first contacted when a token arrives, so the application can start without it. Tokens with an unknown key trigger at most two key
 * requests in five seconds, regardless of their sender. Cached keys remain in use while the issuer is down, and no caller waits longer than
 * the timeout. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class IssuerJwtDecoder implements JwtDecoder {
    private static final String DISCOVERY = "/.well-known/openid-configuration";
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);
    private static final int OK = 200;

    private final String issuer;
    private final List<String> audiences;
    private final Duration timeout;
    private final LongSupplier nanoTime;
    private final HttpClient http;
    private final AtomicReference<@Nullable Discovery> discovery = new AtomicReference<>();

    /** A discovery request for the issuer's key location: pending, completed or failed. */
    private record Discovery(long started, CompletableFuture<JwtDecoder> decoder) {}

    /**
     * Creates a decoder for the given issuer.
     *
     * @param issuer URL of the issuer, as in the {@code iss} claim
     * @param audiences accepted audiences; a token must have one of them
     * @param timeout for each request to the issuer
     */
    public IssuerJwtDecoder(String issuer, List<String> audiences, Duration timeout) {
        this(issuer, audiences, timeout, System::nanoTime);
    }

    IssuerJwtDecoder(String issuer, List<String> audiences, Duration timeout, LongSupplier nanoTime) {
        Assert.isTrue(
                !audiences.isEmpty(),
                "Name the audience that tokens must have; without one, a token for any other application of the issuer would do");
        this.issuer = issuer;
        this.audiences = List.copyOf(audiences);
        this.timeout = timeout;
        this.nanoTime = nanoTime;
        this.http = HttpClient.newBuilder().connectTimeout(timeout).build();
    }

    @Override
    public Jwt decode(String token) throws JwtException {
        return discovered().decode(token);
    }

    private JwtDecoder discovered() {
        Discovery known = discovery.get();
        if (known == null || isToBeRepeated(known)) {
            Discovery own = new Discovery(nanoTime.getAsLong(), new CompletableFuture<>());
            if (discovery.compareAndSet(known, own)) {
                discover(own.decoder());
            }
            known = discovery.get();
        }
        return await(Objects.requireNonNull(known).decoder());
    }

    private boolean isToBeRepeated(Discovery known) {
        return known.decoder().isCompletedExceptionally()
                && nanoTime.getAsLong() - known.started() > RETRY_INTERVAL.toNanos();
    }

    private void discover(CompletableFuture<JwtDecoder> result) {
        try {
            result.complete(decoder(keysUrl()));
        } catch (IOException | ParseException | RuntimeException e) {
            result.completeExceptionally(e);
        }
    }

    private JwtDecoder await(CompletableFuture<JwtDecoder> decoder) {
        try {
            return decoder.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new JwtException("Interrupted while " + issuer + " was asked for its keys", e);
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw new JwtException(String.valueOf(cause.getMessage()), cause);
        } catch (TimeoutException e) {
            throw new JwtException(issuer + " did not respond within " + timeout.toMillis() + " ms", e);
        }
    }

    private URI keysUrl() throws IOException, ParseException {
        String base = issuer.endsWith("/") ? issuer.substring(0, issuer.length() - 1) : issuer;
        Map<String, Object> configuration = JSONObjectUtils.parse(get(URI.create(base + DISCOVERY)));
        if (!issuer.equals(configuration.get("issuer"))) {
            throw new IOException("It says that it is " + configuration.get("issuer") + ", not " + issuer);
        }
        if (!(configuration.get("jwks_uri") instanceof String keys)) {
            throw new IOException("Its metadata has no jwks_uri");
        }
        return URI.create(keys);
    }

    private JwtDecoder decoder(URI keysUrl) throws IOException {
        JWKSource<SecurityContext> keys = JWKSourceBuilder.create(
                        keysUrl.toURL(), url -> new Resource(get(keysUrl), "application/json"))
                .rateLimited(RETRY_INTERVAL.toMillis())
                .refreshAheadCache(false)
                .outageTolerant(true)
                .build();
        NimbusJwtDecoder decoder = NimbusJwtDecoder.withJwkSource(keys)
                .jwsAlgorithms(algorithms -> Collections.addAll(algorithms, SignatureAlgorithm.values()))
                .build();
        decoder.setJwtValidator(JwtValidators.createDefaultWithValidators(List.of(
                types(),
                new JwtIssuerValidator(issuer),
                new JwtClaimValidator<List<String>>(
                        JwtClaimNames.AUD, named -> named != null && !Collections.disjoint(named, audiences)))));
        return decoder;
    }

    /** Spring Security expects plain JWTs; many issuers mark access tokens as such (RFC 9068). */
    private static JwtTypeValidator types() {
        JwtTypeValidator types = new JwtTypeValidator("JWT", "at+jwt", "application/at+jwt");
        types.setAllowEmpty(true);
        return types;
    }

    private static String bodyOf(HttpResponse<String> response) throws IOException {
        if (response.statusCode() != OK) {
            throw new IOException("status " + response.statusCode());
        }
        return response.body();
    }

    private String get(URI url) throws IOException {
        try {
            HttpResponse<String> response = http.send(
                    HttpRequest.newBuilder(url)
                            .timeout(timeout)
                            .header("Accept", "application/json")
                            .build(),
                    BodyHandlers.ofString());
            return bodyOf(response);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(url + " did not respond in time", e);
        } catch (IOException e) {
            throw new IOException(url + " is unreachable: " + e, e);
        }
    }
}
