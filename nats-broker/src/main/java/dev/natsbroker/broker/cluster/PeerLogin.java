package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.auth.CertificateNames;
import dev.natsbroker.broker.auth.Password;
import dev.natsbroker.broker.config.ServerLogin;
import dev.natsbroker.broker.config.ServerUrl;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.link.TlsInfo;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates servers on the route or gateway listener: by password, or by a certificate that names the user
 * ({@code verify_and_map}) or a known host ({@code verify_cert_and_check_known_urls}).
 *
 * @param wanted the configured user; null if there is none
 * @param tls the TLS of the port; null for plain text
 * @param knownUrls the configured routes or gateways
 */
public record PeerLogin(
        @Nullable ServerLogin wanted, @Nullable TlsOptions tls, List<ServerUrl> knownUrls) {

    /** Whether the server that sent {@code connect} is authenticated; {@code handshake} is its TLS handshake, if any. */
    public boolean admits(PeerHandshake connect, @Nullable TlsInfo handshake) {
        if (isByCertificate()) {
            return admitsCertificate(handshake);
        }
        return wanted == null
                || wanted.user().equals(connect.text("user"))
                        && new Password(wanted.password()).matches(connect.text("pass"));
    }

    /** Whether servers authenticate by certificate, and that of {@code handshake} does not qualify. */
    public boolean rejectsCertificate(@Nullable TlsInfo handshake) {
        return isByCertificate() && !admitsCertificate(handshake);
    }

    private boolean admitsCertificate(@Nullable TlsInfo handshake) {
        if (tls == null || handshake == null || handshake.peerCertificates().isEmpty()) {
            return false;
        }
        X509Certificate certificate = handshake.peerCertificates().get(0);
        boolean isOfUser = tls.verifyAndMap() && wanted != null && CertificateNames.has(certificate, wanted.user());
        boolean isOfKnownHost = tls.checkKnownUrls()
                && knownUrls.stream().anyMatch(url -> CertificateNames.isForHost(certificate, url.host()));
        return isOfUser || isOfKnownHost;
    }

    /** Whether {@link #admits} is so expensive that it must be kept off the event loops. */
    public boolean isSlow() {
        return !isByCertificate() && wanted != null && new Password(wanted.password()).isExpensive();
    }

    private boolean isByCertificate() {
        return tls != null && (tls.verifyAndMap() || tls.checkKnownUrls());
    }
}
