package dev.natsbroker.spring.callout;

import io.nats.client.support.Encoding;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import org.bouncycastle.crypto.engines.Salsa20Engine;
import org.bouncycastle.crypto.engines.XSalsa20Engine;
import org.bouncycastle.crypto.macs.Poly1305;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.crypto.params.ParametersWithIV;
import org.bouncycastle.math.ec.rfc7748.X25519;

/**
 * A curve key (xkey), which encrypts messages for the holder of another curve key. Immutable. The client library does not support
 * such keys.
 *
 * <pre>
 * "xkv1" | nonce (24) | Poly1305 of the rest (16) | text, XSalsa20
 * </pre>
 */
final class Xkey {
    private static final byte[] VERSION = "xkv1".getBytes(StandardCharsets.US_ASCII);
    private static final int NONCE = 24;
    private static final int MAC = 16;
    private static final int HEADER = 4 + NONCE + MAC;
    private static final int KEY = 32;

    /** The first five bits of a seed encode S, those of a public key for X; a seed has both. */
    private static final int SEED_PREFIX = 18 << 3;

    private static final int CURVE_PREFIX = 23 << 3;

    /** "expand 32-byte k", which Salsa20 mixes with its key. */
    private static final int[] SIGMA = {0x61707865, 0x3320646e, 0x79622d32, 0x6b206574};

    private static final SecureRandom RANDOM = new SecureRandom();

    private final byte[] secret;

    private Xkey(byte[] secret) {
        this.secret = secret;
    }

    /** Generates a new key. */
    static Xkey create() {
        byte[] secret = new byte[KEY];
        RANDOM.nextBytes(secret);
        return new Xkey(secret);
    }

    /**
     * Creates a key from the given seed ({@code SX…}).
     *
     * @throws IllegalArgumentException if the seed is invalid; the exception message does not contain it
     */
    static Xkey ofSeed(String seed) {
        byte[] raw = decode(seed);
        int prefix = (raw[0] & 7) << 5 | (raw[1] & 0xf8) >> 3;
        if (raw.length != KEY + 2 || (raw[0] & 0xf8) != SEED_PREFIX || prefix != CURVE_PREFIX) {
            throw new IllegalArgumentException("It is the seed of another kind of key");
        }
        return new Xkey(Arrays.copyOfRange(raw, 2, raw.length));
    }

    private static byte[] decodePublic(String key) {
        byte[] raw = decode(key);
        if (raw.length != KEY + 1 || (raw[0] & 0xff) != CURVE_PREFIX) {
            throw new IllegalArgumentException("It is not a public curve key");
        }
        return Arrays.copyOfRange(raw, 1, raw.length);
    }

    /** Decodes a key and strips the trailing checksum. */
    private static byte[] decode(String text) {
        byte[] raw = Encoding.base32Decode(text.trim().toCharArray());
        int end = raw.length - 2;
        if (end < KEY || checksum(raw, end) != ((raw[end] & 0xff) | (raw[end + 1] & 0xff) << 8)) {
            throw new IllegalArgumentException("It is not a key, or has an invalid character");
        }
        return Arrays.copyOf(raw, end);
    }

    /** CRC-16/XMODEM. */
    private static int checksum(byte[] bytes, int end) {
        int crc = 0;
        for (int i = 0; i < end; i++) {
            crc ^= (bytes[i] & 0xff) << 8;
            for (int bit = 0; bit < 8; bit++) {
                crc = (crc & 0x8000) == 0 ? crc << 1 : crc << 1 ^ 0x1021;
            }
            crc &= 0xffff;
        }
        return crc;
    }

    /** The public key ({@code X…}). */
    String publicKey() {
        byte[] raw = new byte[1 + KEY + 2];
        raw[0] = (byte) CURVE_PREFIX;
        X25519.scalarMultBase(secret, 0, raw, 1);
        int crc = checksum(raw, 1 + KEY);
        raw[1 + KEY] = (byte) crc;
        raw[2 + KEY] = (byte) (crc >> 8);
        return String.valueOf(Encoding.base32Encode(raw));
    }

    /** Encrypts {@code text} for the holder of the given public key. */
    byte[] seal(byte[] text, String receiver) {
        byte[] sealed = new byte[HEADER + text.length];
        byte[] nonce = new byte[NONCE];
        RANDOM.nextBytes(nonce);
        System.arraycopy(VERSION, 0, sealed, 0, VERSION.length);
        System.arraycopy(nonce, 0, sealed, VERSION.length, NONCE);
        XSalsa20Engine cipher = cipher(decodePublic(receiver), nonce);
        byte[] macKey = next(cipher, new byte[KEY], 0);
        System.arraycopy(next(cipher, text, 0), 0, sealed, HEADER, text.length);
        System.arraycopy(mac(macKey, sealed), 0, sealed, HEADER - MAC, MAC);
        return sealed;
    }

    /**
     * Decrypts a message that the holder of the given public key sealed for this key.
     *
     * @throws GeneralSecurityException if it is from another sender, for another key, or corrupt
     */
    byte[] open(byte[] sealed, String sender) throws GeneralSecurityException {
        if (sealed.length < HEADER || !Arrays.equals(VERSION, Arrays.copyOf(sealed, VERSION.length))) {
            throw new GeneralSecurityException("It has an unknown encryption format");
        }
        XSalsa20Engine cipher =
                cipher(decodePublic(sender), Arrays.copyOfRange(sealed, VERSION.length, VERSION.length + NONCE));
        byte[] macKey = next(cipher, new byte[KEY], 0);
        if (!MessageDigest.isEqual(mac(macKey, sealed), Arrays.copyOfRange(sealed, HEADER - MAC, HEADER))) {
            throw new GeneralSecurityException("It is encrypted for another key");
        }
        return next(cipher, sealed, HEADER);
    }

    private static byte[] next(XSalsa20Engine cipher, byte[] text, int from) {
        byte[] result = new byte[text.length - from];
        cipher.processBytes(text, from, result.length, result, 0);
        return result;
    }

    private static byte[] mac(byte[] key, byte[] sealed) {
        Poly1305 poly = new Poly1305();
        poly.init(new KeyParameter(key));
        poly.update(sealed, HEADER, sealed.length - HEADER);
        byte[] mac = new byte[MAC];
        poly.doFinal(mac, 0);
        return mac;
    }

    private XSalsa20Engine cipher(byte[] other, byte[] nonce) {
        byte[] shared = new byte[KEY];
        if (!X25519.calculateAgreement(secret, 0, other, 0, shared, 0)) {
            throw new IllegalArgumentException("It is a public key that yields no shared secret");
        }
        XSalsa20Engine cipher = new XSalsa20Engine();
        cipher.init(true, new ParametersWithIV(new KeyParameter(hash(shared)), nonce));
        return cipher;
    }

    /** HSalsa20 without a nonce: the shared secret cannot be used as a key directly, because its bits are not uniformly distributed. */
    private static byte[] hash(byte[] shared) {
        int[] key = new int[KEY / 4];
        ByteBuffer.wrap(shared).order(ByteOrder.LITTLE_ENDIAN).asIntBuffer().get(key);
        int[] in = new int[16];
        for (int i = 0; i < 4; i++) {
            in[i * 5] = SIGMA[i];
            in[1 + i] = key[i];
            in[11 + i] = key[4 + i];
        }
        int[] out = new int[16];
        Salsa20Engine.salsaCore(20, in, out);
        ByteBuffer hashed = ByteBuffer.allocate(KEY).order(ByteOrder.LITTLE_ENDIAN);
        for (int i : new int[] {0, 5, 10, 15, 6, 7, 8, 9}) {
            hashed.putInt(out[i] - in[i]); // the Salsa20 core adds its input to the output, HSalsa20 does not
        }
        return hashed.array();
    }
}
