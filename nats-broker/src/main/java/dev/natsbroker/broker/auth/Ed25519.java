package dev.natsbroker.broker.auth;

import java.io.Serial;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.interfaces.EdECPublicKey;
import java.security.spec.EdECPoint;
import java.security.spec.EdECPrivateKeySpec;
import java.security.spec.NamedParameterSpec;
import software.pando.crypto.nacl.Crypto;

/** Ed25519 (RFC 8032) on the raw 32-byte keys that NKeys hold. All operations on secrets use the JDK. */
final class Ed25519 {
    private static final String ALGORITHM = "Ed25519";
    private static final int KEY_BYTES = 32;
    private static final int SIGNATURE_BYTES = 64;
    private static final BigInteger PRIME = BigInteger.ONE.shiftLeft(255).subtract(BigInteger.valueOf(19));

    private Ed25519() {}

    static byte[] publicKey(byte[] seed) {
        try {
            // the JDK derives a public key only while it generates a pair, so the generator is fed with the seed
            KeyPairGenerator generator = KeyPairGenerator.getInstance(ALGORITHM);
            generator.initialize(NamedParameterSpec.ED25519, new FixedRandom(seed));
            return encode(((EdECPublicKey) generator.generateKeyPair().getPublic()).getPoint());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK cannot generate Ed25519 keys", e);
        }
    }

    static byte[] sign(byte[] seed, byte[] data) {
        try {
            Signature signature = Signature.getInstance(ALGORITHM);
            signature.initSign(KeyFactory.getInstance(ALGORITHM)
                    .generatePrivate(new EdECPrivateKeySpec(NamedParameterSpec.ED25519, seed)));
            signature.update(data);
            return signature.sign();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK cannot sign with Ed25519", e);
        }
    }

    /** Does not use the JDK, which is several times slower: startup verifies the signature of every account. */
    static boolean verify(byte[] publicKey, byte[] data, byte[] signed) {
        try {
            return signed.length == SIGNATURE_BYTES
                    && isCanonical(publicKey)
                    && Crypto.signVerify(Crypto.signingPublicKey(publicKey.clone()), data, signed);
        } catch (RuntimeException notOnTheCurve) { // the library throws no more specific exception
            return false;
        }
    }

    /** A key is the y coordinate in little-endian order, and the parity of x. RFC 8032 requires y to be reduced, which the library does not check. */
    private static boolean isCanonical(byte[] publicKey) {
        return new BigInteger(1, reversed(publicKey)).clearBit(255).compareTo(PRIME) < 0;
    }

    private static byte[] encode(EdECPoint point) {
        byte[] y = point.getY().toByteArray();
        byte[] padded = new byte[KEY_BYTES];
        System.arraycopy(y, 0, padded, KEY_BYTES - y.length, y.length);
        if (point.isXOdd()) {
            padded[0] |= (byte) 0x80;
        }
        return reversed(padded);
    }

    private static byte[] reversed(byte[] bytes) {
        byte[] reversed = new byte[bytes.length];
        for (int i = 0; i < bytes.length; i++) {
            reversed[i] = bytes[bytes.length - 1 - i];
        }
        return reversed;
    }

    /** Returns the seed in place of random bytes. */
    private static final class FixedRandom extends SecureRandom {
        @Serial
        private static final long serialVersionUID = 1;

        private final byte[] seed;

        FixedRandom(byte[] seed) {
            this.seed = seed;
        }

        @Override
        public void nextBytes(byte[] bytes) {
            System.arraycopy(seed, 0, bytes, 0, bytes.length);
        }
    }
}
