package dev.natsbroker.broker.account;

import dev.natsbroker.broker.message.Subscription;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Counts the subscriptions of an account by what they have in common, once for all {@link InterestListener}s that count the same ones. Guarded by
 * the interest's lock.
 */
final class InterestCounts {
    private final Predicate<Subscription> counted;
    private final boolean byOrigin;
    private final List<InterestListener> listeners = new ArrayList<>();
    private final Map<InterestKey, Integer> counts = new HashMap<>();

    /**
     * Counts some of the subscriptions.
     *
     * @param counted chooses them; its answer for a subscription must not change
     * @param byOrigin whether those of different clusters of leaf nodes are counted apart
     */
    InterestCounts(Predicate<Subscription> counted, boolean byOrigin) {
        this.counted = counted;
        this.byOrigin = byOrigin;
    }

    /** Whether it counts the subscriptions that {@code asked} chooses. */
    boolean counts(Predicate<Subscription> asked) {
        return counted == asked;
    }

    void add(InterestListener listener) {
        listener.begin(counts);
        listeners.add(listener);
    }

    /** Forgets {@code listener}; returns whether nobody is left. */
    boolean remove(InterestListener listener) {
        listeners.remove(listener);
        return listeners.isEmpty();
    }

    /** {@code members} more listen by {@code subscription}, or less if negative. */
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
