package dev.natsbroker.broker.account;

import dev.natsbroker.broker.message.Origins;
import dev.natsbroker.broker.message.Subscription;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Counts the subscriptions of an account by {@link InterestKey}, once for all {@link InterestListener}s with the same selection. Guarded by
 * the interest's lock.
 */
final class InterestCounts {
    /**
     * The highest count that listeners are told. Other servers announce counts of up to nine digits, and take no more; some add them up in 32 bits,
     * or need memory for each member. Beyond this, only a server's share of the group's messages is inexact.
     */
    private static final int TOLD_MAX = 100_000;

    /** Which subscriptions of leaf nodes are counted separately. */
    enum Grouping {
        NONE,
        BY_CLUSTER,
        BY_CLUSTER_AND_ISOLATION
    }

    private final Predicate<Subscription> counted;
    private final Grouping grouping;
    private final List<InterestListener> listeners = new ArrayList<>();
    private final Map<InterestKey, Long> counts = new HashMap<>();

    /**
     * Counts the selected subscriptions.
     *
     * @param counted selects the subscriptions; its result for a subscription must not change
     */
    InterestCounts(Predicate<Subscription> counted, Grouping grouping) {
        this.counted = counted;
        this.grouping = grouping;
    }

    /** Whether it counts the subscriptions that {@code asked} selects, in that grouping. */
    boolean counts(Predicate<Subscription> asked, Grouping askedGrouping) {
        return counted == asked && grouping == askedGrouping;
    }

    void add(InterestListener listener) {
        Map<InterestKey, Integer> present = HashMap.newHashMap(counts.size());
        counts.forEach((key, count) -> present.put(key, told(count)));
        listener.begin(present);
        listeners.add(listener);
    }

    /** Removes {@code listener}; returns whether no listeners remain. */
    boolean remove(InterestListener listener) {
        listeners.remove(listener);
        return listeners.isEmpty();
    }

    /** Adds {@code members}, which may be negative, to the count for {@code subscription}. */
    void changed(Subscription subscription, int members) {
        if (!counted.test(subscription)) {
            return;
        }
        byte[] origin = switch (grouping) {
            case NONE -> null;
            case BY_CLUSTER -> Origins.clusterOf(subscription.origin());
            case BY_CLUSTER_AND_ISOLATION -> subscription.origin();
        };
        InterestKey key = new InterestKey(subscription.subject(), subscription.queue(), origin);
        long before = counts.getOrDefault(key, 0L);
        long count = before + members;
        if (count == 0) {
            counts.remove(key);
        } else {
            counts.put(key, count);
        }
        if (Math.min(before, count) < 0 && Math.max(before, count) <= 0) {
            return; // a subscription has ended before it was counted
        }
        for (int i = 0; i < listeners.size(); i++) {
            listeners.get(i).changed(key, told(before), told(count));
        }
    }

    private static int told(long count) {
        return Math.clamp(count, 0, TOLD_MAX);
    }
}
