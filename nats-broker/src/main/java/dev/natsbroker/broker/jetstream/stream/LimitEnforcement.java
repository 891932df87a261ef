package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.jetstream.model.DiscardPolicy;
import dev.natsbroker.broker.jetstream.model.MissCause;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.IncrementalTask;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.SubjectListing;
import dev.natsbroker.broker.jetstream.store.WritableStore;
import dev.natsbroker.broker.jetstream.stream.core.IncrementalTasks;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.core.StreamListeners;
import dev.natsbroker.broker.jetstream.stream.core.UsageReport;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Enforces a stream's limits by removing old messages after each stored message, and when limits are lowered. Many messages are removed in
 * steps; meanwhile the stream accepts new ones, and exceeds its limits for some milliseconds. Owned by the lane.
 */
final class LimitEnforcement {
    /** The maximum number of messages that one new message removes synchronously. */
    private static final int AT_ONCE = 64;
    /** While the stream exceeds its limits, each new message removes two, so that it shrinks at any publish rate. */
    private static final int TAKEN_ALONG = 2;

    /** The cost of removing a message from the middle, relative to removing the oldest. */
    private static final int COST = 4;

    private final StreamContext context;
    private final WritableStore store;
    private final StreamListeners listeners;
    private final UsageReport usage;

    /** Null until a mirror reaches a limit. */
    private @Nullable WaitingCopies waitingCopies;

    private CompletableFuture<Void> enforced = CompletableFuture.completedFuture(null);

    LimitEnforcement(StreamContext context, StreamListeners listeners, UsageReport usage) {
        this.context = context;
        this.store = context.store();
        this.listeners = listeners;
        this.usage = usage;
    }

    /** Enforces the per-subject limit, then the stream's limits, after a message was stored. */
    void stored(NewMessage message) {
        if (waitingCopies != null) {
            waitingCopies.stored(message);
        }
        boolean isWithinSubjectLimit = replaceInSubject(message);
        enforceAfter(1, isWithinSubjectLimit);
    }

    /** Enforces the per-subject limit after a message was stored; returns whether its subject is within the limit now. */
    boolean replaceInSubject(NewMessage message) {
        long max = context.config().maxMsgsPerSubject();
        return max <= 0
                || enforceSubject(max, message.subject, message.subjectOffset, message.subjectLength, budget()) > 0;
    }

    /** Enforces the stream's limits after a batch, whose messages have all {@linkplain #replaceInSubject replaced} their predecessors. */
    void storedBatch(int messages) {
        enforceAfter(messages, true);
    }

    private void enforceAfter(int messages, boolean areWithinSubjectLimit) {
        boolean isDone = enforceTotals((int) Math.min(Integer.MAX_VALUE, (long) messages * budget())) > 0;
        if (!(isDone && areWithinSubjectLimit) && enforced.isDone()) {
            begin(new Enforcement(context.config().maxMsgsPerSubject() > 0));
        }
    }

    private int budget() {
        return enforced.isDone() ? AT_ONCE : TAKEN_ALONG * listeners.removalCost();
    }

    /** Completes when the stream is within its current limits. */
    CompletableFuture<Void> enforced() {
        return enforced;
    }

    private void begin(Enforcement work) {
        enforced = work.done;
        context.services().work().begin(work);
    }

    /** Enforces the limit of one subject; returns the unused budget, 0 if there is more to do. */
    private int enforceSubject(long max, byte[] subject, int offset, int length, int work) {
        int left = work;
        for (long excess = store.countOf(subject, offset, length) - max; excess > 0; excess--) {
            if (left <= 0) {
                return 0;
            }
            long oldest = store.firstOf(subject, offset, length);
            if (!listeners.removeMessage(context, oldest, false, MissCause.MAX_MSGS_PER_SUBJECT)) {
                break;
            }
            left -= listeners.removalCost();
        }
        return Math.max(1, left);
    }

    /** Enforces the limits of the whole stream. With discard policy new, nothing is removed. */
    private int enforceTotals(int work) {
        StreamConfig config = context.config();
        int left = work;
        while (config.discard() == DiscardPolicy.OLD && isBeyond(config, store)) {
            if (left <= 0) {
                return 0;
            }
            MissCause cause = hasTooMany(config, store) ? MissCause.MAX_MSGS : MissCause.MAX_BYTES;
            if (!listeners.removeMessage(context, nextToRemove(config), false, cause)) {
                break;
            }
            left -= listeners.removalCost();
        }
        return Math.max(1, left);
    }

    /** A mirror gives up its waiting delayed messages first: they arrive again when they are due, and the others do not. */
    private long nextToRemove(StreamConfig config) {
        if (config.mirror() == null) {
            return store.firstSequence();
        }
        if (waitingCopies == null) {
            waitingCopies = new WaitingCopies(store);
        }
        long waiting = waitingCopies.oldest();
        return waiting > 0 ? waiting : store.firstSequence();
    }

    private static boolean hasTooMany(StreamConfig config, WritableStore store) {
        return config.maxMsgs() > 0 && store.messages() > config.maxMsgs();
    }

    private static boolean isBeyond(StreamConfig config, WritableStore store) {
        return store.messages() > 0
                && (hasTooMany(config, store) || config.maxBytes() > 0 && store.bytes() > config.maxBytes());
    }

    /** Applies a changed configuration. */
    void updated(StreamConfig before) {
        long max = context.config().maxMsgsPerSubject();
        begin(new Enforcement(max > 0 && (before.maxMsgsPerSubject() <= 0 || max < before.maxMsgsPerSubject())));
    }

    /**
     * Completes the removals that a crash may have left undone after a message or a configuration change, in the order of {@link #stored}.
     * Synchronous, because the next stored message must not evict messages that would have stayed.
     */
    void recover() {
        if (context.config().maxMsgsPerSubject() > 0) {
            IncrementalTask.finish(new Subjects());
        }
        enforceTotals(Integer.MAX_VALUE);
        usage.flush();
    }

    /** Removes the messages that exceed the per-subject limit. */
    private final class Subjects implements IncrementalTask {
        private final Deque<byte[]> beyond = new ArrayDeque<>();
        private final SubjectListing subjects = store.listSubjects(SubjectFilter.ALL);
        private boolean isAtEnd;

        @Override
        public int step(int work) {
            int left = work;
            while (left > 0) {
                byte[] subject = beyond.peek();
                if (subject == null) {
                    if (isAtEnd) {
                        return left;
                    }
                    left -= look(left);
                } else {
                    left = trim(subject, left);
                    if (left > 0) {
                        beyond.remove();
                    }
                }
            }
            return 0;
        }

        private int trim(byte[] subject, int work) {
            long max = context.config().maxMsgsPerSubject();
            long left = max <= 0 ? work : enforceSubject(max, subject, 0, subject.length, work / COST + 1);
            return (int) Math.min(work, left * COST);
        }

        /** Examines some subjects; returns the work done. */
        private int look(int work) {
            int looks = Math.min(work, IncrementalTasks.TURN);
            long max = context.config().maxMsgsPerSubject();
            isAtEnd = !store.maySubjectExceed(max)
                    || !subjects.next(looks, (subject, offset, length, count, first, last) -> {
                        if (count > max) {
                            beyond.add(Arrays.copyOfRange(subject, offset, offset + length));
                        }
                        return true;
                    });

            return looks;
        }
    }

    /** Brings the stream within its limits, as they are at each step. */
    private final class Enforcement implements IncrementalTask {
        private final CompletableFuture<Void> done = new CompletableFuture<>();
        private final Subjects subjects = new Subjects();
        private final boolean withSubjects;

        Enforcement(boolean withSubjects) {
            this.withSubjects = withSubjects;
        }

        @Override
        public int step(int work) {
            int left = work;
            try {
                if (!context.isClosed() && !store.hasFailed()) {
                    left = enforceTotals(work);
                    left = left > 0 && withSubjects ? subjects.step(left) : left;
                    usage.flush();
                }
            } finally {
                if (left > 0) {
                    done.complete(null);
                }
            }
            return left;
        }
    }
}
