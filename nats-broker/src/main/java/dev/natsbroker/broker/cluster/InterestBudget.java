package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.account.InterestKey;
import dev.natsbroker.broker.account.SubscriptionSize;
import org.jspecify.annotations.Nullable;

/** Counts the subscriptions that another server announces over one connection against the server's {@link InterestMemory}. Thread-safe. */
public final class InterestBudget {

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
        return SubscriptionSize.ofRemote(key.subject(), key.queue()) + lengthOf(key.origin());
    }

    private static int lengthOf(byte @Nullable [] name) {
        return name == null ? 0 : name.length;
    }
}
