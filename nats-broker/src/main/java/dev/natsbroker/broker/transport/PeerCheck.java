package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.auth.PinnedKeys;
import dev.natsbroker.broker.config.TlsKeyMaterial;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.runtime.BrokerClock;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Looks at the certificates of the other side after a TLS handshake, which may have taken up a saved session. Immutable. */
final class PeerCheck {
    private final TlsOptions options;
    private final BrokerClock clock;

    PeerCheck(TlsOptions options, BrokerClock clock) {
        this.options = options;
        this.clock = clock;
    }

    /**
     * What speaks against the other side; null if nothing does.
     *
     * @param peer the certificates that it showed, now or when the session began
     */
    @Nullable
    String problemOf(List<X509Certificate> peer) {
        if (!PinnedKeys.of(options).allows(peer)) {
            return "certificate not pinned";
        }
        TlsKeyMaterial material = options.keyMaterial();
        boolean trustIsOurs = material == null || material.trust() == null;
        return trustIsOurs && !options.insecure() ? expiry(peer, clock.now()) : null;
    }

    private static @Nullable String expiry(List<X509Certificate> peer, Instant now) {
        for (X509Certificate certificate : peer) {
            Instant end = certificate.getNotAfter().toInstant();
            if (end.isBefore(now)) {
                return "tls: failed to verify certificate: x509: certificate has expired: current time " + now
                        + " is after " + end;
            }
        }
        return null;
    }
}
