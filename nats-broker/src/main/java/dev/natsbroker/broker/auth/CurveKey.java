package dev.natsbroker.broker.auth;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import javax.crypto.KeyAgreement;
import org.jspecify.annotations.Nullable;
import software.pando.crypto.nacl.CryptoBox;

/**
 * A curve key (xkey): two parties who know each other's public key can exchange encrypted and authenticated messages. A sealed message
 * is a NaCl box (X25519, XSalsa20, Poly1305) after its nonce:
 *
 * <pre>
 *  0        4                 28               44
 *  | xkv1   | nonce           | tag            | ciphertext
 * </pre>
 *
 * Immutable, if its random generator is thread-safe.
 */
public final class CurveKey {
    private static final byte[] VERSION = "xkv1".getBytes(StandardCharsets.US_ASCII);
    private static final int KEY_BYTES = 32;
    private static final int NONCE_BYTES = 24;
    private static final int TAG_BYTES = 16;
    private static final byte[] BASE_POINT = Arrays.copyOf(new byte[] {9}, KEY_BYTES);

    private final PrivateKey secret;
    private final String publicKey;
    private final RandomGenerator random;

    private CurveKey(byte[] secretBytes, RandomGenerator random) {
        this.secret = CryptoBox.privateKey(secretBytes);
        this.publicKey =
                NKey.ofPublicBytes(NKey.Type.CURVE, publicBytes(secret)).publicKey();
        this.random = random;
    }

    /** Generates a key pair; {@code random} also generates the nonces. */
    public static CurveKey generate(RandomGenerator random) {
        byte[] bytes = new byte[KEY_BYTES];
        random.nextBytes(bytes);
        return of(bytes, random);
    }

    static CurveKey of(byte[] secretBytes, RandomGenerator random) {
        return new CurveKey(secretBytes, random);
    }

    private static byte[] publicBytes(PrivateKey secret) {
        try {
            KeyAgreement agreement = KeyAgreement.getInstance("X25519");
            agreement.init(secret);
            agreement.doPhase(CryptoBox.publicKey(BASE_POINT), true);
            return agreement.generateSecret();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK cannot generate X25519 keys", e);
        }
    }

    /** The encoded public key: {@code X…}. */
    public String publicKey() {
        return publicKey;
    }

    /**
     * Encrypts {@code message} for the owner of a public key.
     *
     * @throws InvalidNKeyException if {@code receiver} is not a valid public curve key
     */
    public byte[] seal(byte[] message, String receiver) {
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        return seal(message, receiver, nonce);
    }

    byte[] seal(byte[] message, String receiver, byte[] nonce) {
        byte[] key = curve(receiver);
        try (CryptoBox box = CryptoBox.encrypt(secret, CryptoBox.publicKey(key), nonce, message)) {
            byte[] sealed = box.getCiphertextWithTag();
            byte[] whole = Arrays.copyOf(VERSION, VERSION.length + NONCE_BYTES + sealed.length);
            System.arraycopy(nonce, 0, whole, VERSION.length, NONCE_BYTES);
            System.arraycopy(sealed, 0, whole, VERSION.length + NONCE_BYTES, sealed.length);
            return whole;
        } catch (IllegalStateException e) {
            throw new InvalidNKeyException("invalid curve key " + receiver);
        }
    }

    /** Decrypts a message that {@code sender} sealed for this key; returns null if it is not such a message. */
    public byte @Nullable [] open(byte[] sealed, String sender) {
        int box = VERSION.length + NONCE_BYTES;
        if (sealed.length < box + TAG_BYTES || !Arrays.equals(sealed, 0, VERSION.length, VERSION, 0, VERSION.length)) {
            return null;
        }
        try (CryptoBox read = CryptoBox.fromCombined(
                Arrays.copyOfRange(sealed, VERSION.length, box), Arrays.copyOfRange(sealed, box, sealed.length))) {
            return read.decrypt(secret, CryptoBox.publicKey(curve(sender)));
        } catch (IllegalArgumentException | IllegalStateException notFromThere) {
            return null;
        }
    }

    private static byte[] curve(String publicKey) {
        NKey key = NKey.ofPublicKey(publicKey);
        if (key.type() != NKey.Type.CURVE) {
            throw new InvalidNKeyException("\"" + publicKey + "\" is not a curve key: expected the prefix X");
        }
        return key.publicBytes();
    }
}
