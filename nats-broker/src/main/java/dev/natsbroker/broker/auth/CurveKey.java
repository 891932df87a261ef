package dev.natsbroker.broker.auth;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.IntBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import org.bouncycastle.crypto.engines.Salsa20Engine;
import org.bouncycastle.crypto.engines.XSalsa20Engine;
import org.bouncycastle.crypto.macs.Poly1305;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.crypto.params.ParametersWithIV;
import org.bouncycastle.math.ec.rfc7748.X25519;
import org.jspecify.annotations.Nullable;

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
    private static final int TAG_AT = VERSION.length + NONCE_BYTES;
    private static final int TEXT_AT = TAG_AT + TAG_BYTES;

    /** "expand 32-byte k", which Salsa20 mixes with its key. */
    private static final int[] SIGMA = {0x61707865, 0x3320646e, 0x79622d32, 0x6b206574};

    private final byte[] secret;
    private final String publicKey;
    private final RandomGenerator random;

    private CurveKey(byte[] secret, RandomGenerator random) {
        BouncyCastle.avoidNativeCode();
        byte[] publicBytes = new byte[KEY_BYTES];
        X25519.generatePublicKey(secret, 0, publicBytes, 0);
        this.secret = secret.clone();
        this.publicKey = NKey.ofPublicBytes(NKey.Type.CURVE, publicBytes).publicKey();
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
        XSalsa20Engine cipher = cipher(receiver, nonce);
        byte[] tagKey = next(cipher, new byte[KEY_BYTES]);
        byte[] text = next(cipher, message);
        return ByteBuffer.allocate(TEXT_AT + text.length)
                .put(VERSION)
                .put(nonce)
                .put(tag(tagKey, text))
                .put(text)
                .array();
    }

    /** Decrypts a message that {@code sender} sealed for this key; returns null if it is not such a message. */
    public byte @Nullable [] open(byte[] sealed, String sender) {
        if (sealed.length < TEXT_AT || !Arrays.equals(sealed, 0, VERSION.length, VERSION, 0, VERSION.length)) {
            return null;
        }
        try {
            XSalsa20Engine cipher = cipher(sender, Arrays.copyOfRange(sealed, VERSION.length, TAG_AT));
            byte[] text = Arrays.copyOfRange(sealed, TEXT_AT, sealed.length);
            byte[] tag = tag(next(cipher, new byte[KEY_BYTES]), text);
            return MessageDigest.isEqual(tag, Arrays.copyOfRange(sealed, TAG_AT, TEXT_AT)) ? next(cipher, text) : null;
        } catch (InvalidNKeyException notFromThere) {
            return null;
        }
    }

    private XSalsa20Engine cipher(String other, byte[] nonce) {
        byte[] shared = new byte[KEY_BYTES];
        if (!X25519.calculateAgreement(secret, 0, curve(other), 0, shared, 0)) {
            throw new InvalidNKeyException("invalid curve key " + other);
        }
        XSalsa20Engine cipher = new XSalsa20Engine();
        cipher.init(true, new ParametersWithIV(new KeyParameter(hSalsa20(shared)), nonce));
        return cipher;
    }

    /** NaCl's key of a box, from the shared secret. The library has only the Salsa20 core, which differs by adding its input to the output. */
    private static byte[] hSalsa20(byte[] shared) {
        IntBuffer words = ByteBuffer.wrap(shared).order(ByteOrder.LITTLE_ENDIAN).asIntBuffer();
        int[] in = new int[16];
        for (int i = 0; i < SIGMA.length; i++) {
            in[i * 5] = SIGMA[i];
        }
        words.get(in, 1, 4).get(in, 11, 4);
        int[] out = new int[16];
        Salsa20Engine.salsaCore(20, in, out);
        ByteBuffer key = ByteBuffer.allocate(KEY_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        for (int i : new int[] {0, 5, 10, 15, 6, 7, 8, 9}) {
            key.putInt(out[i] - in[i]);
        }
        return key.array();
    }

    private static byte[] next(XSalsa20Engine cipher, byte[] text) {
        byte[] result = new byte[text.length];
        cipher.processBytes(text, 0, text.length, result, 0);
        return result;
    }

    private static byte[] tag(byte[] key, byte[] text) {
        Poly1305 poly = new Poly1305();
        poly.init(new KeyParameter(key));
        poly.update(text, 0, text.length);
        byte[] tag = new byte[TAG_BYTES];
        poly.doFinal(tag, 0);
        return tag;
    }

    private static byte[] curve(String publicKey) {
        NKey key = NKey.ofPublicKey(publicKey);
        if (key.type() != NKey.Type.CURVE) {
            throw new InvalidNKeyException("\"" + publicKey + "\" is not a curve key: expected the prefix X");
        }
        return key.publicBytes();
    }
}
