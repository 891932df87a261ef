package dev.natsbroker.spring.callout;

import io.nats.client.NKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Base64;

/** Verifies NKey signatures. */
final class NkeySignature {
    private NkeySignature() {}

    /** Whether the owner of {@code publicKey} has signed {@code text}; {@code signature} is in Base64, of either alphabet. */
    static boolean isValid(String publicKey, String text, String signature) {
        try {
            return NKey.fromPublicKey(publicKey.toCharArray())
                    .verify(text.getBytes(StandardCharsets.UTF_8), decode(signature));
        } catch (RuntimeException | GeneralSecurityException | IOException e) {
            // The library throws many different exceptions for a malformed key from a client.
            return false;
        }
    }

    private static byte[] decode(String signature) {
        return Base64.getUrlDecoder()
                .decode(signature.replace('+', '-').replace('/', '_').replace("=", ""));
    }
}
