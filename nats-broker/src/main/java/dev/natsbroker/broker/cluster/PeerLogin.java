package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.auth.CertificateNames;
import dev.natsbroker.broker.auth.Password;
import dev.natsbroker.broker.config.ServerLogin;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.link.TlsInfo;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates servers on the route or gateway listener: by password, or with {@code verify_and_map} by a certificate that names the user.
 *
 * @param wanted the configured user; null if there is none
 * @param tls the TLS of the port; null for plain text
 */
public record PeerLogin(
        @Nullable ServerLogin wanted, @Nullable TlsOptions tls) {

    /** Whether the server that sent {@code connect} is authenticated; {@code handshake} is its TLS handshake, if any. */
    public boolean admits(PeerHandshake connect, @Nullable TlsInfo handshake) {
        if (isByCertificate()) {
            return wanted != null
                    && handshake != null
                    && !handshake.peerCertificates().isEmpty()
                    && CertificateNames.has(handshake.peerCertificates().get(0), wanted.user());
        }
        return wanted == null
                || wanted.user().equals(connect.text("user"))
                        && new Password(wanted.password()).matches(connect.text("pass"));
    }

    /** Whether {@link #admits} is so expensive that it must be kept off the event loops. */
    public boolean isSlow() {
        return !isByCertificate() && wanted != null && new Password(wanted.password()).isExpensive();
    }

    private boolean isByCertificate() {
        return tls != null && tls.verifyAndMap();
    }
}
