package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.listener.jetstream.consumer.MessageKeyOrder;
import dev.natsbroker.spring.listener.jetstream.deadletter.DeadLetter;
import dev.natsbroker.spring.listener.jetstream.deadletter.DeadLetterPart;
import dev.natsbroker.spring.listener.jetstream.deadletter.DeadLetterSender;
import dev.natsbroker.spring.listener.jetstream.deadletter.ServerDeadLetters;
import dev.natsbroker.spring.listener.jetstream.handling.Counters;
import dev.natsbroker.spring.listener.jetstream.handling.Delivery;
import dev.natsbroker.spring.listener.jetstream.handling.FailedMessages;
import dev.natsbroker.spring.listener.jetstream.handling.TerminalFailures;
import dev.natsbroker.spring.listener.jetstream.handling.UnsentProblem;
import dev.natsbroker.spring.listener.jetstream.outbound.UnsentResultException;
import dev.natsbroker.spring.support.CopiedHeaders;
import io.nats.client.Connection;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.support.JsonValueUtils;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Applies the error handler's decision to a failed delivery. Thread-safe; publishing a dead letter blocks. */
final class Failures {
    static final String REMEDY = "Remove the cause, set a dead letter subject, or delete those messages";

    private static final Logger log = OneLineLogger.of(Failures.class);

    private static final List<Class<? extends Throwable>> RETRY_LATER = List.of(RetryLaterException.class);

    private final String listener;
    private final JetStreamErrorHandler errorHandler;
    private final Duration retryInterval;
    private final @Nullable DeadLetterSender deadLetters;
    private final ServerDeadLetters server;
    private final boolean acknowledged;
    private final boolean skipsFailed;
    private final Supplier<Connection> connection;
    private final Counters counters;
    private final FailedMessages messages;
    private final UnsentProblem unsent;
    private final NatsClock clock;

    /** Why the consumer delivered no new messages at the last look; null if it did. */
    private volatile @Nullable String standstill;

    /** The consumer's max deliver; 0 or less for no limit. Set when the consumer is known. */
    private volatile long maxDeliver;
    /** Whether the stream deletes a message that is terminated. Set when the stream is known. */
    private volatile boolean deletesTerminated;

    Failures(
            ListenerSettings settings,
            @Nullable DeadLetterSender deadLetters,
            ServerDeadLetters server,
            boolean acknowledged,
            Supplier<Connection> connection,
            Counters counters,
            FailedMessages messages,
            NatsClock clock) {
        this.listener = settings.id();
        this.errorHandler = settings.errorHandler();
        this.retryInterval = settings.retryInterval();
        this.deadLetters = deadLetters;
        this.server = server;
        this.acknowledged = acknowledged;
        this.skipsFailed = settings.skipsFailed();
        this.clock = clock;
        this.connection = connection;
        this.counters = counters;
        this.messages = messages;
        this.unsent = new UnsentProblem(clock, retryInterval);
    }

    @Nullable
    String problem() {
        String own = unsent.text();
        return own == null ? server.problem() : own;
    }

    @Nullable
    String standstill() {
        return standstill;
    }

    /** The messages of a stream that stay unacknowledged after their attempts. */
    long countKept(String stream) {
        return messages.countKept(stream::equals, clock);
    }

    boolean wasKept(Delivery delivery) {
        return messages.wasKept(delivery.message());
    }

    /** Called with each look at the consumer, to notice when kept messages stop it. */
    void follow(ConsumerInfo info) {
        long limit = MessageKeyOrder.maxAckPendingOf(info.getConsumerConfiguration());
        long pending = info.getNumAckPending();
        long deferred = JsonValueUtils.readLong(info.getJv(), "num_deferred", 0);
        boolean isFull = limit > 0 && Math.max(pending, deferred) >= limit && pending > 0 && info.getNumPending() > 0;
        long kept = isFull ? countKept(info.getStreamName()) : 0;
        // A busy consumer is full too, but not only of messages that come again. Other instances keep some of those.
        standstill = kept > 0 && Math.max(kept, info.getRedelivered()) >= pending
                ? "Its consumer has stopped at max-ack-pending, because " + pending
                        + " failed messages stay unacknowledged. " + REMEDY
                : null;
    }

    void setMaxDeliver(long value) {
        this.maxDeliver = value;
    }

    void setRetention(RetentionPolicy retention) {
        this.deletesTerminated = retention != RetentionPolicy.Limits;
    }

    /** Whether the server is known to store a dead letter for a terminated message. */
    boolean serverDeadLettersTerminated() {
        return server.wereInForce();
    }

    boolean areDeliveriesLimited() {
        return maxDeliver > 0;
    }

    /** Whether this is the last delivery, regardless of how it is acknowledged. */
    boolean isLast(Delivery delivery) {
        return areDeliveriesLimited() && delivery.deliveries() >= maxDeliver;
    }

    /** The handler of {@code delivery} returned. */
    void succeeded(Delivery delivery) {
        unsent.forget(delivery);
        messages.forget(delivery.message());
    }

    /** The handler of {@code delivery} threw {@code failure}. */
    void failed(Delivery delivery, Throwable failure) {
        counters.failed.increment();
        if (delivery.isSettled()) {
            log.error("Listener '{}' failed after it had settled {}", listener, delivery, failure);
            return;
        }
        if (failure.getCause() instanceof UnsentResultException reason) {
            unsent.note(delivery, "result", reason);
        }
        settle(delivery, failure, action(delivery, failure));
    }

    /**
     * Retries publishing the dead letter of a message that was redelivered only for that purpose.
     *
     * @return false if the message is to be passed to the handler
     */
    boolean giveUpAgain(Delivery delivery) {
        Throwable cause = messages.causeOf(delivery.message());
        if (cause == null) {
            return false;
        }
        settle(delivery, cause, new ErrorAction.DeadLetter());
        return true;
    }

    private ErrorAction action(Delivery delivery, Throwable failure) {
        if (!acknowledged) {
            return new ErrorAction.DeadLetter();
        }
        if (TerminalFailures.contains(RETRY_LATER, failure)) {
            return isLast(delivery) ? new ErrorAction.DeadLetter() : new ErrorAction.Retry(retryInterval);
        }
        int calls = messages.countCall(delivery.message());
        try {
            ErrorAction action = errorHandler.onFailure(CopiedHeaders.mark(delivery.message()), failure, calls);
            boolean givesUp = action == null || (action instanceof ErrorAction.Retry && isLast(delivery));
            return givesUp ? new ErrorAction.DeadLetter() : action;
        } catch (Throwable e) { // including errors: the thread must survive
            log.error("The error handler of listener '{}' failed on {}", listener, delivery, e);
            return new ErrorAction.Retry(retryInterval);
        }
    }

    private void settle(Delivery delivery, Throwable failure, ErrorAction action) {
        try {
            switch (action) {
                case ErrorAction.Retry retry -> retry(delivery, failure, retry.delay());
                case ErrorAction.Discard discard -> {
                    log.info("Listener '{}' discards {}: {}", listener, delivery, discard.reason());
                    end(delivery, discard.reason());
                }
                case ErrorAction.DeadLetter _ ->
                    giveUp(delivery, failure, () -> giveUpWithoutDeadLetter(delivery, failure));
            }
        } catch (RuntimeException e) {
            log.warn("Listener '{}' could not settle {}; it is redelivered after its ack wait", listener, delivery, e);
        }
    }

    private void retry(Delivery delivery, Throwable failure, Duration delay) {
        log.warn(
                "Listener '{}' failed on {} (delivery {}), which is redelivered after {}: {}",
                listener,
                delivery,
                delivery.deliveries(),
                delay,
                failure.toString());
        log.debug("Failure on {}", delivery, failure);
        delivery.nak(delay);
    }

    private void end(Delivery delivery, String reason) {
        unsent.forget(delivery);
        delivery.term(reason);
        messages.forget(delivery.message());
    }

    /** @param otherwise what to do if there is no dead letter subject */
    void giveUp(Delivery delivery, Throwable failure, Runnable otherwise) {
        DeadLetter letter = DeadLetter.of(delivery.message(), failure);
        try {
            if (isForServer(letter)) {
                countDeadLetter(delivery, failure);
                unsent.forget(delivery);
                delivery.sendTerm(letter.termReason());
                messages.forget(delivery.message());
            } else if (deadLetters != null) {
                deadLetters.publish(connection.get(), letter);
                countDeadLetter(delivery, failure);
                end(delivery, "dead letter: " + failure); // by these words the server accepts it in a redrive
            } else {
                otherwise.run();
            }
        } catch (NatsException e) {
            keep(delivery, failure, e);
        }
    }

    private boolean isForServer(DeadLetter letter) {
        if (deadLetters == null) {
            return server.wereInForce() && server.areInForce();
        }
        // Only the listener can split a dead letter.
        return acknowledged
                && server.areInForce()
                && DeadLetterPart.fitsWhole(letter, connection.get().getMaxPayload());
    }

    private void countDeadLetter(Delivery delivery, Throwable failure) {
        counters.deadLettered.increment();
        log.error(
                "Listener '{}' dead-lettered {} after delivery {}", listener, delivery, delivery.deliveries(), failure);
    }

    private void giveUpWithoutDeadLetter(Delivery delivery, Throwable failure) {
        // After the last delivery, the server would not keep it pending either.
        boolean isSkipped = skipsFailed || isLast(delivery);
        if (acknowledged && (!isSkipped || deletesTerminated || failure instanceof WrongPartitionException)) {
            boolean mayRetry = !isSkipped && !(failure instanceof WrongPartitionException);
            leaveInStream(delivery, failure, mayRetry ? errorHandler.delayWithoutDeadLetters(failure) : null);
            return;
        }
        log.error(
                "Listener '{}' gives up on {} after delivery {}; there is no dead letter subject, so it is not redelivered",
                listener,
                delivery,
                delivery.deliveries(),
                failure);
        end(delivery, "failed: " + failure);
    }

    /** @param retryDelay null if the handler is not to receive the message again until the process restarts */
    private void leaveInStream(Delivery delivery, Throwable failure, @Nullable Duration retryDelay) {
        Duration delay = retryDelay == null ? FailedMessages.KEPT_DELAY : retryDelay;
        if (messages.keep(delivery.message(), retryDelay == null ? failure : null, delay, clock)) {
            log.error(
                    "Listener '{}' failed on {} in delivery {}. There is no dead letter subject, so it stays unacknowledged, and {}."
                            + " Remove the cause, set a dead letter subject, or delete the message",
                    listener,
                    delivery,
                    delivery.deliveries(),
                    retryDelay == null ? "waits for a restart" : "is retried every " + retryDelay,
                    failure);
        } else {
            log.debug("{} stays unacknowledged", delivery, failure);
        }
        delivery.nak(delay);
    }

    /** Leaves a message unacknowledged without a call. It counts as kept, because it can stop the consumer in the same way. */
    void postpone(Delivery delivery, Duration delay) {
        messages.keep(delivery.message(), null, FailedMessages.KEPT_DELAY, clock);
        try {
            delivery.nak(delay);
        } catch (RuntimeException e) {
            log.debug("{} is redelivered after its ack wait", delivery, e);
        }
    }

    /** The message is redelivered until its dead letter can be published. */
    private void keep(Delivery delivery, Throwable failure, NatsException reason) {
        if (!acknowledged) {
            log.error(
                    "Listener '{}' failed on {}, which is not redelivered: its dead letter could not be published: {}",
                    listener,
                    delivery,
                    reason.getMessage(),
                    failure);
            return;
        }
        unsent.note(delivery, "dead letter", reason);
        int tries = messages.countLetter(delivery.message(), failure);
        if (tries == 1) {
            log.error(
                    "Listener '{}' gives up on {} after delivery {}, but its dead letter could not be published, "
                            + "which is tried again every {}: {}",
                    listener,
                    delivery,
                    delivery.deliveries(),
                    retryInterval,
                    reason.getMessage(),
                    failure);
        } else if (Integer.bitCount(tries) == 1) { // log less and less often: there may be many, for days
            log.warn("Dead letter of {} could not be published {} times: {}", delivery, tries, reason.getMessage());
        }
        log.debug("Dead letter of {} could not be published", delivery, reason);
        delivery.nak(retryInterval);
    }
}
