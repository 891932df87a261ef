package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.account.Interest;
import dev.natsbroker.broker.account.InterestKey;
import dev.natsbroker.broker.account.RetiredSubscriptions;
import dev.natsbroker.broker.account.SubscriptionSize;
import dev.natsbroker.broker.message.Subscription;

/** Counts the subscriptions that another server announces over one connection against the server's {@link InterestMemory}. Thread-safe. */
public final class InterestBudget {

    private final InterestMemory.Share share;
    private final RetiredSubscriptions retired;

    InterestBudget(InterestMemory.Share share, RetiredSubscriptions retired) {
        this.share = share;
        this.retired = retired;
    }

    /** Takes the subscriptions that are released before they are removed. */
    RetiredSubscriptions retired() {
        return retired;
    }

    /** Accounts for a subscription that was just added to {@code interest}; returns false if the connection is closed instead. */
    boolean reserve(Subscription added, Interest interest) {
        added.heapBytes(interest.heapBytesOf(added));
        retired.makeRoom(added.heapBytes());
        return share.reserve(added.heapBytes(), interest.inheritedBytes());
    }

    /** Accounts for a subscription that is in no index; returns false if the memory is exhausted and the connection is closed. */
    boolean reserve(InterestKey key) {
        retired.makeRoom(bytesOf(key));
        return share.reserve(bytesOf(key));
    }

    void release(Subscription subscription) {
        share.release(subscription.heapBytes());
    }

    void release(InterestKey key) {
        share.release(bytesOf(key));
    }

    /** Releases the budget after the connection has closed. */
    void close() {
        share.close();
    }

    private static int bytesOf(InterestKey key) {
        return SubscriptionSize.of(key.subject(), key.queue(), key.origin());
    }
}
