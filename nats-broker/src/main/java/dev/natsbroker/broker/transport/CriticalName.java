package dev.natsbroker.broker.transport;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Adds and removes the "critical" flag of the subject alternative name extension in an encoded certificate. RFC 5280 requires the flag if the
 * subject is empty, and the JDK rejects such a certificate without it, but many CAs omit it.
 */
final class CriticalName {
    /** id-ce-subjectAltName (2.5.29.17). */
    private static final byte[] ALTERNATIVE_NAMES = {0x55, 0x1D, 0x11};

    /** A BER encoding of true. DER, and so every issuer, uses 0xFF, which distinguishes our flag from theirs. */
    private static final byte[] OURS = {1};

    private CriticalName() {}

    /** Returns the certificate with the flag; null if it already has the flag, lacks the extension, or is not a certificate. */
    static byte @Nullable [] addTo(byte[] certificate) {
        try {
            List<Der> parts = Der.parse(certificate).parts();
            Der signed = change(parts.get(0), true);
            if (signed == null) {
                return null;
            }
            parts.set(0, signed);
            return Der.of(Der.SEQUENCE, parts).encode();
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            return null;
        }
    }

    /** Returns the certificate as originally issued. */
    static byte[] removeFrom(byte[] certificate) {
        List<Der> parts = Der.parse(certificate).parts();
        parts.set(0, Der.parse(removeFromSigned(parts.get(0).encode())));
        return Der.of(Der.SEQUENCE, parts).encode();
    }

    /** Returns the signed part of a certificate as originally issued; other input is returned unchanged. */
    static byte[] removeFromSigned(byte[] signedPart) {
        try {
            Der changed = change(Der.parse(signedPart), false);
            return changed == null ? signedPart : changed.encode();
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            return signedPart;
        }
    }

    private static @Nullable Der change(Der signedPart, boolean add) {
        List<Der> fields = signedPart.parts();
        int last = fields.size() - 1;
        if (fields.get(last).tag() != Der.CONTEXT_3) {
            return null;
        }
        List<Der> extensions = Der.parse(fields.get(last).content()).parts();
        for (int i = 0; i < extensions.size(); i++) {
            List<Der> extension = extensions.get(i).parts();
            Der second = extension.get(1);
            boolean fits = add
                    ? second.tag() != Der.BOOLEAN
                    : second.tag() == Der.BOOLEAN && Arrays.equals(second.content(), OURS);
            if (fits && Arrays.equals(extension.get(0).content(), ALTERNATIVE_NAMES)) {
                if (add) {
                    extension.add(1, new Der(Der.BOOLEAN, OURS));
                } else {
                    extension.remove(1);
                }
                extensions.set(i, Der.of(Der.SEQUENCE, extension));
                fields.set(last, Der.of(Der.CONTEXT_3, List.of(Der.of(Der.SEQUENCE, extensions))));
                return Der.of(Der.SEQUENCE, fields);
            }
        }
        return null;
    }
}
