package dev.natsbroker.broker.message;

import org.jspecify.annotations.Nullable;

/**
 * The outcome of a message in a stream, for its trace.
 *
 * @param stream the name of the stream
 * @param subject the subject that the message is stored under; null if it is rejected before that matters
 * @param isUnwanted whether it is not stored because no consumer is interested
 * @param error why it is rejected; null if it is not
 */
public record StreamOutcome(
        String stream,
        @Nullable String subject,
        boolean isUnwanted,
        @Nullable String error) {}
