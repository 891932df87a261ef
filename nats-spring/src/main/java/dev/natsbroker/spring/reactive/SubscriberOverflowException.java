package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.NatsException;

/**
 * Signals that a subscriber could not keep up and its buffer overflowed. The subscription is terminated.
 *
 * @since 0.1.0
 */
public class SubscriberOverflowException extends NatsException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with the subscription's source and buffer size. */
    public SubscriberOverflowException(String source, int buffer, Throwable cause) {
        super(
                "The subscriber of " + source + " was too slow: " + buffer
                        + " messages were buffered when the next one arrived."
                        + " Messages from now on are missed; request more at a time, work in parallel, allow a larger"
                        + " buffer, or use a JetStream consumer, which waits",
                cause);
    }
}
