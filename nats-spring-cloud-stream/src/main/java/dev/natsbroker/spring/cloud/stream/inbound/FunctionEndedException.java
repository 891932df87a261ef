package dev.natsbroker.spring.cloud.stream.inbound;

import dev.natsbroker.spring.NatsException;

/** Thrown when the flux of a reactive function terminates while it processes a message. */
final class FunctionEndedException extends NatsException {
    private static final long serialVersionUID = 1L;

    FunctionEndedException(String binding) {
        super("The flux of the function of binding '" + binding + "' terminated while processing this message", null);
    }
}
