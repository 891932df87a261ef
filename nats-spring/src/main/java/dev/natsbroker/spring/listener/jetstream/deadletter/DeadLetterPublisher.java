package dev.natsbroker.spring.listener.jetstream.deadletter;

import dev.natsbroker.spring.NatsException;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import java.time.Duration;

/** Publishes messages that could not be processed, with headers that describe the failure. Calls block. Thread-safe. */
public final class DeadLetterPublisher {
    private final DeadLetterSender sender;

    /**
     * Creates a publisher.
     *
     * @param template subject of dead letters, in which {@code {stream}}, {@code {consumer}} and {@code {subject}} are replaced
     * @param options API prefix or domain
     * @param timeout maximum time to wait for a dead letter to be confirmed
     */
    public DeadLetterPublisher(String template, JetStreamOptions options, Duration timeout) {
        this.sender = new DeadLetterSender(template, options, timeout);
    }

    /**
     * Publishes a stream message as a dead letter. When this returns, a stream has stored it and the original may be terminated.
     *
     * @param cause why the message could not be processed
     * @throws NatsException if the dead letter was not stored, or the outcome is unknown
     */
    public void publish(Message message, Throwable cause) {
        sender.publish(message.getConnection(), DeadLetter.of(message, cause));
    }
}
