package dev.natsbroker.broker.jetstream.takeover.format;

import dev.natsbroker.broker.config.EncryptionOptions;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.ChaCha20ParameterSpec;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The key of a stream, a consumer or a block.
 *
 * <pre>
 * key file:     nonce | AEAD(HMAC-SHA-256(secret, account and context), key)       its size tells the cipher
 * sealed file:  nonce | AEAD(key, content)
 * </pre>
 */
final class ForeignKey {
    /** The JIT compiler uses the processor's instructions only for a cipher that is called often. */
    private static final int CHUNK_BYTES = 4 << 10;

    private final ForeignCipher cipher;
    private final byte[] key;
    private final byte[] nonce;

    private ForeignKey(ForeignCipher cipher, byte[] key, byte[] nonce) {
        this.cipher = cipher;
        this.key = key;
        this.nonce = nonce;
    }

    /** The key in a key file; null if none of the secrets opens it. */
    static @Nullable ForeignKey unwrap(Path path, byte[] file, EncryptionOptions secrets, String context)
            throws ForeignDamageException {
        ForeignCipher cipher = Arrays.stream(ForeignCipher.values())
                .filter(each -> each.nonceBytes + ForeignCipher.KEY_BYTES + ForeignCipher.TAG_BYTES == file.length)
                .findFirst()
                .orElseThrow(
                        () -> new ForeignDamageException(path, "has " + file.length + " bytes instead of 64 or 72"));
        byte[] nonce = Arrays.copyOf(file, cipher.nonceBytes);
        for (String secret : Arrays.asList(secrets.key(), secrets.previousKey())) {
            byte[] key = secret == null || secret.isEmpty()
                    ? null
                    : new ForeignKey(cipher, wrappingKey(secret, context), nonce).open(file);
            if (key != null) {
                return new ForeignKey(cipher, key, nonce);
            }
        }
        return null;
    }

    private static byte[] wrappingKey(String secret, String context) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), "HmacSHA256"));
            return mac.doFinal(context.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw unavailable(e);
        }
    }

    /** The content of a sealed file; null if it is damaged or not sealed with this key. */
    byte @Nullable [] open(byte[] sealed) {
        return open(Arrays.copyOf(sealed, cipher.nonceBytes), sealed, cipher.nonceBytes);
    }

    /** The same for a file that uses the nonce of the key file. */
    byte @Nullable [] openWithOwnNonce(byte[] sealed) {
        return open(nonce, sealed, 0);
    }

    private byte @Nullable [] open(byte[] itsNonce, byte[] sealed, int start) {
        if (sealed.length < start + ForeignCipher.TAG_BYTES) {
            return null;
        }
        try {
            return cipher.aead(Cipher.DECRYPT_MODE, key, itsNonce).doFinal(sealed, start, sealed.length - start);
        } catch (AEADBadTagException e) {
            return null;
        } catch (GeneralSecurityException e) {
            throw unavailable(e);
        }
    }

    /**
     * Streams a large sealed file that has a checksum of its own; the tag is not verified. The JDK buffers all input when it decrypts, and
     * encrypting applies the same key stream.
     */
    InputStream openStream(DiskFile file, long end) throws IOException {
        byte[] itsNonce = new FileRangeInput(file, 0, cipher.nonceBytes, null).nextChunk();
        try {
            return new FileRangeInput(file, cipher.nonceBytes, end, cipher.aead(Cipher.ENCRYPT_MODE, key, itsNonce));
        } catch (GeneralSecurityException e) {
            throw unavailable(e);
        }
    }

    /** Decrypts a block, or its beginning, in place. */
    void decryptBlock(byte[] bytes) {
        try {
            Cipher stream = cipher.stream(key, nonce);
            for (int at = 0; at < bytes.length; at += CHUNK_BYTES) {
                stream.update(bytes, at, Math.min(CHUNK_BYTES, bytes.length - at), bytes, at);
            }
        } catch (GeneralSecurityException e) {
            throw unavailable(e);
        }
    }

    private static IllegalStateException unavailable(GeneralSecurityException cause) {
        return new IllegalStateException(
                "This Java runtime lacks a cipher of nats-server's store: use an unrestricted JDK", cause);
    }

    /** nats-server's two ciphers. Each has an AEAD for small files, and a stream cipher for blocks. */
    private enum ForeignCipher {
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
}
