package dev.natsbroker.test;

import org.jspecify.annotations.Nullable;

/**
 * A message that a listener or the broker has dead-lettered.
 *
 * @param message the message as published to the dead letter subject
 * @param originalSubject the original subject; null if the header is missing
 * @param stream the original stream; null for core messages
 * @param sequence the sequence in that stream; 0 for core messages
 * @param consumer the consumer that delivered it; null for core messages
 * @param deliveries the delivery count; 0 if the header is missing
 * @param cause class name of the exception, or the broker's {@code max_deliver} or {@code terminated}; null if the header is missing
 * @param causeMessage the exception message; null if absent
 * @since 0.1.0
 */
public record DeadLetter(
        PublishedMessage message,
        @Nullable String originalSubject,
        @Nullable String stream,
        long sequence,
        @Nullable String consumer,
        long deliveries,
        @Nullable String cause,
        @Nullable String causeMessage) {}
