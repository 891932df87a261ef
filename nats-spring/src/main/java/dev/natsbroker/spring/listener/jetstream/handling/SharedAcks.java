package dev.natsbroker.spring.listener.jetstream.handling;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** A way to acknowledge many deliveries with one message. Thread-safe. */
interface SharedAcks {
    /**
     * Acknowledges deliveries that the caller has {@linkplain Delivery#claimAck claimed}.
     *
     * @param confirmTimeout how long to wait for the server's confirmation; null not to ask for one
     */
    void acknowledge(List<Delivery> deliveries, @Nullable Duration confirmTimeout)
            throws InterruptedException, TimeoutException;
}
