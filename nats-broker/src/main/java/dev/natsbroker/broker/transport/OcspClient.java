package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.auth.LimitedBody;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** Queries the OCSP responders that certificates name. Thread-safe and non-blocking. */
final class OcspClient {
    private static final int OK = 200;

    /** Responders are simple servers, and some cannot handle an HTTP/2 upgrade request. */
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /**
     * Fetches an OCSP response; fails with an {@link IOException} if there is none.
     *
     * @param responder the URL of the responder
     * @param timeout the timeout for the complete response
     */
    CompletableFuture<byte[]> ask(URI responder, IssuedCertificate about, Duration timeout) {
        HttpRequest request = HttpRequest.newBuilder(responder)
                .header("Content-Type", "application/ocsp-request")
                .POST(HttpRequest.BodyPublishers.ofByteArray(about.request()))
                .build();
        return http.sendAsync(request, answer -> new LimitedBody<>(HttpResponse.BodySubscribers.ofByteArray()))
                .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
                .thenApplyAsync(response -> {
                    if (response.statusCode() != OK) {
                        throw new CompletionException(new IOException("HTTP status " + response.statusCode()));
                    }
                    return response.body();
                });
    }
}
