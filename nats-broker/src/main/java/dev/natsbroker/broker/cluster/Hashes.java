package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.text.ShortDigest;
import java.nio.charset.StandardCharsets;

/** Hashes that all servers must compute identically: short names and pool indexes. */
public final class Hashes {
    private static final int FNV_OFFSET = 0x811c9dc5;
    private static final int FNV_PRIME = 0x01000193;

    private Hashes() {}

    /** A short name for {@code text}, of {@code length} letters. */
    public static String shortName(String text, int length) {
        return ShortDigest.of(text, length);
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
