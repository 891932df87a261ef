package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.auth.CertificateNames;
import dev.natsbroker.broker.auth.Password;
import dev.natsbroker.broker.config.ServerLogin;
import dev.natsbroker.broker.config.ServerUrl;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.link.TlsInfo;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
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

    /** Servers have no account, and take turns with the accounts under this name. */
    private static final String SERVERS = "other servers";

    /**
     * Whether the server that sent {@code connect} is authenticated. Does not block.
     *
     * @param inForce the rules of the port, which a reload may change while a password waits for its check
     */
    public static CompletionStage<Boolean> check(
            Supplier<PeerLogin> inForce, PeerHandshake connect, PeerConnection connection) {
        PeerLogin asked = inForce.get();
        return asked.admits(connect, connection)
                .thenCompose(isAdmitted -> Objects.equals(asked.wanted, inForce.get().wanted)
                        ? CompletableFuture.completedFuture(isAdmitted)
                        : check(inForce, connect, connection));
    }

    private CompletionStage<Boolean> admits(PeerHandshake connect, PeerConnection connection) {
        if (isByCertificate()) {
            return CompletableFuture.completedFuture(admitsCertificate(connection.tls()));
        }
        if (wanted == null || !wanted.user().equals(connect.text("user"))) {
            return CompletableFuture.completedFuture(wanted == null);
        }
        return connection.checkPassword(new Password(wanted.password()), connect.text("pass"), SERVERS);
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

    private boolean isByCertificate() {
        return tls != null && (tls.verifyAndMap() || tls.checkKnownUrls());
    }
}
