package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.core.NatsTimeoutException;
import java.time.Duration;
import java.util.List;
import org.apiguardian.api.API;

/**
 * Handle for acknowledging a message, or all messages of a batch, with {@link AckMode#MANUAL}. Only the first call that settles a message
 * takes effect.
 *
 * <p>In a transaction, {@link #ack} and {@link #ackSync} return at once, and take effect when it commits. After a rollback the message is retried.
 *
 * <p>Thread-safe, and usable after the handler has returned. The container signals progress only while the handler runs; code that holds the
 * message longer than the ack wait must call {@link #inProgress()}.
 *
 * @since 0.1.0
 */
public interface Ack {
    /**
     * Creates a handle for a subset of a batch, leaving the other messages to the listener.
     *
     * @param batch the handle passed to a {@link JetStreamBatchHandler}
     * @param indexes of the messages in the batch, from 0
     */
    static Ack ofSome(Ack batch, List<Integer> indexes) {
        return batch.some(indexes);
    }

    /** @hidden */
    @API(status = API.Status.INTERNAL)
    default Ack some(List<Integer> indexes) {
        throw new IllegalArgumentException(this + " is not the acknowledgement that a batch handler was given");
    }

    /** Acknowledges the message without waiting for the server. */
    void ack();

    /**
     * Acknowledges the message and waits for the server's confirmation, up to the listener's confirm timeout.
     *
     * @throws NatsTimeoutException if the server has not confirmed in time; the message is not settled, and may be acknowledged again
     */
    void ackSync();

    /** Negatively acknowledges the message, requesting immediate redelivery. */
    void nak();

    /** Negatively acknowledges the message, requesting redelivery after {@code delay}. */
    void nak(Duration delay);

    /** Terminates the message, so that it is neither redelivered nor dead-lettered. The server's advisory includes {@code reason}. */
    void term(String reason);

    /** Signals that processing is in progress, which resets the ack wait timer. */
    void inProgress();

    /** Whether {@link #ack}, {@link #nak} or {@link #term} was called; for a batch, on every message. */
    boolean isSettled();
}
