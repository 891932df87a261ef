package dev.natsbroker.broker.auth;

import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.BitSet;

/**
 * The digest of a password that has matched a hash.
 *
 * <p>If the right password were always accepted at once, a peer would know a guess to be wrong from the first millisecond of silence, and could
 * guess as fast as it connects. So only a limited number of different wrong passwords are compared without being hashed. Not thread-safe.
 */
final class VerifiedPassword {
    /** About as many as one thread hashes in that period, at the usual cost of 11. */
    static final int GUESSES_MAX = 256;

    static final Duration PERIOD = Duration.ofMinutes(1);

    private static final int GUESS_BITS = 16 * GUESSES_MAX;

    private final byte[] digest;

    /** A bit for each wrong password, so that any number of clients with the same outdated one count once. */
    private final BitSet guesses = new BitSet();

    private long periodStartNanos;

    VerifiedPassword(byte[] digest, long nowNanos) {
        this.digest = digest;
        this.periodStartNanos = nowNanos;
    }

    boolean matches(byte[] offered) {
        return MessageDigest.isEqual(digest, offered);
    }

    /** Whether a login with this digest need not wait for its turn. */
    boolean admitsAtOnce(byte[] offered, long nowNanos) {
        if (nowNanos - periodStartNanos >= PERIOD.toNanos()) {
            periodStartNanos = nowNanos;
            guesses.clear();
        }
        if (guesses.cardinality() >= GUESSES_MAX) {
            return false;
        }
        boolean isRight = matches(offered);
        if (!isRight) {
            guesses.set(bitOf(offered));
        }
        return isRight;
    }

    /** A wrong password has cost its hash, and no longer counts. */
    void hashed(byte[] wrong) {
        guesses.clear(bitOf(wrong));
    }

    private static int bitOf(byte[] offered) {
        return Math.floorMod(Arrays.hashCode(offered), GUESS_BITS);
    }
}
