package dev.natsbroker.broker.account;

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
    private final Predicate<Subscription> counted;
    private final boolean byOrigin;
    private final List<InterestListener> listeners = new ArrayList<>();
    private final Map<InterestKey, Integer> counts = new HashMap<>();

    /**
     * Counts the selected subscriptions.
     *
     * @param counted selects the subscriptions; its result for a subscription must not change
     * @param byOrigin whether subscriptions from different leaf node clusters are counted separately
     */
    InterestCounts(Predicate<Subscription> counted, boolean byOrigin) {
        this.counted = counted;
        this.byOrigin = byOrigin;
    }

    /** Whether it counts the subscriptions that {@code asked} selects. */
    boolean counts(Predicate<Subscription> asked) {
        return counted == asked;
    }

    void add(InterestListener listener) {
        listener.begin(counts);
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
        InterestKey key =
                new InterestKey(subscription.subject(), subscription.queue(), byOrigin ? subscription.origin() : null);
        int before = counts.getOrDefault(key, 0);
        int count = before + members;
        if (count == 0) {
            counts.remove(key);
        } else {
            counts.put(key, count);
        }
        for (int i = 0; i < listeners.size(); i++) {
            listeners.get(i).changed(key, before, count);
        }
    }
}
