package dev.natsbroker.spring.listener.jetstream.answer;

import io.nats.client.Message;
import io.nats.client.impl.AckType;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** A way to acknowledge many deliveries with one message. Thread-safe. */
interface SharedAcks {
    /** Returns whether a message that has succeeded is to be acknowledged. If not, the handler has answered it through the message itself. */
    default boolean claim(Message message, Counters counters) {
        AckType last = message.lastAck();
        boolean stands = last != null && stands(last);
        if (stands) {
            counters.acked.increment();
        } else {
            mark(message, true);
        }
        return !stands;
    }

    /** Whether no ack must follow such an answer. */
    boolean stands(AckType answer);

    /** Notes in the message whether it is acknowledged. */
    default void mark(Message message, boolean acknowledged) {}

    /**
     * Acknowledges deliveries that the caller has {@linkplain Delivery#claimAck claimed}.
     *
     * @param confirmTimeout how long to wait for the server's confirmation; null not to ask for one
     */
    void acknowledge(List<Delivery> deliveries, @Nullable Duration confirmTimeout)
            throws InterruptedException, TimeoutException;
}
