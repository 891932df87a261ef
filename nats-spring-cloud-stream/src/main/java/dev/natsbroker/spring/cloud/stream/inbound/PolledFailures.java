package dev.natsbroker.spring.cloud.stream.inbound;

import org.jspecify.annotations.Nullable;
import org.springframework.integration.StaticMessageHeaderAccessor;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.MessagingException;
import org.springframework.messaging.support.ChannelInterceptor;
import org.springframework.messaging.support.ErrorMessage;

/** Intercepts the error channel of a polled binding, and marks the acknowledgement callback of each message as failed. Thread-safe. */
public enum PolledFailures implements ChannelInterceptor {
    /** The singleton instance. */
    INSTANCE;

    @Override
    public Message<?> preSend(Message<?> message, MessageChannel channel) {
        Message<?> failed = failedMessageOf(message);
        if (failed != null
                && StaticMessageHeaderAccessor.getAcknowledgmentCallback(failed) instanceof AckCallback ack) {
            ack.failed();
        }
        return message;
    }

    /** The message that an error is about, or null. */
    static @Nullable Message<?> failedMessageOf(Message<?> message) {
        Message<?> failed = message instanceof ErrorMessage error ? error.getOriginalMessage() : null;
        return failed == null && message.getPayload() instanceof MessagingException failure
                ? failure.getFailedMessage()
                : failed;
    }
}
