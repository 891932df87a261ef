package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.core.NatsTimeoutException;
import dev.natsbroker.spring.listener.ListenerCounters;
import io.nats.client.Message;
import java.time.Duration;
import java.util.List;

/**
 * Acknowledgement of a message, or of all messages of a batch, by a handler with {@link AckMode#MANUAL}. The first call that
 * settles counts, later ones do nothing.
 *
 * <p>Thread-safe, and usable after the handler has returned. The container signals progress only while the handler runs; who
 * keeps it longer than the ack wait calls {@link #inProgress()}.
 */
public interface Ack {
    /**
     * Settles a message that was fetched from a consumer, not received by a listener, in the same way.
     *
     * @param confirmTimeout longest wait of {@link #ackSync()}
     */
    static Ack of(Message message, Duration confirmTimeout) {
        return new Delivery(
                message,
                new Delivery.DeliverySettings(true, confirmTimeout),
                new Counters(new ListenerCounters()),
                System.nanoTime());
    }

    /**
     * Settles some messages of a batch, and leaves the others to the listener.
     *
     * @param batch what a {@link JetStreamBatchHandler} was given
     * @param indexes of the messages in the batch, from 0
     */
    static Ack ofSome(Ack batch, List<Integer> indexes) {
        if (batch instanceof DeliveryBatch deliveries) {
            return deliveries.of(indexes);
        }
        throw new IllegalArgumentException(batch + " is not the acknowledgement that a batch handler was given");
    }

    /** The message is done. Does not wait for the server. */
    void ack();

    /**
     * The message is done, and the server has confirmed it when this returns; waits for the confirmation at most for the
     * listener's confirm timeout.
     *
     * @throws NatsTimeoutException if the server has not confirmed in time; the message is not settled, and may be acknowledged
     *     again
     */
    void ackSync();

    /** The message is to be delivered again at once. */
    void nak();

    /** The message is to be delivered again after {@code delay}. */
    void nak(Duration delay);

    /** The message is never to be delivered again, for {@code reason}, which the server's advisory carries. */
    void term(String reason);

    /** The handler is still at it: the ack wait begins again. */
    void inProgress();

    /** Whether {@link #ack}, {@link #nak} or {@link #term} was called, of a batch: for each message. */
    boolean isSettled();
}
