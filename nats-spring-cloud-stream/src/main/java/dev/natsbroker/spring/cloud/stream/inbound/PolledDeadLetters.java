package dev.natsbroker.spring.cloud.stream.inbound;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.listener.jetstream.deadletter.DeadLetterPublisher;
import io.nats.client.JetStreamOptions;
import java.time.Duration;
import org.springframework.cloud.stream.binder.RequeueCurrentMessageException;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHandler;
import org.springframework.messaging.MessagingException;
import org.springframework.messaging.support.ErrorMessage;

/** Publishes dead letters for polled messages whose last attempt has failed. Thread-safe. */
public final class PolledDeadLetters implements MessageHandler {
    private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(5);

    private final DeadLetterPublisher letters;

    /** Creates a handler for a dead letter subject, which supports the same placeholders as for listeners. */
    PolledDeadLetters(String subject, JetStreamOptions options) {
        this.letters = new DeadLetterPublisher(subject, options, CONFIRM_TIMEOUT);
    }

    /** The message is acknowledged when this returns, and redelivered if the dead letter could not be published. */
    @Override
    public void handleMessage(Message<?> message) {
        if (!(message instanceof ErrorMessage error)) {
            return;
        }
        if (Thread.currentThread().isInterrupted()) {
            throw new RequeueCurrentMessageException("The handler was interrupted", error.getPayload());
        }
        Message<?> failed = PolledFailures.failedMessageOf(error);
        if (failed == null
                || !(failed.getHeaders().get(NatsHeaders.NATIVE_MESSAGE) instanceof io.nats.client.Message polled)) {
            throw new MessagingException(message, "Cannot create a dead letter: the error contains no NATS message");
        }
        try {
            letters.publish(polled, ChannelSender.causeOf(error.getPayload()));
        } catch (NatsException e) {
            throw new RequeueCurrentMessageException("The dead letter could not be published", e);
        }
    }
}
