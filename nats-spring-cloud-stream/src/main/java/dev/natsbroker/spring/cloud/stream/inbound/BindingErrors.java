package dev.natsbroker.spring.cloud.stream.inbound;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.integration.support.ErrorMessageStrategy;
import org.springframework.integration.support.ErrorMessageUtils;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.MessageHandlingException;

/** The error channel of a binding, which receives messages whose last attempt has failed. Thread-safe. */
public final class BindingErrors {
    private static final Logger log = LoggerFactory.getLogger(BindingErrors.class);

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
                new MessageHandlingException(message, "The last attempt to handle a message has failed", failure);
        try {
            return channel.send(
                    strategy.buildErrorMessage(error, ErrorMessageUtils.getAttributeAccessor(message, message)));
        } catch (RuntimeException e) {
            // without an error handler the last subscriber rethrows the failure
            log.debug("No error handler has handled the failure of {}", message, e);
            return false;
        }
    }
}
