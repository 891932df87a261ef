package dev.natsbroker.broker.account;

import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.subject.Matches;
import dev.natsbroker.broker.subject.SubjectIndex;
import dev.natsbroker.broker.subject.Subjects;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Who listens to what in one account.
 *
 * <p>Thread-safe. Publishers do not come here for each message: they keep matches in a cache of their own thread, valid as long
 * as the two generations that concern a subject stand still, and ask on a miss only. That is why a plain lock
 * is enough: SUB, UNSUB and misses take turns.
 *
 * <p>A subscription without wildcards concerns one subject only, so it moves only the generation of that subject's stripe;
 * coming and going inboxes leave nearly all cached matches valid. A subscription with wildcards moves the generation that
 * concerns every subject.
 */
public final class Interest {
    private static final int STRIPES = 1024;

    /** An account begins with so few, because a server may have thousands that are idle. */
    private static final int FIRST_STRIPES = 16;

    private static final PrefixedSubjects[] PREFIXED = PrefixedSubjects.values();

    private final SubjectIndex<Subscription> index = new SubjectIndex<>();
    private final ReentrantLock lock = new ReentrantLock();
    private volatile AtomicIntegerArray stripes = new AtomicIntegerArray(FIRST_STRIPES);
    private final AtomicInteger wildcards = new AtomicInteger();
    /** Moves with every change, after the others: who sees it moved sees them moved too. */
    private final AtomicInteger changes = new AtomicInteger();
    /** For each family of {@link PrefixedSubjects}, the number of subscriptions that select among them. */
    private final AtomicIntegerArray selective = new AtomicIntegerArray(PREFIXED.length);

    /** Null for an account that imports no streams, so that it costs nothing. */
    private volatile @Nullable ImportedStreams imported;

    /** Those who follow single subjects. */
    private final InterestWatches watches = new InterestWatches();
    /** Those who follow all subjects. */
    private final List<InterestCounts> feeds = new ArrayList<>();

    /**
     * Calls {@code listener} for the subscriptions that there are, and from then on for every change.
     *
     * @param counted chooses the subscriptions that count; its answer for a subscription must not change. Listeners that give the same object
     *     share the counting
     */
    public void follow(Predicate<Subscription> counted, InterestListener listener) {
        lock.lock();
        try {
            countsOf(counted, true).add(listener);
        } finally {
            lock.unlock();
        }
    }

    /** The same where it does not matter which cluster of leaf nodes a subscription belongs to. */
    public void followAlike(Predicate<Subscription> counted, InterestListener listener) {
        lock.lock();
        try {
            countsOf(counted, false).add(listener);
        } finally {
            lock.unlock();
        }
    }

    private InterestCounts countsOf(Predicate<Subscription> counted, boolean byOrigin) {
        for (InterestCounts counts : feeds) {
            if (counts.counts(counted)) {
                return counts;
            }
        }
        InterestCounts added = new InterestCounts(counted, byOrigin);
        index.forEach(entry -> added.changed(entry.value(), entry.value().weight()));
        feeds.add(added);
        return added;
    }

    /** Ends what {@link #follow} has begun with the same {@code listener}. */
    public void unfollow(InterestListener listener) {
        lock.lock();
        try {
            feeds.removeIf(counts -> counts.remove(listener));
        } finally {
            lock.unlock();
        }
    }

    /**
     * Calls {@code onChange} after every change of who listens to a subject without wildcards, on the thread that makes it. It may be called
     * needlessly, must not wait, and must not use the interest.
     */
    public void watch(byte[] subject, Runnable onChange) {
        lock.lock();
        try {
            watches.add(subject, onChange);
        } finally {
            lock.unlock();
        }
    }

    /** Ends a watch that was begun with the same {@code onChange}. */
    public void unwatch(byte[] subject, Runnable onChange) {
        lock.lock();
        try {
            watches.remove(subject, onChange);
        } finally {
            lock.unlock();
        }
    }

    /** Under the lock, so that everybody sees the changes in their order. */
    private void notifyFollowers(Subscription subscription, int members) {
        watches.changed(subscription.subject());
        for (InterestCounts counts : feeds) {
            counts.changed(subscription, members);
        }
    }

    /** Adds a subscription. Publishers see it when this returns. */
    public void add(Subscription subscription) {
        lock.lock();
        try {
            subscription.indexEntry(index.insert(subscription.subject(), subscription.queue(), subscription));
            countSelective(subscription.subject(), 1);
            moveGeneration(subscription.subject());
            notifyFollowers(subscription, subscription.weight());
        } finally {
            lock.unlock();
        }
        ImportedStreams streams = imported;
        if (streams != null) {
            streams.added(subscription);
        }
    }

    /** Replaces the streams of other accounts that subscriptions of this one receive; null for none. */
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

    /** Another server has {@code members} in the queue group of {@code subscription} now. */
    public void weigh(Subscription subscription, int members) {
        lock.lock();
        try {
            int more = members - subscription.weight();
            subscription.weight(members);
            if (subscription.indexEntry() != null) { // a reload may add or remove a shadow at this moment
                notifyFollowers(subscription, more);
            }
        } finally {
            lock.unlock();
        }
        ImportedStreams streams = imported;
        if (streams != null) {
            streams.weighed(subscription);
        }
    }

    /** Removes a subscription. Publishers do not see it any more when this returns; removing it twice is fine. */
    public void remove(Subscription subscription) {
        subscription.close();
        lock.lock();
        try {
            Object entry = subscription.indexEntry();
            if (entry != null) {
                subscription.indexEntry(null);
                index.remove(entryOf(entry));
                countSelective(subscription.subject(), -1);
                moveGeneration(subscription.subject());
                notifyFollowers(subscription, -subscription.weight());
            }
        } finally {
            lock.unlock();
        }
        ImportedStreams streams = imported;
        if (streams != null) {
            streams.removed(subscription);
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

    /** Each subject keeps its generation, so cached matches stay as valid as they are. */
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

    /** Whether all subjects of the family that begin alike have the same receivers: then one cached match serves them all. */
    public boolean areAlike(PrefixedSubjects family) {
        return selective.get(family.ordinal()) == 0;
    }

    /** The receivers of a literal subject. */
    public Matches<Subscription> match(byte[] bytes, int offset, int length) {
        lock.lock();
        try {
            return index.match(bytes, offset, length);
        } finally {
            lock.unlock();
        }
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

    /** A number that moves with every change. */
    public int changes() {
        return changes.get();
    }

    /** The number of subscriptions. */
    public int size() {
        lock.lock();
        try {
            return index.size();
        } finally {
            lock.unlock();
        }
    }

    /** How often subscriptions were added. */
    public long inserts() {
        return index.inserts();
    }

    /** How often subscriptions were removed. */
    public long removes() {
        return index.removes();
    }

    /** Shows every subscription that there is at this moment: for monitoring, which takes its time while publishers go on. */
    public void forEach(Consumer<Subscription> action) {
        List<Subscription> all;
        lock.lock();
        try {
            all = present();
        } finally {
            lock.unlock();
        }
        all.forEach(action);
    }

    private List<Subscription> present() {
        List<Subscription> all = new ArrayList<>(index.size());
        index.forEach(entry -> all.add(entry.value()));
        return all;
    }
}
