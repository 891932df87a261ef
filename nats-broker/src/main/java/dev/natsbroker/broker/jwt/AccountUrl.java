package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.text.UrlAuthority;
import dev.natsbroker.broker.transport.HttpAnswer;
import dev.natsbroker.broker.transport.HttpFetcher;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A web server that has the JWT of each account at {@code <url>/<public key>}. Thread-safe. */
final class AccountUrl implements AccountSource {
    private static final int FOUND = 200;
    private static final int NOT_FOUND = 404;

    private final URI base;
    private final Duration timeout;
    private final HttpFetcher http;

    /** @param timeout the timeout for the whole response */
    AccountUrl(URI url, HttpFetcher http, Duration timeout) {
        this.base = URI.create(url.toString().endsWith("/") ? url.toString() : url + "/");
        this.timeout = timeout;
        this.http = http;
    }

    @Override
    public CompletableFuture<String> find(String account) {
        return http.get(base.resolve(account), timeout).thenApply(response -> {
            if (response.status() == NOT_FOUND) {
                return "";
            }
            requireFound(response);
            return new String(response.body(), StandardCharsets.UTF_8).strip();
        });
    }

    @Override
    public CompletableFuture<?> open(@Nullable String systemAccount) {
        return http.get(base, timeout).thenAccept(AccountUrl::requireFound);
    }

    @Override
    public boolean hasAll() {
        return true;
    }

    /** Findings show it, so it leaves out the user and the query, which may have a secret. */
    @Override
    public String toString() {
        return base.getScheme() + "://" + UrlAuthority.of(base) + base.getRawPath();
    }

    private static void requireFound(HttpAnswer response) {
        if (response.status() != FOUND) {
            throw new IllegalStateException("the response has status " + response.status());
        }
    }
}
