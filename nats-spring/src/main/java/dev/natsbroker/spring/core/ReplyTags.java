package dev.natsbroker.spring.core;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import javax.crypto.Cipher;
import javax.crypto.spec.SecretKeySpec;

/**
 * Gives each asynchronous publish a tag that only those know who have seen its reply subject. An acknowledgement of many messages must have the
 * sum of their tags, so whoever may answer one message cannot acknowledge the others. Not thread-safe; see {@link #copy}.
 */
final class ReplyTags {
    /** Stands between the number of a message and its tag. */
    static final char SEPARATOR = '_';

    private static final int KEY_BYTES = 16;
    private static final int CIPHER_BLOCK = 16;
    private static final int TAGS_PER_PAGE = 128;
    private static final int TAG_BITS = 29;

    private final byte[] key;
    private final Cipher cipher;
    private long page = Long.MIN_VALUE;
    private ByteBuffer tagsOfPage = ByteBuffer.allocate(0);

    private ReplyTags(byte[] key) {
        this.key = key;
        this.cipher = aes(key);
    }

    static ReplyTags random() {
        byte[] key = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(key);
        return new ReplyTags(key);
    }

    /** The same tags, for another thread. */
    ReplyTags copy() {
        return new ReplyTags(key);
    }

    /** Cheapest for ascending numbers. */
    int of(long number) {
        long wanted = Math.floorDiv(number, TAGS_PER_PAGE);
        if (wanted != page) {
            page = wanted;
            tagsOfPage = encryptedCounters();
        }
        return tagsOfPage.getInt(Math.floorMod(number, TAGS_PER_PAGE) * Integer.BYTES) >>> (Integer.SIZE - TAG_BITS);
    }

    private ByteBuffer encryptedCounters() {
        ByteBuffer counters = ByteBuffer.allocate(TAGS_PER_PAGE * Integer.BYTES);
        for (int at = 0; at < counters.capacity(); at += CIPHER_BLOCK) {
            counters.putLong(page).putLong(at);
        }
        return ByteBuffer.wrap(cipher.update(counters.array()));
    }

    @SuppressWarnings("InsecureCryptoUsage") // each block is a different counter
    private static Cipher aes(byte[] key) {
        try {
            Cipher cipher = Cipher.getInstance("AES/ECB/NoPadding");
            cipher.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(key, "AES"));
            return cipher;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Every Java platform must have AES", e);
        }
    }
}
