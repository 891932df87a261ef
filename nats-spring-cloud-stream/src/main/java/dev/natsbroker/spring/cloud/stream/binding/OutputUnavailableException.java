package dev.natsbroker.spring.cloud.stream.binding;

import dev.natsbroker.spring.NatsException;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHandlingException;

/** Thrown when an output binding cannot publish for a reason unrelated to the message. */
public final class OutputUnavailableException extends MessageHandlingException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception whose cause is the publish failure. */
    public OutputUnavailableException(Message<?> message, String subject, NatsException cause) {
        super(message, "Temporarily unable to publish to '" + subject + "': " + cause.getMessage(), cause);
    }
}
