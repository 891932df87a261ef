package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.auth.PinnedKeys;
import dev.natsbroker.broker.config.TlsKeyMaterial;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.runtime.BrokerClock;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks the peer's certificates after a TLS handshake, which may have resumed a session. Immutable. */
final class PeerCheck {
    private static final String NOT_PINNED = "certificate not pinned";

    private final TlsOptions options;
    private final BrokerClock clock;

    PeerCheck(TlsOptions options, BrokerClock clock) {
        this.options = options;
        this.clock = clock;
    }

    /**
     * Returns why the peer is rejected; null if it is accepted.
     *
     * @param peer the certificates that it presented, now or in the original session
     */
    @Nullable
    String problemOf(List<X509Certificate> peer) {
        if (!PinnedKeys.of(options).allows(peer)) {
            return peer.isEmpty() ? NOT_PINNED : CertificateProblems.naming(peer.get(0), NOT_PINNED);
        }
        TlsKeyMaterial material = options.keyMaterial();
        boolean trustIsOurs = material == null || material.trust() == null;
        return trustIsOurs && !options.insecure() ? CertificateProblems.ofExpiry(peer, clock.now()) : null;
    }
}
