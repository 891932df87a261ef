package dev.natsbroker.spring.listener.jetstream.outbound;

import dev.natsbroker.spring.NatsException;

/** A result cannot be published for now, through no fault of its message. */
public final class UnsentResultException extends NatsException {
    private static final long serialVersionUID = 1L;

    UnsentResultException(String remedy, NatsException cause) {
        super(cause.getMessage() + remedy, cause);
    }
}
