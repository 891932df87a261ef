package dev.natsbroker.broker.link;

import dev.natsbroker.broker.auth.TlsDetails;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;

/**
 * The negotiated parameters of a TLS handshake.
 *
 * @param version e.g. {@code TLSv1.3}
 * @param cipherSuite the IANA name
 * @param peerCertificates the certificates that the peer sent, its own certificate first; empty if it sent none
 * @param verifiedChain finds the issuers of that certificate up to the trusted CA, which takes a millisecond
 * @param first whether the handshake came before INFO
 */
public record TlsInfo(
        String version,
        String cipherSuite,
        List<X509Certificate> peerCertificates,
        Supplier<List<X509Certificate>> verifiedChain,
        boolean first) {

    /** The details for an auth callout. */
    public TlsDetails details() {
        return new TlsDetails(version, cipherSuite, verifiedChain);
    }
}
