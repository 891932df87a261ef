package dev.natsbroker.spring.listener.jetstream.answer;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.Outage;
import dev.natsbroker.spring.core.StreamPosition;
import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import dev.natsbroker.spring.listener.jetstream.answer.FailureLog.Consequence;
import dev.natsbroker.spring.listener.jetstream.consumer.MessageKeyOrder;
import dev.natsbroker.spring.listener.jetstream.deadletter.DeadLetter;
import dev.natsbroker.spring.listener.jetstream.deadletter.DeadLetterPart;
import dev.natsbroker.spring.listener.jetstream.deadletter.DeadLetterSender;
import dev.natsbroker.spring.listener.jetstream.deadletter.ServerDeadLetters;
import dev.natsbroker.spring.listener.jetstream.outbound.UnsentResultException;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.support.JsonValueUtils;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Gives the answers to the deliveries of one consumer, and keeps what is known of its failed messages. Thread-safe; publishing a dead letter blocks. */
public final class Answers {
    public static final String REMEDY = "Remove the cause, or set a dead letter subject."
            + " The actuator endpoint natsfailed can retry, skip or dead-letter such messages for this consumer";

    private static final Logger log = OneLineLogger.of(Answers.class);

    private final String listener;
    private final Duration retryInterval;
    private final @Nullable DeadLetterSender deadLetters;
    private final ServerDeadLetters server;
    private final boolean acknowledged;
    private final Supplier<Connection> connection;
    private final Counters counters;
    private final FailedMessages messages;
    private final ConsumerFailures failures;
    private final UnsentProblem unsent;
    private final NatsClock clock;
    private final Runnable lookAtConsumer;

    /** Where an ordered consumer resumes; null for others. */
    private final @Nullable StreamPosition position;

    private volatile boolean hasLeftForNextStart;

    /** Why the consumer delivered no new messages at the last look; null if it did. */
    private volatile @Nullable String standstill;

    /** The consumer's max deliver; 0 or less for no limit. Set when the consumer is known. */
    private volatile long maxDeliver;
    /** Whether the stream deletes a message that is terminated. Set when the stream is known. */
    private volatile boolean deletesTerminated;

    public Answers(
            ListenerSettings settings,
            @Nullable DeadLetterSender deadLetters,
            ServerDeadLetters server,
            boolean acknowledged,
            Supplier<Connection> connection,
            Counters counters,
            FailedMessages messages,
            NatsClock clock,
            Runnable lookAtConsumer,
            @Nullable StreamPosition position) {
        this.listener = settings.id();
        this.retryInterval = settings.retryInterval();
        this.deadLetters = deadLetters;
        this.server = server;
        this.acknowledged = acknowledged;
        this.clock = clock;
        this.lookAtConsumer = lookAtConsumer;
        this.position = position;
        this.connection = connection;
        this.counters = counters;
        this.messages = messages;
        this.failures = new ConsumerFailures(settings, messages, connection, clock);
        this.unsent = new UnsentProblem(clock);
    }

    public @Nullable String problem() {
        String own = unsent.text();
        return own == null ? server.problem() : own;
    }

    public @Nullable String standstill() {
        return standstill;
    }

    /** The messages of a stream that stay unacknowledged after their attempts. */
    public long countKept(String stream) {
        return messages.countKept(stream::equals, clock);
    }

    public boolean wasKept(Delivery delivery) {
        return messages.wasKept(delivery.message());
    }

    /** Called with each look at the consumer, to notice when kept messages stop it. */
    public void follow(ConsumerInfo info) {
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
        failures.follow(info, standstill != null);
    }

    public void setMaxDeliver(long value) {
        this.maxDeliver = value;
    }

    public void setRetention(RetentionPolicy retention) {
        this.deletesTerminated = retention != RetentionPolicy.Limits;
    }

    /** Whether the server is known to store a dead letter for a terminated message. */
    boolean serverDeadLettersTerminated() {
        return server.wereInForce();
    }

    public boolean areDeliveriesLimited() {
        return maxDeliver > 0;
    }

    /** Whether this is the last delivery, regardless of how it is acknowledged. */
    public boolean isLast(Delivery delivery) {
        return areDeliveriesLimited() && delivery.deliveries() >= maxDeliver;
    }

    /** Whether a message is removed from its stream when it is terminated. */
    public boolean deletesTerminated() {
        return deletesTerminated;
    }

    /** Whether the consumer is an ordered one, whose position the listener keeps. */
    public boolean isOrdered() {
        return position != null;
    }

    /** If so, later messages must be left too, to keep the order. */
    public boolean hasLeftForNextStart() {
        return hasLeftForNextStart;
    }

    /** Makes the next start of an ordered consumer begin no later than with this message. The source must be closed. */
    public void rewindTo(Delivery delivery) {
        if (position != null) {
            position.rewindTo(delivery.sequence());
        }
    }

    /** Why a message was given up, if it has come again only for its dead letter or to be kept; otherwise null. */
    public @Nullable Throwable causeOf(Message message) {
        return messages.causeOf(message);
    }

    /** Whether the method gets a message although it was given up. Asked once for each delivery. */
    public boolean beginTrial(Delivery delivery) {
        return failures.beginTrial(delivery);
    }

    /** Asks the server before a last delivery fails: it may have waited, while another instance has lifted the limit. */
    public void checkLimit(Delivery delivery) {
        if (isLast(delivery)) {
            lookAtConsumer.run();
        }
    }

    /** Counts a failure of the method, which a stop has not caused. */
    public void countFailure(Delivery delivery, Throwable failure) {
        counters.failed.increment();
        if (!delivery.isSettled() && failure.getCause() instanceof UnsentResultException reason) {
            unsent.note(delivery, "result", reason, delayForLater(delivery));
        }
    }

    /** How many attempts the message has used up. */
    public int attemptsOf(Delivery delivery) {
        return messages.callsOf(delivery.message());
    }

    public void countAttempt(Delivery delivery) {
        messages.countCall(delivery.message());
    }

    /** The delay of a retry that uses up no attempt. It follows the server's count, which all instances share. */
    public Duration delayForLater(Delivery delivery) {
        return Outage.delayAfter(delivery.deliveries(), retryInterval);
    }

    void succeeded(Message message) {
        unsent.forget(message);
        messages.succeeded(message);
    }

    /** @param acks gets the delivery if it is to be acknowledged */
    public void give(Delivery delivery, Answer answer, Consumer<Delivery> acks) {
        try {
            switch (answer) {
                case Answer.Acknowledge _ -> {
                    counters.handled.countProcessed();
                    succeeded(delivery.message());
                    acks.accept(delivery);
                }
                case Answer.Pass _ -> delivery.ack();
                case Answer.Postpone(Duration delay) -> {
                    messages.keep(delivery.message(), null, FailedMessages.KEPT_DELAY, clock);
                    delivery.nak(delay);
                }
                case Answer.GiveBack(String reason) -> {
                    log.info(
                            "Listener '{}' was interrupted at {}, which is returned to the server: {}",
                            listener,
                            delivery,
                            reason);
                    delivery.giveBack();
                }
                case Answer.LeaveForNextStart _ -> {
                    hasLeftForNextStart = true;
                    rewindTo(delivery);
                }
                case Answer.None none -> {
                    if (none.failure() != null) {
                        log.error("Listener '{}' failed after it had settled {}", listener, delivery, none.failure());
                    }
                }
                case Answer.Retry(Throwable failure, Duration delay) -> retry(delivery, failure, delay);
                case Answer.Wait wait -> give(delivery, wait.withoutCall(), acks);
                case Answer.Discard(String reason) -> {
                    log.info("Listener '{}' discards {}: {}", listener, delivery, reason);
                    end(delivery, reason);
                }
                case Answer.GiveUp(Throwable failure, Answer otherwise) ->
                    giveUp(delivery, failure, () -> give(delivery, otherwise, acks));
                case Answer.Keep keep -> leaveInStream(delivery, keep.failure(), keep.retryDelay());
                case Answer.Skip(Throwable failure) -> skip(delivery, failure);
            }
        } catch (RuntimeException e) {
            log.warn("Listener '{}' could not settle {}; it is redelivered after its ack wait", listener, delivery, e);
        }
    }

    private void retry(Delivery delivery, Throwable failure, Duration delay) {
        if (isNew(Consequence.RETRY, delivery, failure)) {
            log.warn(
                    "Listener '{}' failed on {} (delivery {}), which is redelivered after {}: {}",
                    listener,
                    delivery,
                    delivery.deliveries(),
                    delay,
                    failure.toString());
        }
        log.debug("Failure on {}", delivery, failure);
        failures.noteRetry(delivery, failure, delay);
        delivery.nak(delay);
    }

    private boolean isNew(Consequence consequence, Delivery delivery, Throwable failure) {
        return counters.failureLog.isNew(consequence, delivery, failure, clock.nanoTime());
    }

    private void end(Delivery delivery, String reason) {
        unsent.forget(delivery.message());
        delivery.term(reason);
        messages.forget(delivery.message());
    }

    /** @param otherwise what to do if there is no dead letter subject */
    public void giveUp(Delivery delivery, Throwable failure, Runnable otherwise) {
        DeadLetter letter = DeadLetter.of(delivery.message(), failure);
        try {
            if (isForServer(letter)) {
                countDeadLetter(delivery, failure);
                unsent.forget(delivery.message());
                delivery.sendTerm(letter.cause().termReason());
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
        if (isNew(Consequence.DEAD_LETTER, delivery, failure)) {
            log.error(
                    "Listener '{}' dead-lettered {} after delivery {}",
                    listener,
                    delivery,
                    delivery.deliveries(),
                    failure);
        } else {
            log.debug("Listener '{}' has stored a dead letter of {}", listener, delivery, failure);
        }
    }

    /** Each message gets its line, which is all that remains of it. */
    private void skip(Delivery delivery, Throwable failure) {
        log.error(
                "Listener '{}' gives up on {} after delivery {}; there is no dead letter subject, so it is not redelivered: {}",
                listener,
                delivery,
                delivery.deliveries(),
                failure.toString(),
                isNew(Consequence.SKIP, delivery, failure) ? failure : null);
        end(delivery, "failed: " + failure);
    }

    /** @param retryDelay null if the handler is not to receive the message again until the process restarts */
    private void leaveInStream(Delivery delivery, Throwable failure, @Nullable Duration retryDelay) {
        Duration delay = retryDelay == null ? FailedMessages.KEPT_DELAY : retryDelay;
        failures.noteKept(delivery, failure, retryDelay);
        if (messages.keep(delivery.message(), retryDelay == null ? failure : null, delay, clock)
                && isNew(Consequence.KEEP, delivery, failure)) {
            log.error(
                    "Listener '{}' failed on {} in delivery {}. There is no dead letter subject, so it stays unacknowledged, and {}. "
                            + REMEDY,
                    listener,
                    delivery,
                    delivery.deliveries(),
                    retryDelay == null ? "waits for a retry or a restart" : "is retried every " + retryDelay,
                    failure);
        } else {
            log.debug("{} stays unacknowledged", delivery, failure);
        }
        delivery.nak(delay);
    }

    /** The message is redelivered until its dead letter can be published. */
    private void keep(Delivery delivery, Throwable failure, NatsException reason) {
        if (!acknowledged) {
            log.error(
                    "Listener '{}' failed on {}, which is not redelivered: its dead letter could not be published: {}",
                    listener,
                    delivery,
                    reason.getMessage(),
                    isNew(Consequence.SKIP, delivery, failure) ? failure : null);
            return;
        }
        failures.noteUnsentLetter(delivery, failure, retryInterval);
        unsent.note(delivery, "dead letter", reason, retryInterval);
        messages.awaitLetter(delivery.message(), failure);
        if (isNew(Consequence.UNSENT_DEAD_LETTER, delivery, failure)) {
            log.error(
                    "Listener '{}' gives up on {} after delivery {}, but its dead letter could not be published, "
                            + "which is tried again every {}: {}",
                    listener,
                    delivery,
                    delivery.deliveries(),
                    retryInterval,
                    reason.getMessage(),
                    failure);
        }
        log.debug("Dead letter of {} could not be published", delivery, reason);
        delivery.nak(retryInterval);
    }
}
