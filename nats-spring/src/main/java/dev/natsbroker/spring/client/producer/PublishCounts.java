package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.NatsScheduler;
import dev.natsbroker.spring.client.StreamMessage;
import dev.natsbroker.spring.client.ThrottledWarning;
import io.nats.client.api.PublishAck;
import java.util.concurrent.atomic.AtomicLong;

/** Counts and logs what happens to the publishes of a connection, and its successors, that their callers may not look at. Thread-safe. */
public final class PublishCounts {
    private final String connection;
    private final AtomicLong duplicates = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private final AtomicLong repeats = new AtomicLong();
    private final ThrottledWarning ofDuplicates = new ThrottledWarning();
    private final ThrottledWarning ofFailures = new ThrottledWarning();

    public PublishCounts(String connection) {
        this.connection = connection;
    }

    /** Publishes that a stream has dropped at their first attempt, because it has a message with their id. */
    public long duplicates() {
        return duplicates.get();
    }

    /** Publishes that have ended without an acknowledgement. */
    public long failures() {
        return failures.get();
    }

    /** Attempts after the first. */
    public long repeats() {
        return repeats.get();
    }

    void repeated() {
        repeats.incrementAndGet();
    }

    void ended(PendingPublish publish, PublishOutcome outcome, NatsScheduler scheduler) {
        switch (outcome) {
            case PublishOutcome.Stored stored -> {
                if (stored.ack().isDuplicate() && !publish.message().isRepeat() && !publish.isEarlierOutcomeUnknown()) {
                    duplicates.incrementAndGet();
                    ofDuplicates.warn(() -> describe(publish.message(), stored.ack()), scheduler);
                }
            }
            case PublishFailure failure -> {
                failures.incrementAndGet();
                // A caller that waits for the outcome reports it in its own way.
                if (publish.call().continuations() != null) {
                    ofFailures.warn(() -> describe(publish.message(), failure), scheduler);
                }
            }
            case PublishOutcome.Staged _ -> {}
        }
    }

    /** Logs what would otherwise be logged only after the application has ended. */
    void flush() {
        ofDuplicates.flush();
        ofFailures.flush();
    }

    private String describe(StreamMessage message, PublishAck duplicate) {
        return "NATS connection '" + connection + "': the message to '" + message.subject()
                + "' was not stored, because message "
                + duplicate.getSeqno() + " of stream '" + duplicate.getStream() + "' has the same Nats-Msg-Id '"
                + message.id()
                + "'. If it is no repeat, give it an id of its own";
    }

    private String describe(StreamMessage message, PublishFailure failure) {
        KeyPause pause = failure.pause();
        return "NATS connection '" + connection + "': the asynchronous publish to '" + message.subject()
                + "' has failed: " + failure.why()
                + (pause == null ? "" : ". Later messages with its key fail too, " + pause.describeEnd());
    }
}
