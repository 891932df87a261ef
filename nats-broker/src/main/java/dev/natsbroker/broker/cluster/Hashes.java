package dev.natsbroker.broker.cluster;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Hashes that all servers must compute identically: short names and pool indexes. */
public final class Hashes {
    private static final int FNV_OFFSET = 0x811c9dc5;
    private static final int FNV_PRIME = 0x01000193;

    private static final String LETTERS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    private Hashes() {}

    /** A short name for {@code text}, of {@code length} letters. */
    public static String shortName(String text, int length) {
        byte[] digest;
        try {
            digest = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("The JDK has no SHA-256", e);
        }
        StringBuilder name = new StringBuilder(length);
        for (int i = 0; i < length; i++) {
            name.append(LETTERS.charAt((digest[i] & 0xFF) % LETTERS.length()));
        }
        return name.toString();
    }

    /** The index of the route, in a pool of {@code poolSize}, that carries an account. */
    public static int poolIndex(String account, int poolSize) {
        if (poolSize <= 1) {
            return 0;
        }
        int hash = FNV_OFFSET;
        for (byte b : account.getBytes(StandardCharsets.UTF_8)) {
            hash = (hash ^ (b & 0xFF)) * FNV_PRIME;
        }
        return Integer.remainderUnsigned(hash, poolSize);
    }
}
