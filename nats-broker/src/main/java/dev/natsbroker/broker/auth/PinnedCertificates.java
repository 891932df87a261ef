package dev.natsbroker.broker.auth;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;

/** The option {@code pinned_certs}: a port accepts certificates with the listed public keys only. */
public final class PinnedCertificates {
    private PinnedCertificates() {}

    /**
     * Whether the peer's key is pinned, or none is.
     *
     * @param pinned SHA-256 of each SubjectPublicKeyInfo, in lower-case hex
     * @param peer the certificates that the peer has shown, its own first
     */
    public static boolean allow(Collection<String> pinned, List<X509Certificate> peer) {
        return pinned.isEmpty() || !peer.isEmpty() && pinned.contains(keyDigest(peer.get(0)));
    }

    private static String keyDigest(X509Certificate certificate) {
        try {
            byte[] info = certificate.getPublicKey().getEncoded();
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(info));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("The JDK has no SHA-256", e);
        }
    }
}
