package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.LimitedBody;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A web server that has the JWT of each account at {@code <url>/<public key>}. Requests run on the threads of the HTTP client. */
final class AccountUrl implements AccountSource {
    private static final int FOUND = 200;
    private static final int NOT_FOUND = 404;

    private final URI base;
    private final Duration timeout;
    private final HttpClient client;

    /** @param timeout the timeout for the whole response */
    AccountUrl(URI url, HttpClient.Builder http, Duration timeout) {
        this.base = URI.create(url.toString().endsWith("/") ? url.toString() : url + "/");
        this.timeout = timeout;
        this.client = http.version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NORMAL)
                .connectTimeout(timeout)
                .build();
    }

    @Override
    public CompletableFuture<String> find(String account) {
        return get(base.resolve(account)).thenApply(response -> {
            if (response.statusCode() == NOT_FOUND) {
                return "";
            }
            requireFound(response);
            return response.body().strip();
        });
    }

    @Override
    public CompletableFuture<?> open(@Nullable String systemAccount) {
        return get(base).thenAccept(AccountUrl::requireFound);
    }

    @Override
    public boolean hasAll() {
        return true;
    }

    /** Findings show it, so it leaves out the user and the query, which may have a secret. */
    @Override
    public String toString() {
        return base.getScheme() + "://" + base.getHost() + (base.getPort() < 0 ? "" : ":" + base.getPort())
                + base.getRawPath();
    }

    private static void requireFound(HttpResponse<String> response) {
        if (response.statusCode() != FOUND) {
            throw new IllegalStateException("the response has status " + response.statusCode());
        }
    }

    private CompletableFuture<HttpResponse<String>> get(URI uri) {
        CompletableFuture<HttpResponse<String>> exchange = client.sendAsync(
                HttpRequest.newBuilder(uri).build(),
                answer -> new LimitedBody<>(HttpResponse.BodySubscribers.ofString(StandardCharsets.UTF_8)));
        // The request's own timeout covers only the headers. Canceling the exchange also closes its connection.
        CompletableFuture.delayedExecutor(timeout.toNanos(), TimeUnit.NANOSECONDS)
                .execute(() -> exchange.cancel(true));
        return exchange.exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                exchange.isCancelled()
                        ? new IOException("no response within " + timeout.toMillis() + " ms")
                        : failure));
    }
}
