package dev.natsbroker.spring.listener.jetstream.answer;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.client.pull.PackedMessage;
import dev.natsbroker.spring.core.NatsTimeoutException;
import dev.natsbroker.spring.listener.ListenerCounters;
import dev.natsbroker.spring.listener.jetstream.ErrorAction;
import dev.natsbroker.spring.transaction.TransactionOutcomes;
import io.nats.client.Message;
import io.nats.client.support.JsonValue;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A delivered message and its acknowledgement state. It is settled once; the first caller wins.
 *
 * <p>Thread-safe. The lock orders a progress signal before the final acknowledgement: sent after a delayed nak, it would shift the redelivery.
 */
public non-sealed class Delivery implements Deliveries {
    private static final Logger log = OneLineLogger.of(Delivery.class);

    /** The method of a listener class, once it is chosen. Used only by the worker. */
    public @Nullable Object method;

    /** What is to follow from the failure of the current call, if that had to be known before its end. Used only by the worker. */
    public @Nullable ErrorAction action;

    private final Message message;
    private final DeliverySettings settings;
    private final Counters counters;
    private final @Nullable SharedAcks shared;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile boolean settled;
    private volatile boolean isInterrupted;
    private volatile DeferredAck deferred = DeferredAck.NONE;

    /** Whether an ack waits for {@link #releaseAcks}. Changed under the lock. */
    private volatile boolean holdsAck;

    /** The time of the delivery or the last progress signal, or when the delay of a nak ends. */
    private volatile long ackWaitBeginsNanos;

    /** An ack that the handler has called in a transaction. */
    private enum DeferredAck {
        NONE,
        WAITING,
        WAITING_TO_BE_CONFIRMED,
        ROLLED_BACK
    }

    /**
     * Creates an unsettled delivery.
     *
     * @param floor null unless the consumer's ack policy is all
     */
    public Delivery(Message message, DeliverySettings settings, @Nullable AckFloor floor, long nowNanos) {
        this.message = message;
        this.settings = settings;
        this.counters = settings.counters();
        this.shared = floor == null && message instanceof PackedMessage ? PackAcks.INSTANCE : floor;
        this.ackWaitBeginsNanos = nowNanos;
    }

    /**
     * Settings shared by all deliveries of a consumer.
     *
     * @param acknowledged false if the consumer's ack policy is none
     * @param confirmTimeout the timeout of {@link Delivery#ackSync()}
     * @param answers null for a message that the application has fetched
     */
    public record DeliverySettings(
            boolean acknowledged,
            Duration confirmTimeout,
            @Nullable Answers answers,
            Counters counters,
            NatsClock clock) {}

    /** Creates the handle of a message that was fetched from a consumer rather than received by a listener. */
    public static Delivery ofFetched(Message message, Duration confirmTimeout) {
        NatsClock clock = NatsClock.system();
        var settings = new DeliverySettings(true, confirmTimeout, null, new Counters(new ListenerCounters()), clock);
        return new Delivery(message, settings, null, clock.nanoTime());
    }

    /** Those of its listener's consumer. */
    public Answers answers() {
        return Objects.requireNonNull(settings.answers());
    }

    @Override
    public List<Delivery> all() {
        return List.of(this);
    }

    @Override
    public Delivery first() {
        return this;
    }

    @Override
    public List<Message> messages() {
        return List.of(message);
    }

    public Message message() {
        return message;
    }

    /** How many times the server has delivered this message, including this delivery. */
    public long deliveries() {
        return PackedMessage.deliveriesOf(message);
    }

    public long sequence() {
        return PackedMessage.streamSequenceOf(message);
    }

    long ackWaitBeginsNanos() {
        return ackWaitBeginsNanos;
    }

    /** Notes that a stop interrupts its handler, which may hide that by clearing the thread's flag. */
    public void noteInterrupt() {
        isInterrupted = true;
    }

    public boolean isInterrupted() {
        return isInterrupted;
    }

    @Override
    public void ack() {
        if (holdsAck || TransactionOutcomes.isActive()) {
            ackAfterCommit(List.of(this), false);
        } else {
            ackNow();
        }
    }

    @Override
    public void ackSync() {
        ackAfterCommit(List.of(this), true);
    }

    /** Acknowledges when the transaction in which the caller runs has committed, and at once if there is none. */
    public static void ackAfterCommit(List<? extends Delivery> deliveries, boolean confirmed) {
        boolean isInTransaction = TransactionOutcomes.isActive();
        List<Delivery> own = new ArrayList<>(deliveries.size());
        for (Delivery delivery : deliveries) {
            if (delivery.beginAck(isInTransaction, confirmed)) {
                own.add(delivery);
            }
        }
        if (isInTransaction) {
            TransactionOutcomes.onCompletion(committed -> endDeferredAcks(own, committed, confirmed));
        } else {
            ackTogether(own, confirmed);
        }
    }

    /** Returns whether it is the caller who sends the ack. */
    private boolean beginAck(boolean isInTransaction, boolean confirmed) {
        lock.lock();
        try {
            if (isSettled()) {
                return false;
            }
            if (isInTransaction || holdsAck) {
                deferred = confirmed ? DeferredAck.WAITING_TO_BE_CONFIRMED : DeferredAck.WAITING;
            }
            return !holdsAck;
        } finally {
            lock.unlock();
        }
    }

    private static void endDeferredAcks(List<? extends Delivery> deliveries, boolean committed, boolean confirmed) {
        for (Delivery delivery : deliveries) {
            delivery.deferred = committed ? DeferredAck.NONE : DeferredAck.ROLLED_BACK;
        }
        if (committed) {
            ackTogether(deliveries, confirmed);
        }
    }

    /** Defers an ack from any thread until {@link #releaseAcks}. */
    public void holdAck() {
        holdsAck = true;
    }

    /** Sends or drops the acks that were called since {@link #holdAck}. All holds end first, because sending may fail. */
    public static void releaseAcks(List<? extends Delivery> held, boolean committed) {
        if (held.isEmpty()) {
            return;
        }
        held.forEach(Delivery::endHold);
        List<? extends Delivery> waiting =
                held.stream().filter(Delivery::awaitsCommit).toList();
        boolean confirmed =
                waiting.stream().anyMatch((Delivery each) -> each.deferred == DeferredAck.WAITING_TO_BE_CONFIRMED);
        endDeferredAcks(waiting, committed, confirmed);
    }

    private void endHold() {
        lock.lock();
        try {
            holdsAck = false;
        } finally {
            lock.unlock();
        }
    }

    private boolean awaitsCommit() {
        DeferredAck now = deferred;
        return now == DeferredAck.WAITING || now == DeferredAck.WAITING_TO_BE_CONFIRMED;
    }

    /** Whether the handler's ack was rolled back with its transaction, and nothing has settled the message since. */
    public boolean isAckRolledBack() {
        return deferred == DeferredAck.ROLLED_BACK && !settled;
    }

    private void ackNow() {
        if (shared instanceof AckFloor) {
            ackTogether(List.of(this), false);
        } else if (!settled) {
            settle(counters.acked, message::ack);
        }
    }

    private void confirmNow() {
        if (shared instanceof AckFloor) {
            ackTogether(List.of(this), true);
            return;
        }
        lock.lock();
        try {
            if (settled) {
                return;
            }
            if (settings.acknowledged()) {
                message.ackSync(settings.confirmTimeout());
                counters.acked.increment();
            }
            settled = true;
        } catch (TimeoutException | InterruptedException e) {
            throw unconfirmed(e);
        } finally {
            lock.unlock();
        }
    }

    private NatsTimeoutException unconfirmed(Exception cause) {
        String what = "The server has not confirmed the ack of " + this + " within " + settings.confirmTimeout();
        if (cause instanceof InterruptedException) {
            Thread.currentThread().interrupt();
            what = "Interrupted before the server confirmed the ack of " + this;
        }
        return new NatsTimeoutException(what + "; the message may be delivered again", cause);
    }

    /** Whether one message can acknowledge this delivery and others. */
    public boolean sharesAcks() {
        return shared != null && settings.acknowledged();
    }

    /** Acknowledges with as few messages as possible; those that a failure leaves unacknowledged stay unsettled. */
    public static void ackTogether(List<? extends Delivery> deliveries, boolean confirmed) {
        for (Delivery delivery : deliveries) {
            if (!delivery.sharesAcks() && confirmed) {
                delivery.confirmNow();
            } else if (!delivery.sharesAcks()) {
                delivery.ackNow();
            }
        }
        List<Delivery> claimed = new ArrayList<>(deliveries.size());
        for (Delivery delivery : deliveries) {
            if (delivery.sharesAcks() && delivery.claimAck()) {
                claimed.add(delivery);
            }
        }
        sendAcks(claimed, confirmed);
    }

    /** Settles a delivery that {@link #sharesAcks} as acknowledged; returns whether the caller must pass it to {@link #sendAcks}. */
    boolean claimAck() {
        lock.lock();
        try {
            if (settled) {
                return false;
            }
            settled = true;
            return Objects.requireNonNull(shared).claim(message, counters);
        } finally {
            lock.unlock();
        }
    }

    /** Notes that its ack was claimed before it was created. */
    void noteClaimed() {
        settled = true;
    }

    /** Sends the acknowledgements of claimed deliveries; those that a failure leaves unacknowledged become unsettled again. */
    static void sendAcks(List<Delivery> claimed, boolean confirmed) {
        int from = 0;
        try {
            while (from < claimed.size()) {
                Delivery first = claimed.get(from);
                int to = from + 1;
                while (to < claimed.size() && claimed.get(to).ackGroup() == first.ackGroup()) {
                    to++;
                }
                first.sendAcksOf(claimed.subList(from, to), confirmed);
                from = to;
            }
        } finally {
            for (Delivery unsent : claimed.subList(from, claimed.size())) {
                Objects.requireNonNull(unsent.shared).mark(unsent.message, false);
                unsent.settled = false;
            }
        }
    }

    /** The same object for deliveries that one message can acknowledge; a source has one object for each origin. */
    private @Nullable Object ackGroup() {
        return shared instanceof PackAcks && message instanceof PackedMessage packed ? packed.origin() : shared;
    }

    private void sendAcksOf(List<Delivery> alike, boolean confirmed) {
        try {
            Objects.requireNonNull(shared).acknowledge(alike, confirmed ? settings.confirmTimeout() : null);
            counters.acked.add(alike.size());
        } catch (TimeoutException | InterruptedException e) {
            throw unconfirmed(e);
        }
    }

    @Override
    public void nak() {
        settle(counters.nacked, message::nak);
    }

    @Override
    public void nak(Duration delay) {
        settle(counters.nacked, () -> {
            message.nakWithDelay(delay);
            ackWaitBeginsNanos = settings.clock().nanoTime() + delay.toNanos();
        });
    }

    @Override
    public void term(String reason) {
        if (settings.answers() != null && settings.answers().serverDeadLettersTerminated()) {
            sendTerm(new JsonValue(Map.of("dead_letter", JsonValue.FALSE, "message", new JsonValue(reason))).toJson());
        } else {
            sendTerm(reason);
        }
    }

    /** Terminates the message, also if the server then stores a dead letter. */
    public void sendTerm(String reason) {
        byte[] payload = ("+TERM " + reason.replaceAll("\\s+", " ")).getBytes(StandardCharsets.UTF_8);
        Runnable termination = () -> message.getConnection().publish(message.getReplyTo(), payload);
        settle(
                counters.terminated,
                shared instanceof AckFloor floor ? () -> floor.terminate(this, termination) : termination);
    }

    private void settle(LongAdder counter, Runnable signal) {
        lock.lock();
        try {
            if (!isSettled()) {
                if (settings.acknowledged()) {
                    signal.run();
                    counter.increment();
                }
                settled = true;
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void inProgress() {
        signalProgress(settings.clock().nanoTime());
    }

    /** Signals progress if the last signal is older than {@code intervalNanos}; skipped while the delivery is being settled. */
    public void signalProgress(long nowNanos, long intervalNanos) {
        if (nowNanos - ackWaitBeginsNanos >= intervalNanos && lock.tryLock()) {
            try {
                signalProgress(nowNanos);
            } finally {
                lock.unlock();
            }
        }
    }

    private void signalProgress(long nowNanos) {
        lock.lock();
        try {
            if (!settled && settings.acknowledged()) {
                message.inProgress();
                ackWaitBeginsNanos = nowNanos;
            }
        } finally {
            lock.unlock();
        }
    }

    /** Whether the server would redeliver the message after a nak. */
    public boolean canGoBack() {
        return settings.acknowledged();
    }

    /** Whether the message would not be redelivered: there are no acknowledgements, or this is its last delivery. */
    public boolean mustStay() {
        return !canGoBack() || answers().isLast(this);
    }

    /** Naks the delivery, unless it is settled, so that the server redelivers it immediately to any instance. */
    public void giveBack() {
        try {
            nak();
        } catch (RuntimeException e) {
            // no connection; the message is redelivered after the ack wait instead
            log.debug("{} could not be returned to the server", this, e);
        }
    }

    @Override
    public boolean isSettled() {
        return settled || awaitsCommit();
    }

    /** Whether it is settled whatever becomes of a transaction. */
    public boolean isAnswered() {
        return settled;
    }

    @Override
    public String toString() {
        return "message " + message.metaData().streamSequence() + " of stream '"
                + message.metaData().getStream() + "' on '" + message.getSubject() + "'";
    }
}
