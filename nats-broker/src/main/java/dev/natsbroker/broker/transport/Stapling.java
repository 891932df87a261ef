package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.config.StaplingMode;
import dev.natsbroker.broker.runtime.BrokerClock;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.ImmediateExecutor;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Shows clients what the authority of the server's certificate says about it (OCSP stapling). The JDK does that, for all servers in a JVM or for
 * none; it asks the authority in the middle of a handshake, and waits. No event loop may wait with it.
 */
final class Stapling {
    /** Turns it on; the JDK looks at it whenever a context of TLS is made. */
    static final String SWITCH = "jdk.tls.server.enableStatusRequestExtension";

    /** How long the JDK waits for an authority, in milliseconds; by default longer than a handshake may take. */
    private static final String TIMEOUT = "jdk.tls.stapling.responseTimeout";

    private static final String TIMEOUT_MILLIS = "1000";
    private static final Duration TIMEOUT_AT_START = Duration.ofSeconds(5);

    /** An extension by which a certificate demands stapling (RFC 7633); it lists extensions of TLS, of which this is the fifth. */
    private static final String TLS_FEATURES = "1.3.6.1.5.5.7.1.24";

    private static final byte STATUS_REQUEST = 5;
    private static final int THREADS_MAX = 32;

    private Stapling() {}

    /**
     * Turns it on from now on if one of the server's certificates is to have it.
     *
     * @return the certificates, each of those with its issuer, which the JDK needs for the question
     * @throws TlsSetupException if the authority cannot be asked, or has revoked a certificate
     */
    static TlsCredentials prepare(TlsCredentials credentials, StaplingMode mode, BrokerClock clock) {
        List<TlsKeyPair> pairs = credentials.pairs().stream()
                .map(pair -> isStapled(pair.chain().get(0), mode) ? checked(pair, credentials, mode, clock) : pair)
                .toList();
        if (pairs.stream().anyMatch(pair -> isStapled(pair.chain().get(0), mode))) {
            System.setProperty(SWITCH, "true");
            if (System.getProperty(TIMEOUT) == null) {
                System.setProperty(TIMEOUT, TIMEOUT_MILLIS);
            }
        }
        return new TlsCredentials(pairs, credentials.authorities());
    }

    private static boolean isStapled(X509Certificate certificate, StaplingMode mode) {
        return mode == StaplingMode.ALWAYS || mode != StaplingMode.OFF && demandsStapling(certificate);
    }

    private static boolean demandsStapling(X509Certificate certificate) {
        byte[] extension = certificate.getExtensionValue(TLS_FEATURES);
        return extension != null
                && Der.parse(Der.parse(extension).content()).parts().stream()
                        .anyMatch(feature -> feature.content().length == 1 && feature.content()[0] == STATUS_REQUEST);
    }

    private static TlsKeyPair checked(
            TlsKeyPair pair, TlsCredentials credentials, StaplingMode mode, BrokerClock clock) {
        TlsKeyPair whole = pair.withIssuer(credentials.authorities());
        IssuedCertificate link =
                new IssuedCertificate(whole.chain().get(0), whole.chain().get(1));
        URI responder = link.responder();
        if (responder == null) {
            throw problem(link, "no available ocsp servers", null);
        }
        OcspResponse response;
        try {
            byte[] answer =
                    new OcspClient().ask(responder, link, TIMEOUT_AT_START).join();
            response = OcspResponse.read(answer, link, clock.now());
        } catch (CompletionException | GeneralSecurityException e) {
            throw problem(link, "exhausted ocsp servers: " + responder + ": " + e.getMessage(), e);
        }
        if (response.status() != OcspResponse.Status.GOOD && mode != StaplingMode.AUTO) {
            throw problem(link, response.status().name().toLowerCase(Locale.ROOT), null);
        }
        return whole;
    }

    private static TlsSetupException problem(IssuedCertificate link, String what, @Nullable Throwable cause) {
        return new TlsSetupException(
                "bad OCSP status update for certificate '" + link.certificate().getSubjectX500Principal() + "': "
                        + what,
                cause);
    }

    /** For the context that is made next: threads that may wait, or without stapling the event loop itself. */
    static Executor handshakes() {
        if (!Boolean.getBoolean(SWITCH)) {
            return ImmediateExecutor.INSTANCE;
        }
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                THREADS_MAX,
                THREADS_MAX,
                1,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                new DefaultThreadFactory("nats-tls", true));
        threads.allowCoreThreadTimeOut(true); // so that nobody has to end them
        return threads;
    }
}
