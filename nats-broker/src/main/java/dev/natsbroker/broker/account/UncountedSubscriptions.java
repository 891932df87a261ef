package dev.natsbroker.broker.account;

import dev.natsbroker.broker.message.Subscription;

/**
 * The subscriptions that an account had when a listener began to follow it, with their weights of that moment. Later changes are counted when they
 * happen, so the sums are exact once all of these are added. Guarded by the interest's lock.
 */
final class UncountedSubscriptions {
    private final Subscription[] subscriptions;
    private final int[] weights;
    private int size;

    UncountedSubscriptions(int capacity) {
        this.subscriptions = new Subscription[capacity];
        this.weights = new int[capacity];
    }

    void add(Subscription subscription) {
        if (!subscription.isWithdrawn()) {
            subscriptions[size] = subscription;
            weights[size++] = subscription.weight();
        }
    }

    /** Adds up to {@code most} of them to {@code counts}. */
    void count(InterestCounts counts, int most) {
        for (int end = Math.max(0, size - most); size > end; ) {
            size--;
            counts.changed(subscriptions[size], weights[size]);
        }
    }

    boolean isEmpty() {
        return size == 0;
    }
}
