package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.config.StaplingMode;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.runtime.BrokerClock;
import io.netty.util.concurrent.DefaultThreadFactory;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * OCSP stapling of the server's certificate. The JDK implements it. It queries the responder during a handshake and blocks, so this must not
 * happen on an event loop.
 */
final class Stapling {
    /** The system property that enables stapling. A TLS context keeps the value that it was created with. */
    static final String SWITCH = "jdk.tls.server.enableStatusRequestExtension";

    /** Guards the switch among the brokers of a JVM. */
    private static final Object SWITCH_LOCK = new Object();

    /** The system property for how many milliseconds a handshake waits for the responder. */
    private static final String TIMEOUT = "jdk.tls.stapling.responseTimeout";

    private static final long TIMEOUT_DEFAULT_MILLIS = 5000;
    private static final Duration TIMEOUT_AT_START = Duration.ofSeconds(5);

    /** The extension by which a certificate requires stapling (RFC 7633); it lists TLS extensions, of which stapling is number 5. */
    private static final String TLS_FEATURES = "1.3.6.1.5.5.7.1.24";

    private static final byte STATUS_REQUEST = 5;
    private static final int THREADS_MAX = 32;

    private Stapling() {}

    /**
     * Checks the status of the certificates that are stapled.
     *
     * @return the certificates, where each stapled one includes its issuer, which the JDK needs for the OCSP request
     * @throws TlsSetupException if the responder cannot be queried, or a certificate is revoked
     */
    static TlsCredentials prepare(TlsCredentials credentials, TlsOptions options, BrokerClock clock) {
        List<TlsKeyPair> pairs = credentials.pairs().stream()
                .map(pair -> isStapled(pair.chain().get(0), options.stapling())
                        ? checked(pair, credentials, options, clock)
                        : pair)
                .toList();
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
            TlsKeyPair pair, TlsCredentials credentials, TlsOptions options, BrokerClock clock) {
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
        if (response.from().isAfter(clock.now().plus(options.staplingClockSkew()))) {
            throw problem(
                    link,
                    "the response is dated " + response.from() + ", more than "
                            + options.staplingClockSkew().toSeconds()
                            + "s in the future; correct the clocks, or raise ocsp.allowed_clockskew",
                    null);
        }
        if (response.status() != OcspResponse.Status.GOOD && options.stapling() != StaplingMode.AUTO) {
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

    /** Whether a listener with these certificates staples, by its options or because the application has enabled it for the JVM. */
    static boolean isUsed(TlsCredentials credentials, StaplingMode mode) {
        return credentials.pairs().stream()
                        .anyMatch(pair -> isStapled(pair.chain().get(0), mode))
                || withSwitch(false, () -> Boolean.getBoolean(SWITCH));
    }

    /** Creates a TLS context. The switch is on only meanwhile, so that the other TLS servers of the JVM stay as they are. */
    static <T> T withSwitch(boolean on, Supplier<T> creation) {
        synchronized (SWITCH_LOCK) {
            String before = on ? System.setProperty(SWITCH, "true") : null;
            try {
                return creation.get();
            } finally {
                if (before != null) {
                    System.setProperty(SWITCH, before);
                } else if (on) {
                    System.clearProperty(SWITCH);
                }
            }
        }
    }

    /** A handshake timeout that outlasts a silent responder, after which the handshake continues without a status. */
    static Duration handshakeTimeout(Duration configured) {
        Duration needed =
                Duration.ofMillis(Long.getLong(TIMEOUT, TIMEOUT_DEFAULT_MILLIS)).plusSeconds(1);
        return configured.compareTo(needed) < 0 ? needed : configured;
    }

    /** Threads for handshakes, which may block. */
    static Executor handshakes() {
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
