package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.runtime.BrokerClock;
import io.netty.handler.ssl.SslContext;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * The TLS context of a listener that verifies clients, replaced so that no old session is resumed. A resumed session has the certificate of its
 * first handshake, which would lock out a client that has renewed it. The JDK accepts the session tickets of a context whatever its timeout,
 * and has no way to decline one. Thread-safe.
 */
final class VerifyingContexts implements Supplier<SslContext> {
    /**
     * @param firstExpiry when the first certificate of its sessions expires
     */
    private record Current(SslContext context, long createdNanos, Instant firstExpiry) {}

    private final Supplier<SslContext> factory;
    private final boolean staples;
    private final BrokerClock clock;
    private final AtomicReference<Current> current;

    /** @param staples whether a context holds OCSP responses, which bridge an outage of the responder: it is then replaced only if it must be */
    VerifyingContexts(Supplier<SslContext> factory, boolean staples, BrokerClock clock) {
        this.factory = factory;
        this.staples = staples;
        this.clock = clock;
        this.current = new AtomicReference<>(create());
    }

    private Current create() {
        return new Current(factory.get(), clock.nanoTime(), Instant.MAX);
    }

    /** The context for a new connection. */
    @Override
    public SslContext get() {
        return current.updateAndGet(present -> isOutdated(present) ? create() : present).context;
    }

    private boolean isOutdated(Current present) {
        boolean isOld = clock.nanoTime() - present.createdNanos >= TlsContexts.VERIFIED_SESSION_LIFETIME.toNanos();
        return (isOld && !staples) || present.firstExpiry.isBefore(clock.now());
    }

    void replace() {
        current.set(create());
    }

    /** Notes the certificates of a session that may be resumed. */
    void established(List<X509Certificate> chain) {
        for (X509Certificate certificate : chain) {
            Instant end = certificate.getNotAfter().toInstant();
            current.updateAndGet(present -> end.isBefore(present.firstExpiry)
                    ? new Current(present.context, present.createdNanos, end)
                    : present);
        }
    }
}
