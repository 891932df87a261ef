package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.config.OcspPeerOptions;
import dev.natsbroker.broker.link.RevocationWatcher;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog;
import java.net.URI;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks the revocation status of client certificates by OCSP, and caches the responses while they are valid. A certificate that names no
 * responder is not checked. Thread-safe and non-blocking.
 *
 * @see <a href="https://github.com/nats-io/nats-architecture-and-design/blob/main/adr/ADR-38.md">ADR-38</a>
 */
final class RevocationCheck {
    private static final String NO_PROBLEM = "";
    /** The maximum number of cached responses; a client with any of these certificates may reconnect at any time. */
    private static final int KEPT_MAX = 10_000;

    private final OcspPeerOptions options;
    private final PeerChains chains;
    private final BrokerClock clock;
    private final ServerLog log;
    private final OcspClient responders = new OcspClient();

    /** By the digests of the certificates, which take several kilobytes each once they are parsed. */
    private final Map<ByteBuffer, OcspResponse> kept = new ConcurrentHashMap<>();

    RevocationCheck(OcspPeerOptions options, PeerChains chains, BrokerClock clock, ServerLog log) {
        this.options = options;
        this.chains = chains;
        this.clock = clock;
        this.log = log;
    }

    /**
     * Completes with the reason to reject a client, or with an empty string.
     *
     * @param sent the certificates that the client has sent, its own first
     */
    CompletableFuture<String> problemOf(List<X509Certificate> sent, RevocationWatcher watcher) {
        return CompletableFuture.supplyAsync(() -> links(sent), OcspThreads.SHARED)
                .thenCompose(links -> {
                    CompletableFuture<String> problem = CompletableFuture.completedFuture(NO_PROBLEM);
                    for (IssuedCertificate link : links) {
                        Consumer<String> onInvalid =
                                status -> watcher.linkInvalid(sent.get(0), link.certificate(), status);
                        problem = problem.thenCompose(found -> found.isEmpty()
                                ? problemOf(link, onInvalid)
                                : CompletableFuture.completedFuture(found));
                    }
                    return problem;
                });
    }

    private List<IssuedCertificate> links(List<X509Certificate> sent) {
        try {
            return chains.links(sent, clock.now());
        } catch (GeneralSecurityException e) {
            throw new CompletionException(e);
        }
    }

    private CompletableFuture<String> problemOf(IssuedCertificate link, Consumer<String> onInvalid) {
        URI responder = link.responder();
        if (responder == null) {
            return CompletableFuture.completedFuture(NO_PROBLEM);
        }
        OcspResponse known = kept.get(digestOf(link.certificate()));
        if (known != null && isCurrent(known)) {
            return CompletableFuture.completedFuture(judge(link, known, onInvalid));
        }
        return responders
                .ask(responder, link, options.responderTimeout())
                .handleAsync(
                        (answer, failure) -> answer == null
                                ? unanswered(link, known, String.valueOf(failure))
                                : answered(link, answer, onInvalid),
                        OcspThreads.SHARED);
    }

    private boolean isCurrent(OcspResponse response) {
        return response.isCurrent(clock.now(), options.clockSkew(), options.lifeWithoutEnd());
    }

    private String unanswered(IssuedCertificate link, @Nullable OcspResponse known, String why) {
        String problem = "no response from " + link.responder() + ": " + why;
        boolean wasRevoked = known != null && known.status() == OcspResponse.Status.REVOKED;
        return options.allowWhenUnreachable() && !wasRevoked ? warn(link, problem) : reject(link, problem);
    }

    private String answered(IssuedCertificate link, byte[] body, Consumer<String> onInvalid) {
        Instant now = clock.now();
        OcspResponse response;
        try {
            response = OcspResponse.read(body, link, now);
        } catch (GeneralSecurityException e) {
            return reject(link, "the response from " + link.responder() + " cannot be used: " + e.getMessage());
        }
        if (!isCurrent(response)) {
            return reject(
                    link,
                    "the response from " + link.responder() + " is out of date: from " + response.from() + " until "
                            + response.until() + ", now " + now);
        }
        keep(link.certificate(), response);
        return judge(link, response, onInvalid);
    }

    private void keep(X509Certificate certificate, OcspResponse response) {
        if (kept.size() >= KEPT_MAX) {
            kept.values().removeIf(old -> !isCurrent(old));
        }
        if (kept.size() < KEPT_MAX) {
            kept.put(digestOf(certificate), response);
        }
    }

    private static ByteBuffer digestOf(X509Certificate certificate) {
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Cannot compute the digest of a certificate", e);
        }
    }

    private String judge(IssuedCertificate link, OcspResponse response, Consumer<String> onInvalid) {
        boolean isRevoked = response.status() == OcspResponse.Status.REVOKED;
        if (response.status() == OcspResponse.Status.GOOD || (!isRevoked && options.unknownIsGood())) {
            return NO_PROBLEM;
        }
        onInvalid.accept(isRevoked ? "revoked" : "unknown");
        return reject(link, isRevoked ? "revoked" : "unknown to its issuer");
    }

    private String reject(IssuedCertificate link, String problem) {
        return options.warnOnly() ? warn(link, problem) : "client not OCSP valid: " + text(link, problem);
    }

    private String warn(IssuedCertificate link, String problem) {
        log.warn("Client accepted although its OCSP check failed: " + text(link, problem));
        return NO_PROBLEM;
    }

    private static String text(IssuedCertificate link, String problem) {
        return "certificate \"" + link.certificate().getSubjectX500Principal() + "\": " + problem;
    }
}
