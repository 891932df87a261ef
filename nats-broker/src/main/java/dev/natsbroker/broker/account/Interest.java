package dev.natsbroker.broker.account;

import dev.natsbroker.broker.account.InterestCounts.Grouping;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.subject.IndexSearch;
import dev.natsbroker.broker.subject.Matches;
import dev.natsbroker.broker.subject.SubjectIndex;
import dev.natsbroker.broker.subject.Subjects;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The subscriptions of one account.
 *
 * <p>Thread-safe. Changes take a lock, and matches none. Publishers cache matches per thread, and an entry is valid as long as the two
 * generations of its subject are unchanged. A change increments its generation after it has changed the index, and a publisher reads the
 * generations before the index, all with volatile accesses: so a match that lacks a change is outdated when that change returns.
 *
 * <p>A literal subscription affects one subject, so it increments only the generation of that subject's stripe; short-lived inboxes leave
 * nearly all cached matches valid. A wildcard subscription increments the generation that all subjects share.
 */
public final class Interest {
    private static final int STRIPES = 1024;

    /** The initial number of stripes is small, because a server may have thousands of idle accounts. */
    private static final int FIRST_STRIPES = 16;

    /** So many subscriptions are counted and announced in a few milliseconds. */
    private static final int STEP = 1024;

    private static final PrefixedSubjects[] PREFIXED = PrefixedSubjects.values();

    private final SubjectIndex<Subscription> index = new SubjectIndex<>();
    private final Object lock = new Object();
    private volatile AtomicIntegerArray stripes = new AtomicIntegerArray(FIRST_STRIPES);
    private final AtomicInteger wildcards = new AtomicInteger();
    /** Incremented on every change, after the generations, so a thread that sees it change also sees the new generations. */
    private final AtomicInteger changes = new AtomicInteger();
    /** For each family of {@link PrefixedSubjects}, the number of subscriptions that select among them. */
    private final AtomicIntegerArray selective = new AtomicIntegerArray(PREFIXED.length);

    /** Null for an account that imports no streams, so that it costs nothing. */
    private volatile @Nullable ImportedStreams imported;

    /** The watches on single subjects. */
    private final InterestWatches watches = new InterestWatches();
    /** The listeners for all subjects. */
    private final List<InterestCounts> feeds = new ArrayList<>();

    /** A node of the index counts for the subscription that has created it, and here once that is gone while others still need it. */
    private final HeapBudget.Share inheritedNodes;

    private boolean isReleased;

    Interest(HeapBudget heap) {
        this.inheritedNodes = heap.newShare();
    }

    /**
     * Calls {@code listener} for the existing subscriptions, and then for every change.
     *
     * @param counted selects the subscriptions to count; its result for a subscription must not change. Listeners that pass the same object
     *     share the counts
     */
    public void follow(Predicate<Subscription> counted, InterestListener listener) {
        follow(counted, Grouping.BY_CLUSTER, listener);
    }

    /** Like {@link #follow}, but the origins of isolated leaf nodes keep their mark. */
    public void followWithIsolation(Predicate<Subscription> counted, InterestListener listener) {
        follow(counted, Grouping.BY_CLUSTER_AND_ISOLATION, listener);
    }

    /** Like {@link #follow}, but does not distinguish subscriptions by their leaf node origin cluster. */
    public void followAlike(Predicate<Subscription> counted, InterestListener listener) {
        follow(counted, Grouping.NONE, listener);
    }

    /**
     * Like {@link #followAlike}, but counts only the first of the existing subscriptions. Until the last step, the listener's counts may be too low.
     *
     * @return the further steps, each of which returns whether another has to follow; null if none is needed
     */
    public @Nullable BooleanSupplier followInSteps(Predicate<Subscription> counted, InterestListener listener) {
        synchronized (lock) {
            UncountedSubscriptions rest = new UncountedSubscriptions(index.size());
            index.forEach(entry -> rest.add(entry.value()));
            InterestCounts counts = new InterestCounts(counted, Grouping.NONE);
            rest.count(counts, STEP);
            counts.add(listener);
            feeds.add(counts);
            return rest.isEmpty() ? null : () -> countNext(rest, counts);
        }
    }

    private boolean countNext(UncountedSubscriptions rest, InterestCounts counts) {
        synchronized (lock) {
            rest.count(counts, STEP);
            return !rest.isEmpty();
        }
    }

    private void follow(Predicate<Subscription> counted, Grouping grouping, InterestListener listener) {
        synchronized (lock) {
            countsOf(counted, grouping).add(listener);
        }
    }

    private InterestCounts countsOf(Predicate<Subscription> counted, Grouping grouping) {
        for (InterestCounts counts : feeds) {
            if (counts.counts(counted, grouping)) {
                return counts;
            }
        }
        InterestCounts added = new InterestCounts(counted, grouping);
        index.forEach(entry -> {
            if (!entry.value().isWithdrawn()) {
                added.changed(entry.value(), entry.value().weight());
            }
        });
        feeds.add(added);
        return added;
    }

    /** Removes a {@code listener} that was registered with {@link #follow}. */
    public void unfollow(InterestListener listener) {
        synchronized (lock) {
            feeds.removeIf(counts -> counts.remove(listener));
        }
    }

    /**
     * Calls {@code onChange} after every change of the interest in a literal subject, on the thread that makes the change. It may be called
     * spuriously, must not block, and must not call back into this object.
     */
    public void watch(byte[] subject, Runnable onChange) {
        synchronized (lock) {
            watches.add(subject, onChange);
        }
    }

    /** Removes a watch that was registered with the same {@code onChange}. */
    public void unwatch(byte[] subject, Runnable onChange) {
        synchronized (lock) {
            watches.remove(subject, onChange);
        }
    }

    /** Called under the lock, so that all listeners see the changes in order. */
    private void notifyFollowers(Subscription subscription, int members) {
        watches.changed(subscription.subject());
        if (subscription.isWithdrawn()) {
            return;
        }
        for (InterestCounts counts : feeds) {
            counts.changed(subscription, members);
        }
    }

    /** Adds a subscription. Publishers see it when this returns. */
    public void add(Subscription subscription) {
        synchronized (lock) {
            countSelective(subscription.subject(), 1); // first, so that no cache keeps it for a whole prefix
            SubjectIndex.Entry<Subscription> entry =
                    index.insert(subscription.subject(), subscription.queue(), subscription);
            subscription.indexEntry(entry);
            // The index keeps the first subscriber's arrays until the last one leaves, and each counts only one copy.
            subscription.share(entry.subject(), entry.queue());
            moveGeneration(subscription.subject());
            notifyFollowers(subscription, subscription.weight());
        }
        ImportedStreams streams = imported;
        if (streams != null) {
            streams.added(subscription);
        }
    }

    /** The heap that a subscription takes once it is added, with the nodes that it has added to the index, and its shadows in other accounts. */
    public int heapBytesOf(Subscription subscription) {
        ImportedStreams streams = imported;
        Object entry = subscription.indexEntry();
        return SubscriptionSize.of(subscription)
                + (entry == null ? 0 : entryOf(entry).addedBytes())
                + (streams == null ? 0 : streams.heapBytesOf(subscription));
    }

    /** The heap that subscriptions to these subjects would take in the accounts from which this one imports streams. */
    public long shadowBytesOf(List<String> subjects) {
        ImportedStreams streams = imported;
        return streams == null ? 0 : streams.heapBytesOf(subjects);
    }

    /** The heap of the index that counts for no subscription. */
    public long inheritedBytes() {
        return inheritedNodes.held();
    }

    /** Replaces the stream imports of this account; null for none. */
    public void importStreams(@Nullable ImportedStreams streams) {
        ImportedStreams before = imported;
        imported = streams;
        if (streams != null) {
            forEach(streams::added);
        }
        if (before != null) {
            before.close();
        }
    }

    /** Sets the number of {@code members} that a remote server has in the queue group of {@code subscription}. */
    public void weigh(Subscription subscription, int members) {
        synchronized (lock) {
            int more = members - subscription.weight();
            subscription.weight(members);
            if (subscription.indexEntry() != null) { // a reload may add or remove a shadow concurrently
                notifyFollowers(subscription, more);
            }
        }
        ImportedStreams streams = imported;
        if (streams != null) {
            streams.weighed(subscription);
        }
    }

    /** Has other servers stop sending to a subscription, which still gets what they have sent, until it is removed. Idempotent. */
    public void withdraw(Subscription subscription) {
        synchronized (lock) {
            if (subscription.indexEntry() != null) {
                notifyFollowers(subscription, -subscription.weight());
                subscription.markWithdrawn();
            }
        }
        ImportedStreams streams = imported;
        if (streams != null) {
            streams.withdrawn(subscription);
        }
    }

    /** Removes a subscription. Publishers no longer see it when this returns. Idempotent. */
    public void remove(Subscription subscription) {
        subscription.close();
        synchronized (lock) {
            Object entry = subscription.indexEntry();
            if (entry != null) {
                subscription.indexEntry(null);
                removeFromIndex(entryOf(entry));
                countSelective(subscription.subject(), -1);
                moveGeneration(subscription.subject());
                notifyFollowers(subscription, -subscription.weight());
            }
        }
        ImportedStreams streams = imported;
        if (streams != null) {
            streams.removed(subscription);
        }
    }

    private void removeFromIndex(SubjectIndex.Entry<Subscription> entry) {
        long before = index.nodeBytes();
        index.remove(entry);
        long freed = before - index.nodeBytes();
        inheritedNodes.set(isReleased ? 0 : inheritedNodes.held() + entry.addedBytes() - freed);
    }

    /** The account was removed. The server's own subscriptions end with it, so nobody would give back the nodes that they have inherited. */
    void release() {
        synchronized (lock) {
            isReleased = true;
            inheritedNodes.set(0);
        }
    }

    @SuppressWarnings("unchecked") // only add() sets the entry, and only to what its own index returned
    private static SubjectIndex.Entry<Subscription> entryOf(Object entry) {
        return (SubjectIndex.Entry<Subscription>) entry;
    }

    private void moveGeneration(byte[] subject) {
        if (Subjects.isLiteral(subject, 0, subject.length)) {
            stripes.incrementAndGet(Subjects.hash(subject, 0, subject.length) & (stripes.length() - 1));
        } else {
            wildcards.incrementAndGet();
        }
        if (changes.incrementAndGet() == FIRST_STRIPES) {
            splitStripes();
        }
    }

    /** Each subject keeps its generation, so cached matches are not invalidated. */
    private void splitStripes() {
        int[] all = new int[STRIPES];
        Arrays.setAll(all, this::literalGeneration);
        stripes = new AtomicIntegerArray(all);
    }

    private void countSelective(byte[] subject, int change) {
        for (PrefixedSubjects family : PREFIXED) {
            if (family.isSelective(subject)) {
                selective.addAndGet(family.ordinal(), change);
            }
        }
    }

    /** Whether all subjects of the family with the same prefix have the same receivers, so that one cached match serves them all. */
    public boolean areAlike(PrefixedSubjects family) {
        return selective.get(family.ordinal()) == 0;
    }

    /** The receivers of a literal subject. */
    public Matches<Subscription> match(byte[] bytes, int offset, int length) {
        return Matches.of(find(bytes, offset, length, new IndexSearch<>()));
    }

    /** The same without an allocation: see {@link SubjectIndex#find}. */
    public List<SubjectIndex.Entry<Subscription>> find(
            byte[] bytes, int offset, int length, IndexSearch<Subscription> search) {
        return index.find(bytes, offset, length, search);
    }

    /** The generation of subscriptions without wildcards, for subjects with this {@link Subjects#hash}. */
    public int literalGeneration(int hash) {
        AtomicIntegerArray present = stripes;
        return present.get(hash & (present.length() - 1));
    }

    /** The generation of subscriptions with wildcards. */
    public int wildcardGeneration() {
        return wildcards.get();
    }

    /** A counter that is incremented on every change. */
    public int changes() {
        return changes.get();
    }

    /** The number of subscriptions. */
    public int size() {
        synchronized (lock) {
            return index.size();
        }
    }

    /** The total number of subscriptions added. */
    public long inserts() {
        return index.inserts();
    }

    /** The total number of subscriptions removed. */
    public long removes() {
        return index.removes();
    }

    /** Visits a snapshot of the subscriptions, so that monitoring does not block subscribers. */
    public void forEach(Consumer<Subscription> action) {
        List<Subscription> all;
        synchronized (lock) {
            all = present();
        }
        all.forEach(action);
    }

    private List<Subscription> present() {
        List<Subscription> all = new ArrayList<>(index.size());
        index.forEach(entry -> all.add(entry.value()));
        return all;
    }
}
