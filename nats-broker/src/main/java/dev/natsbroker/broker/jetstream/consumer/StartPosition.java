package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.store.ConsumerState;
import dev.natsbroker.broker.jetstream.store.IncrementalTask;
import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.stream.LastOfSubjects;
import dev.natsbroker.broker.jetstream.stream.ReadyFilter;
import dev.natsbroker.broker.jetstream.stream.core.DelayedSubjects;
import java.time.Instant;
import java.util.Arrays;

/** Determines where a consumer starts according to its deliver policy, and where it resumes after a restart. Owned by the lane. */
final class StartPosition {
    private final ConsumerContext context;
    private final ReadableStore store;

    StartPosition(ConsumerContext context) {
        this.context = context;
        this.store = context.store;
    }

    /** Positions a new consumer. */
    void begin() {
        ConsumerState state = context.state;
        if (isLastPerSubject()) {
            ReadyFilter ready = context.stream.filters().withLasts();
            long last = ready == null ? store.lastSequence() : ready.end();
            long[] list = ready == null ? lastOfSubjects(last) : ready.lasts();
            long first = list.length > 0 ? list[0] : Math.max(last, store.firstSequence()); // as nats-server reports it
            state.start(Math.max(1, first), last);
            context.cursor.moveTo(list, last + 1);
        } else {
            long first = Math.max(1, firstSequence());
            state.start(first, 0);
            context.cursor.moveTo(first);
        }
    }

    /** Resumes from the recovered state. */
    void resume() {
        ConsumerState state = context.state;
        long storedLast = context.store.lastSequence();
        if (state.deliveredConsumer() > 0 && state.deliveredStream() > storedLast) {
            state.lowerCeiling(storedLast);
        }
        if (state.deliveredStream() >= state.skipUntil()) {
            context.cursor.moveTo(Math.max(state.deliveredStream() + 1, 1));
            return;
        }
        context.cursor.moveTo(lastOfSubjects(state.deliveredStream() + 1, state.skipUntil()), state.skipUntil() + 1);
    }

    /** The earliest sequence to continue at: if the purge covered the consumer's whole filter, the first that the purge has left. */
    long afterPurge(byte[] filter, long first) {
        SubjectFilter purged = SubjectFilter.of(filter);
        if (purged.isAll() || !context.filter().isCoveredBy(filter)) {
            return first;
        }
        long left = store.nextMatching(purged, first);
        return left == 0 ? store.lastSequence() + 1 : left;
    }

    boolean isLastPerSubject() {
        return switch (context.config().deliverPolicy()) {
            case LAST_PER_SUBJECT -> context.stream.config().maxMsgsPerSubject() != 1;
            default -> false;
        };
    }

    private long firstSequence() {
        ConsumerConfig config = context.config();
        long first = Math.max(store.firstSequence(), context.stream.purges().emptyBelow());
        long afterLast = store.lastSequence() + 1;
        Instant time = config.optStartTime();
        long wanted = switch (config.deliverPolicy()) {
            case ALL, LAST_PER_SUBJECT -> first;
            case LAST -> lastMatching();
            case NEW -> afterLast;
            case BY_START_SEQUENCE -> config.optStartSeq() < 0 ? Long.MAX_VALUE : config.optStartSeq();
            case BY_START_TIME -> time == null ? first : firstMatchingAfter(time);
        };
        boolean mayWait = config.optStartSeq() != 0;
        return Math.max(mayWait ? wanted : Math.min(wanted, afterLast), first);
    }

    /** nats-server skips the messages of other subjects, unless the first match is the stream's last message. */
    private long firstMatchingAfter(Instant time) {
        long from = store.firstAtOrAfter(nanos(time));
        long match = store.nextMatching(context.filter(), from);
        return match > 0 && match < store.lastSequence() ? match : from;
    }

    private long lastMatching() {
        long last = store.lastSequence();
        long found = context.filter().isAll() ? last : store.lastMatching(context.filter(), last);
        StoredMessage message = new StoredMessage();
        while (store.readSubject(found, message)
                && DelayedSubjects.contain(message)
                && (!store.read(found, message) || context.hides(message))) {
            found = store.lastMatching(context.filter(), found - 1);
        }
        return found;
    }

    static long nanos(Instant time) {
        try {
            return Math.addExact(Math.multiplyExact(time.getEpochSecond(), 1_000_000_000L), time.getNano());
        } catch (ArithmeticException e) {
            return time.getEpochSecond() < 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
        }
    }

    /** The last sequences of the matching subjects as of {@code end}, without those before {@code from}. */
    long[] lastOfSubjects(long from, long end) {
        long[] all = lastOfSubjects(end);
        int at = Arrays.binarySearch(all, from);
        return Arrays.copyOfRange(all, at < 0 ? -at - 1 : at, all.length);
    }

    /** The last sequence of each matching subject up to {@code end}, in ascending order. */
    private long[] lastOfSubjects(long end) {
        LastOfSubjects lasts = new LastOfSubjects(store, context.filter(), end);
        IncrementalTask.finish(lasts);
        return lasts.sorted();
    }
}
