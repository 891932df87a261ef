package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.account.Interest;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.runtime.HeapAllowance;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.runtime.HeapPlan;
import dev.natsbroker.broker.subject.IndexSearch;
import dev.natsbroker.broker.subject.Matches;
import dev.natsbroker.broker.subject.RoutedSubjects;
import dev.natsbroker.broker.subject.SubjectIndex.Entry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the receivers of the subjects that a thread's caches lack. New subjects mostly reach the same wildcard subscriptions as earlier ones,
 * and then get the same object, so that they allocate nothing. Owned by that thread.
 */
final class RecentReceivers {
    /** The total size of the kept results at which all are dropped. */
    private static final int SUBSCRIPTIONS_MAX = 4096;

    private static final int ENTRY_BYTES = 64;
    private static final long RECEIVER_BYTES = 16;
    private static final long SLOT_BYTES = 8;

    private final IndexSearch<Subscription> search = new IndexSearch<>();
    private final Map<List<Entry<Subscription>>, Receivers> recent = new HashMap<>();
    private final Runnable clearCaches;
    private int subscriptions;

    /** What the thread has put into its caches since it has cleared them; they hold no more than that. */
    private long cachedBytes;

    private final HeapAllowance allowance = HeapAllowance.ofThread(HeapPlan.CACHED_RECEIVERS, () -> cachedBytes);

    RecentReceivers(Runnable clearCaches) {
        this.clearCaches = clearCaches;
    }

    /** Called before a cache takes an entry. The number of entries is no bound: clients choose the subjects and the receivers. */
    void makeRoomFor(int keyLength, HeapBudget budget) {
        allowance.countIn(budget);
        cachedBytes += ENTRY_BYTES + keyLength;
        if (!allowance.allows(cachedBytes)) {
            cachedBytes = 0;
            clearCaches.run();
        }
    }

    /** Counts a larger table of a cache. */
    void countSlots(int slots) {
        cachedBytes += slots * SLOT_BYTES;
    }

    Receivers find(Interest interest, byte[] bytes, int offset, int length) {
        List<Entry<Subscription>> found = interest.find(bytes, offset, length, search);
        if (RoutedSubjects.contain(bytes, offset, length)) { // a wildcard has got the message under its own subject
            found.removeIf(entry -> !RoutedSubjects.contain(
                    entry.value().subject(), 0, entry.value().subject().length));
        }
        Receivers known = recent.get(found);
        return known != null ? known : add(new ArrayList<>(found));
    }

    private Receivers add(List<Entry<Subscription>> found) {
        if (subscriptions >= SUBSCRIPTIONS_MAX) {
            clear();
        }
        Receivers receivers = new Receivers(Matches.of(found));
        recent.put(found, receivers);
        subscriptions += found.size();
        cachedBytes += ENTRY_BYTES + found.size() * RECEIVER_BYTES;
        return receivers;
    }

    /** Drops all results, which may keep closed connections and deleted streams reachable. */
    void clear() {
        search.clear();
        recent.clear();
        subscriptions = 0;
    }
}
