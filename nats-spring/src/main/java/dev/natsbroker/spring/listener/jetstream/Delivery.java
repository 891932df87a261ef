package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.core.NatsTimeoutException;
import dev.natsbroker.spring.listener.ListenerCounters;
import io.nats.client.Message;
import io.nats.client.impl.NatsMessage;
import io.nats.client.support.JsonValue;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A delivered message and its acknowledgement state. It is settled once; the first caller wins.
 *
 * <p>Thread-safe. The lock orders a progress signal before the final acknowledgement: sent after a delayed nak, it would shift the redelivery.
 */
final class Delivery implements Ack {
    private static final Logger log = LoggerFactory.getLogger(Delivery.class);

    private final Message message;
    private final DeliverySettings settings;
    private final Counters counters;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile boolean settled;
    private volatile long signalledNanos;

    Delivery(Message message, DeliverySettings settings, Counters counters, long nowNanos) {
        this.message = message;
        this.settings = settings;
        this.counters = counters;
        this.signalledNanos = nowNanos;
    }

    /** Returns a sentinel that terminates a worker. */
    static Delivery end() {
        return new Delivery(
                NatsMessage.builder().subject("end").build(),
                new DeliverySettings(false, Duration.ZERO, () -> false),
                new Counters(new ListenerCounters()),
                0);
    }

    /**
     * Settings shared by all deliveries of a consumer.
     *
     * @param acknowledged false if the consumer's ack policy is none
     * @param confirmTimeout the timeout of {@link Ack#ackSync()}
     * @param deadLettersTerminated whether the server stores a dead letter for a terminated message
     */
    record DeliverySettings(boolean acknowledged, Duration confirmTimeout, BooleanSupplier deadLettersTerminated) {}

    Message message() {
        return message;
    }

    /** How many times the server has delivered this message, including this delivery. */
    long deliveries() {
        return message.metaData().deliveredCount();
    }

    @Override
    public void ack() {
        if (settled) {
            return;
        }
        lock.lock();
        try {
            if (!settled) {
                if (settings.acknowledged()) {
                    message.ack();
                    counters.acked.increment();
                }
                settled = true;
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void ackSync() {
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
        } catch (TimeoutException e) {
            throw new NatsTimeoutException(
                    "The server has not confirmed the ack of " + this + " within " + settings.confirmTimeout()
                            + "; the message may be delivered again",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NatsTimeoutException(
                    "Interrupted before the server confirmed the ack of " + this
                            + "; the message may be delivered again",
                    e);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void nak() {
        settle(counters.nacked, message::nak);
    }

    @Override
    public void nak(Duration delay) {
        settle(counters.nacked, () -> message.nakWithDelay(delay));
    }

    @Override
    public void term(String reason) {
        if (settings.deadLettersTerminated().getAsBoolean()) {
            sendTerm(new JsonValue(Map.of("dead_letter", JsonValue.FALSE, "message", new JsonValue(reason))).toJson());
        } else {
            sendTerm(reason);
        }
    }

    /** Terminates the message, also if the server then stores a dead letter. */
    void sendTerm(String reason) {
        byte[] payload = ("+TERM " + reason.replaceAll("\\s+", " ")).getBytes(StandardCharsets.UTF_8);
        settle(counters.terminated, () -> message.getConnection().publish(message.getReplyTo(), payload));
    }

    private void settle(LongAdder counter, Runnable signal) {
        lock.lock();
        try {
            if (!settled) {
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
        signalProgress(System.nanoTime());
    }

    /** Signals progress if the last signal is older than {@code intervalNanos}; skipped while the delivery is being settled. */
    void signalProgress(long nowNanos, long intervalNanos) {
        if (nowNanos - signalledNanos >= intervalNanos && lock.tryLock()) {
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
                signalledNanos = nowNanos;
            }
        } finally {
            lock.unlock();
        }
    }

    /** Whether the server would redeliver the message after a nak. */
    boolean canGoBack() {
        return settings.acknowledged();
    }

    /** Naks the delivery, unless it is settled, so that the server redelivers it immediately to any instance. */
    void giveBack() {
        try {
            nak();
        } catch (RuntimeException e) {
            // no connection; the message is redelivered after the ack wait instead
            log.debug("{} could not be returned to the server", this, e);
        }
    }

    @Override
    public boolean isSettled() {
        return settled;
    }

    @Override
    public String toString() {
        return "message " + message.metaData().streamSequence() + " of stream '"
                + message.metaData().getStream() + "' on '" + message.getSubject() + "'";
    }
}
