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
 * OCSP stapling of the server's certificate. The JDK implements it, for all servers in a JVM or for none. It queries the responder during a
 * handshake and blocks, so this must not happen on an event loop.
 */
final class Stapling {
    /** The system property that enables stapling; the JDK reads it whenever a TLS context is created. */
    static final String SWITCH = "jdk.tls.server.enableStatusRequestExtension";

    /** The system property for the JDK's responder timeout in milliseconds, whose default exceeds the handshake timeout. */
    private static final String TIMEOUT = "jdk.tls.stapling.responseTimeout";

    private static final String TIMEOUT_MILLIS = "1000";
    private static final Duration TIMEOUT_AT_START = Duration.ofSeconds(5);

    /** The extension by which a certificate requires stapling (RFC 7633); it lists TLS extensions, of which stapling is number 5. */
    private static final String TLS_FEATURES = "1.3.6.1.5.5.7.1.24";

    private static final byte STATUS_REQUEST = 5;
    private static final int THREADS_MAX = 32;

    private Stapling() {}

    /**
     * Enables stapling from now on if one of the server's certificates needs it.
     *
     * @return the certificates, where each stapled one includes its issuer, which the JDK needs for the OCSP request
     * @throws TlsSetupException if the responder cannot be queried, or a certificate is revoked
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

    /** Whether the next context of the JDK staples. */
    static boolean isEnabled() {
        return Boolean.getBoolean(SWITCH);
    }

    /** The executor for the handshakes of the next context: threads that may block, or without stapling the event loop itself. */
    static Executor handshakes() {
        if (!isEnabled()) {
            return ImmediateExecutor.INSTANCE;
        }
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                THREADS_MAX,
                THREADS_MAX,
                1,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                new DefaultThreadFactory("nats-tls", true));
        threads.allowCoreThreadTimeOut(true); // so that the pool needs no shutdown
        return threads;
    }
}
