package dev.natsbroker.spring.cloud.stream.inbound;

import dev.natsbroker.spring.OneLine;
import dev.natsbroker.spring.OneLineLogger;
import java.io.PrintWriter;
import org.slf4j.Logger;
import org.springframework.integration.support.ErrorMessageStrategy;
import org.springframework.integration.support.ErrorMessageUtils;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.MessageHandlingException;

/** The error channel of a binding, which receives messages whose last attempt has failed. Thread-safe. */
public final class BindingErrors {
    private static final Logger log = OneLineLogger.of(BindingErrors.class);

    private final MessageChannel channel;
    private final ErrorMessageStrategy strategy;

    /** Creates an instance that sends errors to {@code channel}. */
    public BindingErrors(MessageChannel channel, ErrorMessageStrategy strategy) {
        this.channel = channel;
        this.strategy = strategy;
    }

    /** Sends the failure to the channel; true if an error handler of the application has handled it. */
    boolean areHandled(Message<?> message, Throwable failure) {
        MessageHandlingException error =
                new HandlingException(message, "The last attempt to handle a message has failed", failure);
        try {
            return channel.send(
                    strategy.buildErrorMessage(error, ErrorMessageUtils.getAttributeAccessor(message, message)));
        } catch (RuntimeException e) {
            // without an error handler the last subscriber rethrows the failure
            log.debug("No error handler has handled the failure of {}", message, e);
            return false;
        }
    }

    /** Spring Integration logs what this prints, which quotes the message. Error handlers get the original cause. */
    private static final class HandlingException extends MessageHandlingException {
        private static final long serialVersionUID = 1L;

        HandlingException(Message<?> message, String description, Throwable cause) {
            super(message, description, cause);
        }

        @Override
        public void printStackTrace(PrintWriter out) {
            Throwable shown = OneLine.of(this);
            if (shown == this) {
                super.printStackTrace(out);
            } else {
                shown.printStackTrace(out);
            }
        }
    }
}
