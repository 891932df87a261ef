package dev.natsbroker.spring.cloud.stream.inbound;

import dev.natsbroker.spring.NatsException;

/** The flux of a reactive function has ended at a message. */
final class FunctionEndedException extends NatsException {
    private static final long serialVersionUID = 1L;

    FunctionEndedException(String binding) {
        super("The flux of the function of binding '" + binding + "' has ended at this message", null);
    }
}
