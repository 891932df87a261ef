package dev.natsbroker.spring.client;

import java.time.Duration;

/**
 * How long a publish may take.
 *
 * @param total from the call to the outcome
 * @param withoutStream the limit for a subject that is not known to have a stream
 * @param outlastsOutage whether a stream that is known to exist is waited for, and whether the call waits for room while there is no connection
 */
public record Timeouts(Duration total, Duration withoutStream, boolean outlastsOutage) {
    /** For a blocking call, or a timeout that the application has chosen. */
    public static Timeouts of(Duration timeout) {
        return new Timeouts(timeout, timeout, false);
    }

    /** For an asynchronous publish with a delivery timeout. */
    public static Timeouts ofDelivery(Duration deliveryTimeout, Duration publishTimeout) {
        return new Timeouts(
                deliveryTimeout,
                publishTimeout.compareTo(deliveryTimeout) < 0 ? publishTimeout : deliveryTimeout,
                true);
    }
}
