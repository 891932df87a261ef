package dev.natsbroker.spring.cloud.stream.binding;

import dev.natsbroker.spring.NatsException;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHandlingException;

/** An output binding could not publish for a reason that does not lie in the message. */
public final class OutputUnavailableException extends MessageHandlingException {
    private static final long serialVersionUID = 1L;

    /** The cause is what publishing threw. */
    public OutputUnavailableException(Message<?> message, String subject, NatsException cause) {
        super(message, "Cannot publish to '" + subject + "' for now: " + cause.getMessage(), cause);
    }
}
