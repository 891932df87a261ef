package dev.natsbroker.spring.listener.jetstream.answer;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.client.pull.PackedMessage;
import io.nats.client.Message;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the failed messages of a listener that will be redelivered: the number of attempts, and the cause if a message is to be
 * dead-lettered.
 *
 * <p>Design note: the server counts deliveries, including those that never reached a handler because the listener was paused or stopped, and
 * cannot store an attempt count. So each listener keeps its own, from its first start until the process ends.
 *
 * <p>Thread-safe.
 */
public final class FailedMessages {
    /** After this, a message comes again that has failed for good but must stay in its stream. */
    public static final Duration KEPT_DELAY = Duration.ofMinutes(1);

    /** How late a kept message may come again. After that, another instance has taken it, or it was deleted. */
    private static final Duration KEPT_MARGIN = Duration.ofSeconds(30);

    /** Above the usual max ack pending of a consumer; the count of an evicted message starts over. */
    private static final int REMEMBERED_MAX = 100_000;

    private final Object lock = new Object();

    /** Ordered by last failure, oldest first. Guarded by the lock. */
    private final Map<Id, Failed> messages = new LinkedHashMap<>();

    /** So that listeners without failures need no lock. */
    private volatile boolean empty = true;

    /** The latest timestamp of a message that has ever been here since it was last empty. Changed under the lock. */
    private volatile long newestNanos = Long.MIN_VALUE;

    /** Identifies a stream message; the timestamp distinguishes it from a message of a recreated stream. */
    private record Id(String stream, long sequence, ZonedDateTime stored) {
        static Id of(Message message) {
            return new Id(
                    message.metaData().getStream(),
                    message.metaData().streamSequence(),
                    message.metaData().timestamp());
        }
    }

    /**
     * The state of a message that awaits redelivery.
     *
     * @param calls number of failed handler invocations
     * @param cause the cause of its pending dead letter; null if the handler is to be retried
     * @param letters number of failed attempts to publish the dead letter
     * @param keptUntil until when it counts as kept for want of a dead letter subject; null if it is not kept
     */
    record Failed(
            int calls,
            @Nullable Throwable cause,
            int letters,
            @Nullable Long keptUntil) {
        private static final Failed NEVER = new Failed(0, null, 0, null);

        boolean isKept(NatsClock clock) {
            return keptUntil != null && !clock.hasPassed(keptUntil);
        }
    }

    /** Records a handler failure; returns the number of failures so far. */
    public int countCall(Message message) {
        return change(message, before -> new Failed(before.calls + 1, before.cause, before.letters, before.keptUntil))
                .calls;
    }

    /** The number of handler failures so far. */
    public int callsOf(Message message) {
        synchronized (lock) {
            return messages.getOrDefault(Id.of(message), Failed.NEVER).calls;
        }
    }

    /** Records a failure to publish the dead letter, the only step that remains; returns the number of such failures so far. */
    public int countLetter(Message message, Throwable cause) {
        return change(message, before -> new Failed(before.calls, cause, before.letters + 1, null)).letters;
    }

    /**
     * Records that a message stays unacknowledged after its attempts, and comes again after {@code delay}.
     *
     * @param cause why it must not reach the handler again; null if it is to
     * @return whether it was not kept before
     */
    public boolean keep(Message message, @Nullable Throwable cause, Duration delay, NatsClock clock) {
        long until = clock.deadlineAfter(delay.plus(KEPT_MARGIN));
        synchronized (lock) {
            boolean isNew = messages.getOrDefault(Id.of(message), Failed.NEVER).keptUntil == null;
            change(message, before -> new Failed(before.calls, cause, before.letters, until));
            return isNew;
        }
    }

    public boolean wasKept(Message message) {
        synchronized (lock) {
            return messages.getOrDefault(Id.of(message), Failed.NEVER).keptUntil != null;
        }
    }

    /** The number of messages that were {@linkplain #keep kept} lately, in the streams that match. */
    public long countKept(Predicate<String> streams, NatsClock clock) {
        synchronized (lock) {
            return messages.entrySet().stream()
                    .filter(each -> streams.test(each.getKey().stream)
                            && each.getValue().isKept(clock))
                    .count();
        }
    }

    private Failed change(Message message, UnaryOperator<Failed> change) {
        Id id = Id.of(message);
        synchronized (lock) {
            Failed before = messages.remove(id);
            Failed after = change.apply(before == null ? Failed.NEVER : before);
            messages.put(id, after);
            if (messages.size() > REMEMBERED_MAX) {
                messages.remove(messages.keySet().iterator().next());
            }
            long stored = PackedMessage.timeNanosOf(message);
            newestNanos = empty ? stored : Math.max(newestNanos, stored);
            empty = false;
            return after;
        }
    }

    /** False if the message has certainly not failed. Takes no lock, however long another one stays here. */
    private boolean mayContain(Message message) {
        return !empty && PackedMessage.timeNanosOf(message) <= newestNanos;
    }

    /** Returns the cause if the message only awaits dead-lettering and must not reach a handler again; null otherwise. */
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

    /** Discards the state of all messages, so that each has all its attempts again. */
    public void clear() {
        synchronized (lock) {
            messages.clear();
            empty = true;
        }
    }

    /** Discards the state of a message that will not be redelivered. */
    public void forget(Message message) {
        if (!mayContain(message)) {
            return;
        }
        synchronized (lock) {
            messages.remove(Id.of(message));
            empty = messages.isEmpty();
        }
    }
}
