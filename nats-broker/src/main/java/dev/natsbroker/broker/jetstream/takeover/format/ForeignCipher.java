package dev.natsbroker.broker.jetstream.takeover.format;

import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.spec.ChaCha20ParameterSpec;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** nats-server's two ciphers. Each has an AEAD for small files, and a stream cipher for blocks. */
enum ForeignCipher {
    /** XChaCha20-Poly1305 and XChaCha20: the JDK's ciphers with a subkey of the first 16 bytes of the nonce. */
    CHACHA(24) {
        @Override
        Cipher aead(int mode, byte[] key, byte[] nonce) throws GeneralSecurityException {
            Cipher cipher = Cipher.getInstance("ChaCha20-Poly1305");
            cipher.init(mode, subkey(key, nonce), new IvParameterSpec(shortNonce(nonce)));
            return cipher;
        }

        @Override
        Cipher stream(byte[] key, byte[] nonce) throws GeneralSecurityException {
            return chaCha20(subkey(key, nonce), shortNonce(nonce), 0);
        }
    },

    /** AES-256 in the modes GCM and CTR. */
    AES(16) {
        @Override
        Cipher aead(int mode, byte[] key, byte[] nonce) throws GeneralSecurityException {
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
            return cipher;
        }

        @Override
        Cipher stream(byte[] key, byte[] nonce) throws GeneralSecurityException {
            Cipher cipher = Cipher.getInstance("AES/CTR/NoPadding");
            cipher.init(Cipher.DECRYPT_MODE, new SecretKeySpec(key, "AES"), new IvParameterSpec(nonce));
            return cipher;
        }
    };

    static final int TAG_BYTES = 16;
    static final int KEY_BYTES = 32;

    final int nonceBytes;

    ForeignCipher(int nonceBytes) {
        this.nonceBytes = nonceBytes;
    }

    abstract Cipher aead(int mode, byte[] key, byte[] nonce) throws GeneralSecurityException;

    abstract Cipher stream(byte[] key, byte[] nonce) throws GeneralSecurityException;

    /** HChaCha20: the first and the last row of a ChaCha20 block, before its input is added. */
    private static SecretKeySpec subkey(byte[] key, byte[] nonce) throws GeneralSecurityException {
        ByteBuffer firstRow = Bytes.wrap("expand 32-byte k".getBytes(StandardCharsets.US_ASCII));
        ByteBuffer lastRow = Bytes.wrap(nonce);
        Cipher cipher =
                chaCha20(new SecretKeySpec(key, "ChaCha20"), Arrays.copyOfRange(nonce, 4, 16), lastRow.getInt(0));
        ByteBuffer block = Bytes.wrap(cipher.doFinal(new byte[64]));
        ByteBuffer subkey = Bytes.wrap(new byte[KEY_BYTES]);
        for (int at = 0; at < 16; at += Integer.BYTES) {
            subkey.putInt(at, block.getInt(at) - firstRow.getInt(at));
            subkey.putInt(16 + at, block.getInt(48 + at) - lastRow.getInt(at));
        }
        return new SecretKeySpec(subkey.array(), "ChaCha20");
    }

    private static byte[] shortNonce(byte[] nonce) {
        return ByteBuffer.allocate(12).putInt(0).put(nonce, 16, 8).array();
    }

    private static Cipher chaCha20(SecretKeySpec key, byte[] nonce, int counter) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("ChaCha20");
        cipher.init(Cipher.DECRYPT_MODE, key, new ChaCha20ParameterSpec(nonce, counter));
        return cipher;
    }
}
