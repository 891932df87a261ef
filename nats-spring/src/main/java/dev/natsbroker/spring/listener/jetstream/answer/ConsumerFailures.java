package dev.natsbroker.spring.listener.jetstream.answer;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import dev.natsbroker.spring.listener.jetstream.RetrySettings;
import dev.natsbroker.spring.listener.jetstream.WrongPartitionException;
import dev.natsbroker.spring.listener.jetstream.answer.FailedMessage.State;
import dev.natsbroker.spring.listener.method.TerminalFailures;
import io.nats.client.Connection;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.impl.AckType;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the failures of one consumer's messages, and decides when the method gets a message that was given up.
 *
 * <p>While such messages stop the consumer, no new message can show that their cause has ended. So one that has used up its attempts gets a
 * <em>trial</em> from time to time. The server may send the chosen one to another instance, so the trial goes to the first that arrives and has
 * not had more trials than the chosen one.
 *
 * <p>Thread-safe.
 */
final class ConsumerFailures {
    private static final Duration BETWEEN_TRIALS = Duration.ofSeconds(30);

    private final List<Class<? extends Throwable>> terminal;
    private final FailedMessages messages;
    private final Supplier<Connection> connection;
    private final NatsClock clock;
    private final Object lock = new Object();
    private volatile Instant consumerCreated = Instant.EPOCH;

    /** Null unless failed messages stop the consumer. Guarded by the lock, like the turn. */
    private @Nullable Long nextTrial;

    private FailedMessages.@Nullable Turn turn;

    ConsumerFailures(
            ListenerSettings settings, FailedMessages messages, Supplier<Connection> connection, NatsClock clock) {
        this.terminal = settings.errorHandler() instanceof RetrySettings retries
                ? retries.terminal()
                : TerminalFailures.DEFAULT;
        this.messages = messages;
        this.connection = connection;
        this.clock = clock;
    }

    void noteRetry(Delivery delivery, Throwable failure, Duration delay) {
        note(delivery, failure, State.RETRYING, delay);
    }

    /** @param retryDelay null if the message is given up */
    void noteKept(Delivery delivery, Throwable failure, @Nullable Duration retryDelay) {
        if (retryDelay != null) {
            noteRetry(delivery, failure, retryDelay);
            return;
        }
        boolean isTerminal = failure instanceof WrongPartitionException || TerminalFailures.contains(terminal, failure);
        note(delivery, failure, isTerminal ? State.TERMINAL : State.EXHAUSTED, FailedMessages.KEPT_DELAY);
    }

    void noteUnsentLetter(Delivery delivery, Throwable failure, Duration delay) {
        note(delivery, failure, State.AWAITING_DEAD_LETTER, delay);
    }

    private void note(Delivery delivery, Throwable failure, State state, Duration delay) {
        messages.note(delivery.message(), failure, state, delay, consumerCreated, clock);
    }

    /** Called with each look at the consumer. A paused listener takes none, so its failed messages stay listed. */
    void follow(ConsumerInfo info, boolean isStopped) {
        consumerCreated = info.getCreationTime().toInstant();
        messages.dropOverdue(info.getStreamName(), clock);
        String ackSubject = nextToTry(info.getStreamName(), isStopped);
        if (ackSubject != null) {
            connection.get().publish(ackSubject, AckType.AckNak.bytes);
        }
    }

    private @Nullable String nextToTry(String stream, boolean isStopped) {
        synchronized (lock) {
            if (!isStopped) {
                nextTrial = null;
                turn = null;
            } else if (nextTrial == null) {
                nextTrial = clock.deadlineAfter(BETWEEN_TRIALS);
            } else if (clock.hasPassed(nextTrial)) {
                // The looks are seconds apart, which must not add to each interval.
                long following = nextTrial + BETWEEN_TRIALS.toNanos();
                nextTrial = clock.hasPassed(following) ? clock.deadlineAfter(BETWEEN_TRIALS) : following;
                turn = messages.nextTurn(stream, clock);
                return turn == null ? null : turn.ackSubject();
            }
            return null;
        }
    }

    /** Whether a message that was given up has its trial now. */
    boolean beginTrial(Delivery delivery) {
        synchronized (lock) {
            if (turn != null && messages.beginTrial(delivery.message(), turn)) {
                turn = null;
                return true;
            }
            return false;
        }
    }
}
