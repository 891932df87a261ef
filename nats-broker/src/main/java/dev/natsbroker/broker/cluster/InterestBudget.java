package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.account.InterestKey;
import org.jspecify.annotations.Nullable;

/** Counts the subscriptions that another server announces over one connection against the server's {@link InterestMemory}. Thread-safe. */
public final class InterestBudget {
    /** The approximate size of the objects and index entries of one subscription. */
    private static final int ENTRY_BYTES = 400;

    /** The index has a node for each token of a subject with wildcards. */
    private static final int TOKEN_BYTES = 200;
    /** This many tokens are usually shared with other subjects, or are included in {@link #ENTRY_BYTES}. */
    private static final int FREE_TOKENS = 4;

    private final InterestMemory.Share share;

    InterestBudget(InterestMemory.Share share) {
        this.share = share;
    }

    /** Accounts for a new subscription; returns false if the memory is exhausted and the connection is closed. */
    boolean reserve(InterestKey key) {
        return share.reserve(bytesOf(key));
    }

    void release(InterestKey key) {
        share.release(bytesOf(key));
    }

    /** Releases the budget after the connection has closed. */
    void close() {
        share.close();
    }

    private static int bytesOf(InterestKey key) {
        return ENTRY_BYTES + bytesOf(key.subject()) + lengthOf(key.queue()) + lengthOf(key.origin());
    }

    private static int bytesOf(byte[] subject) {
        int tokens = 1;
        boolean hasWildcard = false;
        for (byte each : subject) {
            tokens += each == '.' ? 1 : 0;
            hasWildcard |= each == '*' || each == '>';
        }
        return hasWildcard ? 2 * subject.length + Math.max(0, tokens - FREE_TOKENS) * TOKEN_BYTES : subject.length;
    }

    private static int lengthOf(byte @Nullable [] name) {
        return name == null ? 0 : name.length;
    }
}
