package dev.natsbroker.broker.jetstream.stream.core;

import dev.natsbroker.broker.jetstream.model.MissCause;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.subject.SubjectIndex;
import dev.natsbroker.broker.subject.Subjects;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The consumers of a stream: notifies them, and asks them which messages they need. They are indexed by filter, so that a message visits only
 * those that it matches. Owned by the lane.
 */
public final class StreamListeners {
    /** Notifying this many consumers is one unit of work. */
    private static final int LISTENERS_PER_UNIT = 8;

    /** Each filter that is looked up may visit all consumers. */
    private static final int LOOKUPS_MAX = 16;

    private static final class Registration {
        private final StreamListener listener;
        private final List<SubjectIndex.Entry<Registration>> entries = new ArrayList<>(1);
        /** The last sequence that it was told of. */
        private long lastStored;
        /** The last lookup that found it: several of its filters may match one subject. */
        private long lookup;

        private boolean awaitsCommit;

        Registration(StreamListener listener) {
            this.listener = listener;
        }
    }

    private final Map<StreamListener, Registration> all = new LinkedHashMap<>();
    private final SubjectIndex<Registration> index = new SubjectIndex<>();
    private final List<StreamListener> unindexed = new ArrayList<>();
    private final List<Registration> awaitingCommit = new ArrayList<>();
    private final List<Registration> matches = new ArrayList<>();
    private long lookups;
    /** Why the message is being removed that the store is about to report. */
    private @Nullable MissCause removalCause;

    /** Adds a consumer to a stream that ends at {@code lastSequence}. */
    public void add(StreamListener listener, long lastSequence) {
        Registration registration = new Registration(listener);
        all.put(listener, registration);
        SubjectFilter filter = listener.indexedFilter();
        if (filter == null) {
            unindexed.add(listener);
            return;
        }
        for (byte[] each : filter.filters()) {
            if (Subjects.isValid(each, 0, each.length)) { // an invalid filter matches nothing
                registration.entries.add(index.insert(each, null, registration));
            }
        }
        awaitCommit(registration, lastSequence);
    }

    /** Removes a consumer. */
    public void remove(StreamListener listener) {
        Registration registration = all.remove(listener);
        if (registration == null) {
            return;
        }
        if (registration.entries.isEmpty()) {
            unindexed.remove(listener);
        }
        registration.entries.forEach(index::remove);
        registration.entries.clear();
        if (awaitingCommit.size() > 2 * all.size()) { // an idle stream has no commit that would drop them
            awaitingCommit.removeIf(each -> each.entries.isEmpty());
        }
    }

    /** Whether the stream has no consumer. */
    public boolean isEmpty() {
        return all.isEmpty();
    }

    /** A copy, for notifications during which consumers may be added or removed. */
    public List<StreamListener> snapshot() {
        return List.copyOf(all.keySet());
    }

    /** A copy that has at least the consumers whose filter overlaps {@code filter}. */
    public List<StreamListener> mayOverlap(SubjectFilter filter) {
        if (filter.isAll()
                || filter.filters().size() > LOOKUPS_MAX
                || !filter.filters().stream().allMatch(each -> Subjects.isValid(each, 0, each.length))) {
            return snapshot();
        }
        Set<StreamListener> found = new LinkedHashSet<>(unindexed);
        filter.filters().forEach(each -> index.forEachOverlapping(each, entry -> found.add(entry.value().listener)));
        return List.copyOf(found);
    }

    /** The cost of removing one message like the last, in the units of {@code IncrementalTask.step}. */
    public int removalCost() {
        return 1 + (unindexed.size() + matches.size()) / LISTENERS_PER_UNIT;
    }

    /** Whether the filter of any consumer matches the subject, or may match it when a delay has ended. */
    public boolean isInterestedIn(byte[] subject, int offset, int length) {
        if (index.hasInterest(subject, offset, length) || DelayedSubjects.contain(subject, offset, length)) {
            return true;
        }
        for (int i = 0; i < unindexed.size(); i++) {
            if (unindexed.get(i).isInterestedIn(subject, offset, length)) {
                return true;
            }
        }
        return false;
    }

    /** Whether a consumer whose filter matches the message has yet to acknowledge it. */
    public boolean needs(StoredMessage message) {
        if (DelayedSubjects.contain(message)) {
            return true;
        }
        for (int i = 0; i < unindexed.size(); i++) {
            StreamListener listener = unindexed.get(i);
            if (listener.isInterestedIn(message.buffer(), message.subjectOffset(), message.subjectLength())
                    && listener.needs(message.sequence())) {
                return true;
            }
        }
        match(message.buffer(), message.subjectOffset(), message.subjectLength());
        for (int i = 0; i < matches.size(); i++) {
            if (matches.get(i).listener.needs(message.sequence())) {
                return true;
            }
        }
        return false;
    }

    /** The highest sequence that any consumer has delivered or skipped. */
    public long delivered() {
        return all.keySet().stream().mapToLong(StreamListener::delivered).max().orElse(0);
    }

    /** See {@link StreamListener#stored}. */
    public void stored(long sequence, byte[] subject, int offset, int length) {
        match(subject, offset, length);
        for (int i = 0; i < matches.size(); i++) {
            Registration registration = matches.get(i);
            if (isFirstVisit(registration)) {
                registration.listener.stored(sequence);
                awaitCommit(registration, sequence);
            }
        }
    }

    private void awaitCommit(Registration registration, long sequence) {
        registration.lastStored = sequence;
        if (!registration.awaitsCommit) {
            registration.awaitsCommit = true;
            awaitingCommit.add(registration);
        }
    }

    void committed(long sequence) {
        for (int i = 0; i < unindexed.size(); i++) {
            unindexed.get(i).committed(sequence);
        }
        for (int i = 0; i < awaitingCommit.size(); i++) {
            awaitingCommit.get(i).listener.committed(sequence);
        }
        keepUncommitted(sequence);
    }

    private void keepUncommitted(long committed) {
        int kept = 0;
        for (int i = 0; i < awaitingCommit.size(); i++) {
            Registration registration = awaitingCommit.get(i);
            registration.awaitsCommit = registration.lastStored > committed;
            if (registration.awaitsCommit) {
                awaitingCommit.set(kept++, registration);
            }
        }
        while (awaitingCommit.size() > kept) {
            awaitingCommit.remove(awaitingCommit.size() - 1);
        }
    }

    /** Removes a message that consumers may still need; returns whether it existed. */
    public boolean removeMessage(StreamContext stream, long sequence, boolean erase, MissCause cause) {
        stream.services().commits().completeBlockIfFull(); // for the counts of the messages missed so far
        removalCause = cause;
        try {
            return stream.store().remove(sequence, erase);
        } finally {
            removalCause = null;
        }
    }

    /** Why the message is removed that the store is reporting; null if nobody needs it. */
    public @Nullable MissCause removalCause() {
        return removalCause;
    }

    /** See {@link StreamListener#removed}. */
    public void removed(long sequence, byte[] subject, int offset, int length, long bytes) {
        MissCause cause = removalCause;
        for (int i = 0; i < unindexed.size(); i++) {
            unindexed.get(i).removed(sequence, subject, offset, length, bytes, cause);
        }
        match(subject, offset, length);
        for (int i = 0; i < matches.size(); i++) {
            Registration registration = matches.get(i);
            if (isFirstVisit(registration)) {
                registration.listener.removed(sequence, subject, offset, length, bytes, cause);
            }
        }
    }

    private void match(byte[] subject, int offset, int length) {
        lookups++;
        matches.clear();
        index.collectPlain(subject, offset, length, matches);
    }

    private boolean isFirstVisit(Registration registration) {
        boolean isFirst = registration.lookup != lookups;
        registration.lookup = lookups;
        return isFirst;
    }

    void purgeBegins() {
        for (int i = 0; i < unindexed.size(); i++) {
            unindexed.get(i).purgeBegins();
        }
    }

    void purged(byte[] filter, long fromSequence, long toSequence, long first) {
        snapshot().forEach(listener -> listener.purged(filter, fromSequence, toSequence, first, MissCause.PURGE));
    }

    /** Removes all consumers, and notifies them that the stream has stopped. */
    public void close(boolean deleted) {
        List<StreamListener> last = snapshot();
        unindexed.clear(); // first, or each removal would search the list
        last.forEach(this::remove);
        last.forEach(listener -> listener.streamClosed(deleted));
    }
}
