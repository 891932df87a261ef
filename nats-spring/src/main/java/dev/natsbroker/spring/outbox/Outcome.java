package dev.natsbroker.spring.outbox;

import java.time.Duration;

/** What became of an attempt to publish a row. */
sealed interface Outcome {
    /** The row's id. */
    long id();

    /** A stream has the message, from this attempt or an earlier one. */
    record Stored(long id) implements Outcome {}

    /** There is no response yet, and none will be awaited after {@code timeout}. */
    record Pending(long id, Duration timeout) implements Outcome {}

    /** It was not stored, because an earlier row of its key has failed. */
    record Skipped(long id) implements Outcome {}

    /** The message may or may not be stored, and another attempt may succeed. */
    record Failed(long id, String subject, String reason, Duration retryDelay) implements Outcome {}

    /** The message is not stored, and will not be unless somebody changes it or its stream. */
    record Rejected(long id, String subject, String reason) implements Outcome {}
}
