package dev.natsbroker.broker.auth;

import dev.natsbroker.broker.config.TlsOptions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The {@code pinned_certs} of a port.
 *
 * @param digests SHA-256 of each SubjectPublicKeyInfo in lower-case hex; empty to allow any key
 */
public record PinnedKeys(Set<String> digests) {
    /** The pinned keys of a port with these TLS options, which may be null. */
    public static PinnedKeys of(@Nullable TlsOptions tls) {
        return new PinnedKeys(tls == null ? Set.of() : tls.pinnedCerts());
    }

    /** Whether a peer with these certificates, its own first, may connect or stay connected. */
    public boolean allows(List<X509Certificate> peer) {
        return digests.isEmpty() || (!peer.isEmpty() && digests.contains(keyDigest(peer.get(0))));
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
