package dev.natsbroker.broker.jetstream.stream.core;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.MissCause;
import dev.natsbroker.broker.jetstream.model.UnknownOutcomeException;
import dev.natsbroker.broker.jetstream.store.IncrementalTask;
import dev.natsbroker.broker.jetstream.store.Purge;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.WritableStore;
import dev.natsbroker.broker.subject.Subjects;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The purges of a stream. A large purge runs in steps while the stream stores and delivers other messages; messages stored after it has
 * started are not affected. Owned by the lane.
 *
 * <p>Meanwhile clients see a stream whose oldest messages are already purged. Consumers are notified when a purge ends; until then
 * {@code num_pending} includes purged messages. A stream with discard policy new still counts the messages that are not yet removed.
 */
public final class StreamPurges {
    private static final byte[] EVERYTHING = {'>'};

    /** One purge, which completes with the number of removed messages. */
    private final class Running extends CompletableFuture<Long> implements IncrementalTask {
        private final Purge purge;
        /** Below this sequence nothing will be left; 0 if something may. */
        private final long emptyBelow;

        private final MissCause cause;

        /** Null after the first step. */
        private byte @Nullable [] unstarted;

        Running(byte[] filter, long below, long keep, MissCause cause) {
            this.unstarted = filter;
            this.cause = cause;
            this.purge = store.beginPurge(filter, below, keep);
            boolean isAll = filter.length == 1 && filter[0] == '>' && keep == 0;
            this.emptyBelow = isAll ? Math.min(below, store.lastSequence() + 1) : 0;
        }

        @Override
        public int step(int work) {
            if (isDone()) {
                return work; // the purge was already completed, or the stream is gone
            }
            try {
                stepCause = cause;
                stepMessages = unstarted == null ? null : fewMessagesOf(unstarted);
                unstarted = null;
                int left = purge.step(work);
                usage.flush();
                commit.removed();
                if (left > 0) {
                    running.remove(this);
                    notified.thenRun(() -> complete(purge.removed()));
                }
                return left;
            } catch (RuntimeException | Error e) {
                running.remove(this);
                completeExceptionally(store.hasFailed() ? new UnknownOutcomeException(commit.failure()) : e);
                return work;
            } finally {
                stepMessages = null;
            }
        }
    }

    /** Counting the messages of this many subjects is one unit of work. */
    private static final int SUBJECTS_OF_A_UNIT = 64;

    /** Up to this many messages of a purged subject are reported one by one. */
    private static final int FEW = 256;

    /** Those reports cannot be spread over several turns, because a consumer may recount in between. */
    private static final int NOTICES_AT_ONCE = 8 * IncrementalTasks.TURN;

    private final StreamContext context;
    private final WritableStore store;
    private final StreamCommit commit;
    private final UsageReport usage;
    private final StreamListeners listeners;
    private final Runnable onBegin;
    private final List<Running> running = new ArrayList<>();
    /** Completes when all consumers were notified of the last purge. */
    private CompletableFuture<Void> notified = CompletableFuture.completedFuture(null);

    /** The cause of the purge whose step runs, in which the store reports its end. */
    private MissCause stepCause = MissCause.PURGE;

    /** The messages that the subject of that purge had before the step, if they were few and nothing has been removed unreported. */
    private long @Nullable [] stepMessages;

    /** @param onBegin runs before each purge */
    public StreamPurges(
            StreamContext context,
            StreamCommit commit,
            UsageReport usage,
            StreamListeners listeners,
            Runnable onBegin) {
        this.context = context;
        this.store = context.store();
        this.commit = commit;
        this.usage = usage;
        this.listeners = listeners;
        this.onBegin = onBegin;
    }

    /**
     * Begins a purge, see {@link dev.natsbroker.broker.jetstream.store.StreamStore#purge}; a short one is done when this returns. The future is
     * completed on the lane.
     */
    public CompletableFuture<Long> begin(byte[] filter, long below, long keep, MissCause cause) {
        onBegin.run();
        listeners.purgeBegins();
        Running purge = new Running(filter, below, keep, cause);
        running.add(purge);
        context.services().work().begin(purge);
        return purge;
    }

    /** See {@link StreamListener#beforePurge}. */
    public void announce(byte[] filter, long below) {
        listeners.mayOverlap(SubjectFilter.of(filter)).forEach(listener -> listener.beforePurge(filter, below));
    }

    /** Begins a purge of all current messages. */
    public CompletableFuture<Long> beginAll() {
        return begin(EVERYTHING, store.lastSequence() + 1, 0, MissCause.PURGE);
    }

    private long @Nullable [] fewMessagesOf(byte[] filter) {
        if (running.size() > 1
                || !notified.isDone()
                || listeners.isEmpty()
                || Subjects.hasWildcard(filter, 0, filter.length)
                || store.countOf(filter, 0, filter.length) > FEW) {
            return null;
        }
        SubjectFilter subject = SubjectFilter.of(filter);
        return LongStream.iterate(
                        store.nextMatching(subject, store.firstSequence()),
                        sequence -> sequence > 0,
                        sequence -> store.nextMatching(subject, sequence + 1))
                .toArray();
    }

    /** Notifies the consumers of a completed purge. Unless its messages are known, each recounts its pending ones, which is done in steps. */
    public void notifyConsumers(byte[] filter, long from, long to) {
        List<StreamListener> consumers = listeners.mayOverlap(SubjectFilter.of(filter));
        long[] removed = stepMessages == null
                ? new long[0]
                : LongStream.of(stepMessages).filter(each -> !store.has(each)).toArray();
        stepMessages = null;
        if (removed.length > 0 && (long) removed.length * consumers.size() <= NOTICES_AT_ONCE) {
            consumers.forEach(consumer -> consumer.purgedFew(filter, removed, store.firstSequence(), stepCause));
            return;
        }
        int cost = 1 + (int) Math.min(IncrementalTasks.TURN, store.subjectCount() / SUBJECTS_OF_A_UNIT);
        CompletableFuture<Void> done = new CompletableFuture<>();
        notified = done;
        MissCause cause = stepCause;
        int[] next = {0};
        context.services().work().begin(work -> {
            int left = work;
            boolean isMore = false;
            try {
                for (; left > 0 && next[0] < consumers.size(); left -= cost) {
                    consumers.get(next[0]++).purged(filter, from, to, store.firstSequence(), cause);
                }
                isMore = next[0] < consumers.size();
            } finally {
                if (!isMore) {
                    done.complete(null);
                }
            }
            return isMore ? 0 : Math.max(1, left);
        });
    }

    /** Moves consumers to the stream's first sequence after a purge that removed nothing. */
    public void purgedNothing() {
        listeners.purged(EVERYTHING, 0, store.lastSequence(), store.firstSequence());
    }

    /** Whether a purge is in progress. */
    public boolean isRunning() {
        return !running.isEmpty();
    }

    /** Everything before this sequence is being purged, or was purged: a new consumer must skip it. */
    public long emptyBelow() {
        long below = 0;
        for (int i = 0; i < running.size(); i++) {
            below = Math.max(below, running.get(i).emptyBelow);
        }
        return below;
    }

    /** Ends all purges: those of a {@code deleted} stream are canceled, others are finished. */
    public void stop(boolean deleted) {
        for (Running purge : List.copyOf(running)) {
            if (deleted) {
                purge.completeExceptionally(JetStreamError.STREAM_NOT_FOUND.toException());
            } else {
                IncrementalTask.finish(purge);
            }
        }
        running.clear();
    }
}
