package dev.natsbroker.broker.transport;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Queries the OCSP responders that certificates name. Thread-safe and non-blocking. */
final class OcspClient {
    private static final int OK = 200;

    private final HttpFetcher http = new HttpFetcher();

    /**
     * Fetches an OCSP response; fails with an {@link IOException} if there is none.
     *
     * @param responder the URL of the responder
     * @param timeout the timeout for the complete response
     */
    CompletableFuture<byte[]> ask(URI responder, IssuedCertificate about, Duration timeout) {
        return http.post(responder, "application/ocsp-request", about.request(), timeout)
                .thenApplyAsync(
                        response -> {
                            if (response.status() != OK) {
                                throw new CompletionException(new IOException("HTTP status " + response.status()));
                            }
                            return response.body();
                        },
                        OcspThreads.SHARED);
    }
}
