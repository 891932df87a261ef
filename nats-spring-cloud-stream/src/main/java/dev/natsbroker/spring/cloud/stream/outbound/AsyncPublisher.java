package dev.natsbroker.spring.cloud.stream.outbound;

import dev.natsbroker.spring.OneLine;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.StreamMessageSpec;
import dev.natsbroker.spring.support.ObservedFuture;
import io.nats.client.impl.Headers;
import java.io.PrintWriter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.integration.support.ErrorMessageStrategy;
import org.springframework.integration.support.ErrorMessageUtils;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.MessageDeliveryException;

/** Publishes to a stream without waiting for the acknowledgement; failures go to the error channel. Thread-safe. */
final class AsyncPublisher implements Publisher<StreamMessageSpec> {
    private static final Logger log = OneLineLogger.of(AsyncPublisher.class);

    private final JetStreamOperations jetStream;
    private final Unconfirmed unconfirmed;
    private final @Nullable MessageChannel errors;
    private final ErrorMessageStrategy strategy;

    AsyncPublisher(
            JetStreamOperations jetStream,
            Unconfirmed unconfirmed,
            @Nullable MessageChannel errors,
            ErrorMessageStrategy strategy) {
        this.jetStream = jetStream;
        this.unconfirmed = unconfirmed;
        this.errors = errors;
        this.strategy = strategy;
    }

    @Override
    public StreamMessageSpec prepare(String subject, Headers headers, Message<?> message) {
        StreamMessageSpec spec = jetStream
                .to(subject)
                .payload(message.getPayload())
                .headers(headers)
                .onFailure(StreamMessageSpec.OnFailure.CONTINUE);
        spec.intercept();
        return spec;
    }

    @Override
    public void publish(StreamMessageSpec prepared, String subject, Message<?> message) {
        unconfirmed.track(() -> send(prepared)).whenComplete((ack, failure) -> {
            if (failure != null) {
                report(subject, message, failure);
            }
        });
    }

    private CompletableFuture<?> send(StreamMessageSpec prepared) {
        CompletableFuture<?> stored = prepared.publishAsync();
        if (errors == null) {
            ObservedFuture.leaveFailureToListener(stored);
        }
        return stored;
    }

    private void report(String subject, Message<?> message, Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (errors == null) {
            log.error(
                    "A message to '{}' was not stored, or the outcome is unknown; to handle this, enable the binding's error channel",
                    subject,
                    cause);
            return;
        }
        MessageDeliveryException error = new DeliveryException(
                message, "Message to '" + subject + "' was not stored, or the outcome is unknown", cause);
        try {
            errors.send(strategy.buildErrorMessage(error, ErrorMessageUtils.getAttributeAccessor(message, message)));
        } catch (RuntimeException e) {
            log.error("The error channel failed to handle a failed publish to '{}': {}", subject, cause, e);
        }
    }

    /** Spring Integration logs what this prints, which quotes the message. Error handlers get the original cause. */
    private static final class DeliveryException extends MessageDeliveryException {
        private static final long serialVersionUID = 1L;

        DeliveryException(Message<?> message, String description, Throwable cause) {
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
