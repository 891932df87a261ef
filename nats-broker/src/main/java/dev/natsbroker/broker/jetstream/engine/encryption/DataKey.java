package dev.natsbroker.broker.jetstream.engine.encryption;

import dev.natsbroker.broker.config.StoreCipher;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.concurrent.atomic.AtomicReference;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/**
 * The secret from which the keys of sectors are derived, and the source of their nonces. Thread-safe.
 *
 * <p>A nonce is a random 64-bit salt and a 31-bit counter that begins at a random value, and each salt has a key of its own. Every instance
 * draws both anew, so no stored state has to survive a crash or the restore of a backup to keep nonces unique.
 */
final class DataKey {
    static final int SECRET_BYTES = 32;

    private static final String HMAC = "HmacSHA256";
    private static final long COUNTER_END = 1L << 31;

    /** The nonces with the counters from {@code first} to before {@code end}. */
    record Nonces(long salt, long first, long end) {}

    private final StoreCipher cipher;
    private final byte[] secret;

    /** Not the broker's random source, which an application may have seeded. */
    private final SecureRandom random = new SecureRandom();

    private final AtomicReference<Nonces> reserved = new AtomicReference<>(new Nonces(0, COUNTER_END, COUNTER_END));

    DataKey(StoreCipher cipher, byte[] secret) {
        this.cipher = cipher;
        this.secret = secret;
    }

    static DataKey generate(StoreCipher cipher) {
        byte[] secret = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        return new DataKey(cipher, secret);
    }

    StoreCipher cipher() {
        return cipher;
    }

    byte[] secret() {
        return secret;
    }

    /** Returns {@code count} nonces that no other caller gets. */
    Nonces reserve(int count) {
        return reserved.updateAndGet(last -> {
            if (last.end + count <= COUNTER_END) {
                return new Nonces(last.salt, last.end, last.end + count);
            }
            long first = random.nextLong(COUNTER_END - count);
            return new Nonces(random.nextLong(), first, first + count);
        });
    }

    SecretKey keyOf(long salt) throws GeneralSecurityException {
        Mac mac = Mac.getInstance(HMAC);
        mac.init(new SecretKeySpec(secret, HMAC));
        byte[] key = mac.doFinal(ByteBuffer.allocate(Long.BYTES).putLong(salt).array());
        return new SecretKeySpec(key, cipher == StoreCipher.AES ? "AES" : "ChaCha20");
    }
}
