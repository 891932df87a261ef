package dev.natsbroker.broker.transport;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A certificate with its issuer, for an OCSP request.
 *
 * @param certificate the certificate, which may name an OCSP responder
 * @param issuer the certificate that signed it
 * @see <a href="https://www.rfc-editor.org/rfc/rfc6960">RFC 6960</a>
 */
record IssuedCertificate(X509Certificate certificate, X509Certificate issuer) {
    private static final String AUTHORITY_INFO_ACCESS = "1.3.6.1.5.5.7.1.1";
    private static final byte[] OCSP = {0x2B, 0x06, 0x01, 0x05, 0x05, 0x07, 0x30, 0x01};
    private static final byte[] SHA_1 = {0x2B, 0x0E, 0x03, 0x02, 0x1A};
    private static final int INTEGER = 0x02;
    private static final int OCTET_STRING = 0x04;
    private static final int NULL = 0x05;
    private static final int URI_NAME = 0x86;

    /** The HTTP URL of the OCSP responder; null if the certificate names none. */
    @Nullable
    URI responder() {
        byte[] extension = certificate.getExtensionValue(AUTHORITY_INFO_ACCESS);
        if (extension == null) {
            return null;
        }
        for (Der access : Der.parse(Der.parse(extension).content()).parts()) {
            List<Der> parts = access.parts();
            if (Arrays.equals(parts.get(0).content(), OCSP) && parts.get(1).tag() == URI_NAME) {
                URI uri = uri(new String(parts.get(1).content(), StandardCharsets.US_ASCII));
                if (uri != null) {
                    return uri;
                }
            }
        }
        return null;
    }

    private static @Nullable URI uri(String text) {
        try {
            URI uri = new URI(text);
            return HttpFetcher.canFetch(uri) ? uri : null;
        } catch (URISyntaxException e) {
            return null;
        }
    }

    /** The encoded OCSP request. It identifies the issuer by SHA-1 hashes, which all responders support. */
    byte[] request() {
        byte[] keyBits =
                Der.parse(issuer.getPublicKey().getEncoded()).parts().get(1).content();
        Der algorithm =
                Der.of(Der.SEQUENCE, List.of(new Der(Der.OBJECT_IDENTIFIER, SHA_1), new Der(NULL, new byte[0])));
        Der id = Der.of(
                Der.SEQUENCE,
                List.of(
                        algorithm,
                        new Der(
                                OCTET_STRING,
                                sha1(issuer.getSubjectX500Principal().getEncoded())),
                        // The first byte counts the unused bits of the last one.
                        new Der(OCTET_STRING, sha1(Arrays.copyOfRange(keyBits, 1, keyBits.length))),
                        new Der(INTEGER, certificate.getSerialNumber().toByteArray())));
        Der requests = sequence(sequence(id));
        return sequence(sequence(requests)).encode();
    }

    private static Der sequence(Der part) {
        return Der.of(Der.SEQUENCE, List.of(part));
    }

    private static byte[] sha1(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-1").digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("The JDK has no SHA-1", e);
        }
    }
}
