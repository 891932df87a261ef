package dev.natsbroker.spring.listener.jetstream.answer;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.client.pull.PackedMessage;
import dev.natsbroker.spring.listener.jetstream.answer.FailedMessage.State;
import dev.natsbroker.spring.listener.jetstream.deadletter.FailureCause;
import io.nats.client.Message;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the failed messages of a listener that will be redelivered: the number of attempts, the last failure, and the cause if a message is not
 * to reach the handler again.
 *
 * <p>Design note: the server counts deliveries, including those that never reached a handler because the listener was paused or stopped, and
 * cannot store an attempt count. So each listener keeps its own, from its first start until the process ends.
 *
 * <p>Thread-safe.
 */
public final class FailedMessages {
    /** After this, a message comes again that has failed for good but must stay in its stream. */
    public static final Duration KEPT_DELAY = Duration.ofMinutes(1);

    /** How late a message may come again. After that, another instance has taken it, or it was deleted. */
    private static final Duration KEPT_MARGIN = Duration.ofSeconds(30);

    /** Above the usual max ack pending of a consumer; the count of an evicted message starts over. */
    private static final int REMEMBERED_MAX = 100_000;

    private final Object lock = new Object();

    /** Ordered by last failure, oldest first. Guarded by the lock, as are its values. */
    private final Map<Id, Failed> messages = new LinkedHashMap<>();

    /** So that listeners without failures need no lock. */
    private volatile boolean empty = true;

    /** The latest timestamp of a message that has ever been here since it was last empty. Changed under the lock. */
    private volatile long newestNanos = Long.MIN_VALUE;

    private volatile Observer observer = new Observer() {};

    /** Called by the listener's threads, so it must not block. */
    public interface Observer {
        default void failed(String stream, State state) {}

        /** A message has succeeded in its trial. */
        default void recovered() {}
    }

    /** Identifies a stream message; the timestamp distinguishes it from a message of a recreated stream. */
    private record Id(String stream, long sequence, Instant stored) {
        static Id of(Message message) {
            return new Id(
                    message.metaData().getStream(),
                    message.metaData().streamSequence(),
                    message.metaData().timestamp().toInstant());
        }
    }

    /** The state of a message that awaits redelivery. */
    private static final class Failed {
        /** Failed handler invocations. */
        int calls;

        int trials;
        boolean isOnTrial;

        /** Why it was given up; null if the handler is to be retried. */
        @Nullable
        Throwable cause;

        /** Until when it counts as kept for want of a dead letter subject; null if it is not kept. */
        @Nullable
        Long keptUntil;

        /** The cause from before it got new attempts. */
        @Nullable
        Throwable formerCause;

        @Nullable
        FailedMessage last;

        /** Whether it should have come again long ago, so that it is no longer listed. */
        boolean isOverdue;

        /** When the delay of its last nak ends. */
        long due;

        boolean isExhaustedIn(String stream) {
            return cause != null
                    && last != null
                    && last.state() == State.EXHAUSTED
                    && last.stream().equals(stream);
        }
    }

    /**
     * Whose turn it is for a trial.
     *
     * @param trials how many a message may have had
     * @param ackSubject that of such a message, whose delay is to be ended; null if they are all due anyway
     */
    record Turn(int trials, @Nullable String ackSubject) {}

    public void setObserver(Observer observer) {
        this.observer = observer;
    }

    /** Records a handler failure; returns the number of failures so far. */
    public int countCall(Message message) {
        synchronized (lock) {
            return ++touch(message).calls;
        }
    }

    /** The number of handler failures so far. */
    public int callsOf(Message message) {
        synchronized (lock) {
            Failed failed = messages.get(Id.of(message));
            return failed == null ? 0 : failed.calls;
        }
    }

    /** Records a failure to publish the dead letter, the only step that remains. */
    public void awaitLetter(Message message, Throwable cause) {
        synchronized (lock) {
            Failed failed = touch(message);
            failed.cause = cause;
            failed.keptUntil = null;
        }
    }

    /**
     * Records that a message stays unacknowledged after its attempts, and comes again after {@code delay}.
     *
     * @param cause why it must not reach the handler again; null if it is to
     * @return whether it was not kept before
     */
    @SuppressWarnings("ReferenceEquality") // a message that was given up comes again with the same exception
    public boolean keep(Message message, @Nullable Throwable cause, Duration delay, NatsClock clock) {
        long until = clock.deadlineAfter(delay.plus(KEPT_MARGIN));
        synchronized (lock) {
            Failed failed = touch(message);
            boolean isNew = failed.keptUntil == null;
            // It can get new attempts while a thread is already about to keep it again.
            failed.cause = failed.calls == 0 && cause == failed.formerCause ? null : cause;
            failed.isOnTrial = false;
            failed.keptUntil = until;
            return isNew;
        }
    }

    /** Records the failure for which a message is about to be returned with a delay. */
    @SuppressWarnings("ReferenceEquality") // a message that was given up comes again with the same exception
    void note(Message message, Throwable failure, State state, Duration delay, Instant consumer, NatsClock clock) {
        Id id = Id.of(message);
        FailureCause cause = FailureCause.of(failure);
        synchronized (lock) {
            Failed failed = touch(message);
            Instant time = failed.cause == failure && failed.last != null ? failed.last.failed() : Instant.now();
            failed.due = clock.deadlineAfter(delay);
            failed.isOverdue = false;
            failed.last = new FailedMessage(
                    id.stream,
                    id.sequence,
                    message.getSubject(),
                    id.stored,
                    consumer,
                    message.getReplyTo(),
                    PackedMessage.deliveriesOf(message),
                    failed.calls,
                    state,
                    cause,
                    time,
                    delay);
        }
        observer.failed(id.stream, state);
    }

    public boolean wasKept(Message message) {
        synchronized (lock) {
            Failed failed = messages.get(Id.of(message));
            return failed != null && failed.keptUntil != null;
        }
    }

    /** The number of messages that were {@linkplain #keep kept} lately, in the streams that match. */
    public long countKept(Predicate<String> streams, NatsClock clock) {
        synchronized (lock) {
            return messages.entrySet().stream()
                    .filter(each -> streams.test(each.getKey().stream))
                    .map(each -> each.getValue().keptUntil)
                    .filter(until -> until != null && !clock.hasPassed(until))
                    .count();
        }
    }

    /** The state of a message, which becomes the newest. Called under the lock. */
    private Failed touch(Message message) {
        Id id = Id.of(message);
        Failed failed = Objects.requireNonNullElseGet(messages.remove(id), Failed::new);
        messages.put(id, failed);
        if (messages.size() > REMEMBERED_MAX) {
            messages.remove(messages.keySet().iterator().next());
        }
        long stored = PackedMessage.timeNanosOf(message);
        newestNanos = empty ? stored : Math.max(newestNanos, stored);
        empty = false;
        return failed;
    }

    /** False if the message has certainly not failed. Takes no lock, however long another one stays here. */
    private boolean mayContain(Message message) {
        return !empty && PackedMessage.timeNanosOf(message) <= newestNanos;
    }

    /** Returns the cause if the message was given up and must not reach a handler again; null otherwise. */
    @Nullable
    public Throwable causeOf(Message message) {
        if (!mayContain(message)) {
            return null;
        }
        synchronized (lock) {
            Failed found = messages.get(Id.of(message));
            return found == null ? null : found.cause;
        }
    }

    /** Among the exhausted messages of a stream, those with the fewest trials have their turn, the newest first. Null if there is none. */
    @Nullable
    Turn nextTurn(String stream, NatsClock clock) {
        long now = clock.nanoTime();
        synchronized (lock) {
            Failed next = messages.values().stream()
                    .filter(each -> each.isExhaustedIn(stream) && !each.isOverdue)
                    .min(Comparator.comparing((Failed each) -> each.due - now <= 0)
                            .thenComparingInt(each -> each.trials)
                            .thenComparingLong(
                                    each -> -Objects.requireNonNull(each.last).sequence()))
                    .orElse(null);
            if (next == null) {
                return null;
            }
            if (next.due - now <= 0) {
                return new Turn(next.trials, null);
            }
            next.due = now;
            return new Turn(next.trials, Objects.requireNonNull(next.last).ackSubject());
        }
    }

    /** Lets the handler have an exhausted message once, if it is its turn; returns whether it is. */
    boolean beginTrial(Message message, Turn turn) {
        Id id = Id.of(message);
        synchronized (lock) {
            Failed failed = messages.get(id);
            if (failed == null || !failed.isExhaustedIn(id.stream) || failed.trials > turn.trials) {
                return false;
            }
            failed.trials++;
            failed.isOnTrial = true;
            failed.cause = null;
            return true;
        }
    }

    /** Stops listing the messages of a stream that should have come again long ago. Their attempts still count. */
    void dropOverdue(String stream, NatsClock clock) {
        long overdue = clock.nanoTime() - KEPT_MARGIN.toNanos();
        synchronized (lock) {
            messages.forEach((id, failed) -> {
                if (failed.due - overdue < 0 && id.stream.equals(stream)) {
                    failed.isOverdue = true;
                    // One that was given up may still come, and must be found when it is to get new attempts.
                    failed.last = failed.cause == null ? null : failed.last;
                }
            });
        }
    }

    /** The last failures that match. */
    public List<FailedMessage> find(Predicate<FailedMessage> wanted, NatsClock clock) {
        return select(wanted, false, clock);
    }

    /** Gives the messages that match all their attempts again, and returns their last failures. The caller is to end their delays. */
    public List<FailedMessage> renew(Predicate<FailedMessage> wanted, NatsClock clock) {
        return select(wanted, true, clock);
    }

    private List<FailedMessage> select(Predicate<FailedMessage> wanted, boolean renews, NatsClock clock) {
        List<FailedMessage> found = new ArrayList<>();
        synchronized (lock) {
            for (Map.Entry<Id, Failed> each : messages.entrySet()) {
                Failed failed = each.getValue();
                FailedMessage last = failed.last;
                if (last != null && wanted.test(last)) {
                    if (!failed.isOverdue) {
                        found.add(last.with(last.state(), failed.calls, clock.timeUntil(failed.due)));
                    }
                    if (renews) {
                        each.setValue(renewed(failed, last, clock));
                    }
                }
            }
        }
        return found;
    }

    private static Failed renewed(Failed before, FailedMessage last, NatsClock clock) {
        Failed fresh = new Failed();
        fresh.formerCause = before.cause;
        fresh.isOverdue = before.isOverdue;
        fresh.last = last.with(State.RETRYING, 0, Duration.ZERO);
        fresh.due = clock.nanoTime();
        return fresh;
    }

    /** Discards the state of all messages, so that each has all its attempts again. */
    public void clear() {
        synchronized (lock) {
            messages.clear();
            empty = true;
        }
    }

    void succeeded(Message message) {
        Failed failed = mayContain(message) ? remove(Id.of(message)) : null;
        if (failed != null && failed.isOnTrial) {
            observer.recovered();
        }
    }

    /** Discards the state of a message that will not be redelivered. */
    public void forget(Message message) {
        if (mayContain(message)) {
            remove(Id.of(message));
        }
    }

    /** The same for a message that an operator has ended. */
    public void forget(String stream, long sequence, Instant stored) {
        remove(new Id(stream, sequence, stored));
    }

    private @Nullable Failed remove(Id id) {
        synchronized (lock) {
            Failed failed = messages.remove(id);
            empty = messages.isEmpty();
            return failed;
        }
    }
}
