package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.jetstream.model.RetentionPolicy;
import dev.natsbroker.broker.jetstream.store.IncrementalTask;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.stream.core.StreamListener;
import java.util.List;
import java.util.function.Predicate;

/**
 * Removes messages that no consumer needs any more, from streams with interest and work-queue retention. Owned by the lane.
 */
final class InterestRetention {
    /** What it costs to read a message and to ask a consumer, in the units of {@link IncrementalTask#step}. */
    private static final int COST = 4;

    private final Stream stream;
    private final StoredMessage message = new StoredMessage();

    /** The consumer that wanted a message last: it often wants the next one, too. */
    private int lastWanting;

    InterestRetention(Stream stream) {
        this.stream = stream;
    }

    /** Whether a consumer listens to this subject. */
    public boolean isWanted(byte[] subject, int offset, int length) {
        List<StreamListener> listeners = stream.listeners();
        int hint = lastWanting;
        if (hint < listeners.size() && listeners.get(hint).isInterestedIn(subject, offset, length)) {
            return true;
        }
        for (int i = 0; i < listeners.size(); i++) {
            if (listeners.get(i).isInterestedIn(subject, offset, length)) {
                lastWanting = i;
                return true;
            }
        }
        return false;
    }

    /** Whether a message is to be stored: in a stream with interest retention only if a consumer listens. */
    boolean isWantedByPolicy(NewMessage target) {
        return stream.config().retention() != RetentionPolicy.INTEREST
                || isWanted(target.subject, target.subjectOffset, target.subjectLength);
    }

    /** A consumer does not need {@code sequence} any more. */
    boolean acknowledged(long sequence) {
        return stream.config().retention() != RetentionPolicy.LIMITS
                && stream.store().readSubject(sequence, message)
                && !isNeeded(message)
                && stream.store().remove(sequence, false);
    }

    private boolean isNeeded(StoredMessage stored) {
        List<StreamListener> listeners = stream.listeners();
        for (int i = 0; i < listeners.size(); i++) {
            StreamListener listener = listeners.get(i);
            if (listener.isInterestedIn(stored.buffer(), stored.subjectOffset(), stored.subjectLength())
                    && listener.needs(stored.sequence())) {
                return true;
            }
        }
        return false;
    }

    /**
     * A consumer that wanted {@code filter} from {@code fromSequence} on is gone or wants something else: removes what nobody else
     * needs. Long streams take several turns of the lane.
     */
    void interestLost(SubjectFilter filter, long fromSequence) {
        if (!isOn()) {
            return;
        }
        if (stream.listeners().isEmpty()) {
            stream.purges().beginAll();
        } else {
            beginSweep(filter, fromSequence, stream.store().lastSequence(), stored -> !isNeeded(stored));
        }
    }

    /**
     * Removes what the last run or the last leader has not come to. Without replicas a consumer may be missing that nobody has deleted, because it was
     * in memory or its file is damaged: messages that no other one listens to stay for the application that creates it again.
     */
    void recover() {
        if (!isOn() || stream.store().damage() != null) {
            return;
        }
        if (stream.host().isReplicated()) {
            interestLost(SubjectFilter.ALL, 0);
        } else if (!stream.listeners().isEmpty()) {
            long last = stream.listeners().stream()
                    .mapToLong(StreamListener::delivered)
                    .max()
                    .orElseThrow();
            beginSweep(
                    SubjectFilter.ALL,
                    0,
                    last,
                    stored -> isWanted(stored.buffer(), stored.subjectOffset(), stored.subjectLength())
                            && !isNeeded(stored));
        }
    }

    private void beginSweep(SubjectFilter filter, long fromSequence, long last, Predicate<StoredMessage> isSpent) {
        long[] next = {Math.max(fromSequence, stream.store().firstSequence())};
        stream.services().work().begin(work -> {
            int left = work;
            while (left > 0 && next[0] > 0 && isOn()) {
                next[0] = sweep(filter, next[0], last, isSpent);
                left -= COST + stream.removalCost();
            }
            stream.usage().flush();
            stream.commit().removed();
            return Math.max(0, left);
        });
    }

    private boolean isOn() {
        return stream.config().retention() == RetentionPolicy.INTEREST && stream.isActive();
    }

    /** Looks at one message; returns where to go on, 0 at the end. */
    private long sweep(SubjectFilter filter, long from, long last, Predicate<StoredMessage> isSpent) {
        StreamStore store = stream.store();
        long sequence = store.nextMatching(filter, from);
        if (sequence == 0 || sequence > last) {
            return 0;
        }
        if (store.readSubject(sequence, message) && isSpent.test(message)) {
            store.remove(sequence, false);
        }
        return sequence + 1;
    }
}
