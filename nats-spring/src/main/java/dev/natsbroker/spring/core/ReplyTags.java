package dev.natsbroker.spring.core;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;

/**
 * Gives each asynchronous publish a tag that only those know who have seen its reply subject. An acknowledgement of many messages must have the
 * sum of their tags, so whoever may answer one message cannot acknowledge the others. Not thread-safe; see {@link #copy}.
 */
final class ReplyTags {
    /** Stands between the number of a message and its tag. */
    static final char SEPARATOR = '_';

    private static final int KEY_BYTES = 16;
    private static final int TAGS_PER_DIGEST = 8;
    private static final int TAG_BITS = 29;

    private final byte[] key;
    private final MessageDigest digest = sha256();
    private long block = Long.MIN_VALUE;
    private ByteBuffer tagsOfBlock = ByteBuffer.allocate(0);

    private ReplyTags(byte[] key) {
        this.key = key;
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
        if (number / TAGS_PER_DIGEST != block) {
            block = number / TAGS_PER_DIGEST;
            digest.update(key);
            tagsOfBlock = ByteBuffer.wrap(
                    digest.digest(ByteBuffer.allocate(Long.BYTES).putLong(block).array()));
        }
        return tagsOfBlock.getInt(Math.floorMod(number, TAGS_PER_DIGEST) * Integer.BYTES) >>> (Integer.SIZE - TAG_BITS);
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java platform must have SHA-256", e);
        }
    }
}
