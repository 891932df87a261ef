package dev.natsbroker.broker.transport;

import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.Certificate;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.PKIXCertPathBuilderResult;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** Builds the certificate chain of a client up to a trusted CA. Immutable. */
final class PeerChains {
    private final Set<TrustAnchor> anchors = new HashSet<>();
    private final Set<X509Certificate> trusted = new HashSet<>();

    private PeerChains(List<X509Certificate> authorities) {
        for (X509Certificate authority : authorities) {
            trusted.add(authority);
            anchors.add(new TrustAnchor(authority, null));
        }
    }

    /** Builds chains up to one of {@code authorities}; if there are none, up to the CAs that {@code trust} accepts, or else to the JDK's. */
    static PeerChains to(List<X509Certificate> authorities, @Nullable TrustManagerFactory trust) {
        return new PeerChains(trust == null && !authorities.isEmpty() ? authorities : acceptedBy(trust));
    }

    /** Whether no CA is known; a trust manager need not list any. */
    boolean isEmpty() {
        return trusted.isEmpty();
    }

    /** The client's certificate, which the handshake has verified, and its issuers as far as they can be found. */
    List<X509Certificate> chainOf(List<X509Certificate> sent, Instant verifiedAt) {
        X509Certificate own = sent.get(0);
        try {
            return Stream.concat(
                            Stream.of(own), links(sent, verifiedAt).stream().map(IssuedCertificate::issuer))
                    .toList();
        } catch (GeneralSecurityException trustedOtherwise) {
            return List.of(own); // the other certificates that the client sent are unverified
        }
    }

    private static List<X509Certificate> acceptedBy(@Nullable TrustManagerFactory trust) {
        List<X509Certificate> accepted = new ArrayList<>();
        for (TrustManager manager : (trust == null ? systemTrust() : trust).getTrustManagers()) {
            if (manager instanceof X509TrustManager certificates) {
                accepted.addAll(List.of(certificates.getAcceptedIssuers()));
            }
        }
        return accepted;
    }

    static TrustManagerFactory systemTrust() {
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init((KeyStore) null);
            return factory;
        } catch (GeneralSecurityException e) {
            throw new TlsSetupException("The certificates that the system trusts cannot be read: " + e.getMessage(), e);
        }
    }

    /**
     * The client's certificate first, each with its issuer; empty for a directly trusted certificate.
     *
     * @param sent the certificates that the client has sent, its own first
     * @throws GeneralSecurityException if they do not chain to a trusted CA
     */
    List<IssuedCertificate> links(List<X509Certificate> sent, Instant now) throws GeneralSecurityException {
        X509Certificate own = sent.get(0);
        if (trusted.contains(own)) {
            return List.of();
        }
        X509CertSelector target = new X509CertSelector();
        target.setCertificate(own);
        PKIXBuilderParameters parameters = new PKIXBuilderParameters(anchors, target);
        parameters.addCertStore(CertStore.getInstance("Collection", new CollectionCertStoreParameters(sent)));
        parameters.setRevocationEnabled(false); // revocation is checked afterward, for each link
        parameters.setDate(Date.from(now));
        NamelessCertificates.accept(parameters);
        PKIXCertPathBuilderResult chain =
                (PKIXCertPathBuilderResult) CertPathBuilder.getInstance("PKIX").build(parameters);
        List<IssuedCertificate> links = new ArrayList<>();
        X509Certificate issuer = chain.getTrustAnchor().getTrustedCert();
        List<? extends Certificate> path = chain.getCertPath().getCertificates();
        for (int i = path.size() - 1; i >= 0; i--) {
            X509Certificate certificate = (X509Certificate) path.get(i);
            links.add(0, new IssuedCertificate(certificate, issuer));
            issuer = certificate;
        }
        return links;
    }
}
