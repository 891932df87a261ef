package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.client.StreamMessage;
import dev.natsbroker.spring.client.Timeouts;
import dev.natsbroker.spring.client.producer.KeyChain;
import dev.natsbroker.spring.client.producer.Producer;
import dev.natsbroker.spring.client.producer.PublishFailure;
import dev.natsbroker.spring.client.producer.PublishFailure.Cause;
import dev.natsbroker.spring.client.producer.PublishFailure.Verdict;
import dev.natsbroker.spring.client.producer.PublishOutcome;
import dev.natsbroker.spring.outbox.table.Columns;
import dev.natsbroker.spring.outbox.table.OutboxRow;
import io.nats.client.impl.Headers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.util.backoff.BackOff;
import org.springframework.util.backoff.BackOffExecution;
import org.springframework.util.backoff.ExponentialBackOff;

/** Publishes rows through the connection's producer. It uses no template, which would replace the stored trace headers. Thread-safe. */
final class RowPublisher {
    private static final BackOff RETRIES = retries();
    /** The delay has reached its maximum by then. */
    private static final int ATTEMPTS_COUNTED = 10;

    private final Producer producer;
    private final Duration timeout;
    private final TraceScope traces;

    RowPublisher(Producer producer, Duration timeout, TraceScope traces) {
        this.producer = producer;
        this.timeout = timeout;
        this.traces = traces;
    }

    /** At most 8 s, so that many attempts fit into a stream's duplicate window. */
    private static BackOff retries() {
        ExponentialBackOff delays = new ExponentialBackOff(250, 2);
        delays.setMaxInterval(8_000);
        return delays;
    }

    /**
     * Publishes the next row of a key. The future completes within the timeout, and never exceptionally.
     *
     * @return null if the row has to wait for the outcomes of the earlier ones
     */
    @Nullable
    CompletableFuture<Outcome> publish(OutboxRow row, KeyChain chain, boolean isFirst) {
        Headers headers;
        try {
            headers = Columns.headers(row.headers());
        } catch (IllegalArgumentException e) {
            String reason = String.valueOf(e.getMessage());
            return isFirst
                    ? CompletableFuture.completedFuture(new Outcome.Rejected(row.id(), row.subject(), reason))
                    : null;
        }
        StreamMessage message =
                new StreamMessage(row.subject(), headers, row.payload(), Timeouts.of(timeout), row.attempts() > 0);
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        boolean isTaken = traces.within(
                headers,
                () -> producer.publishNext(chain, message, result -> outcome.complete(outcomeOf(row, result))));
        return isTaken ? outcome : null;
    }

    private static Outcome outcomeOf(OutboxRow row, PublishOutcome result) {
        return switch (result) {
            case PublishOutcome.Stored _ -> new Outcome.Stored(row.id());
            case PublishOutcome.Staged _ ->
                new Outcome.Rejected(
                        row.id(), row.subject(), "it has the headers of an atomic batch, which an outbox cannot send");
            case PublishFailure failure when failure.cause() == Cause.BEHIND_FAILURE -> new Outcome.Skipped(row.id());
            case PublishFailure failure
            when failure.verdict() == Verdict.REFUSED -> new Outcome.Rejected(row.id(), row.subject(), failure.why());
            case PublishFailure failure ->
                new Outcome.Failed(row.id(), row.subject(), failure.why(), delayAfter(row.attempts()));
        };
    }

    private static Duration delayAfter(int earlierAttempts) {
        BackOffExecution delays = RETRIES.start();
        for (int i = 0; i < Math.min(earlierAttempts, ATTEMPTS_COUNTED); i++) {
            delays.nextBackOff();
        }
        return Duration.ofMillis(delays.nextBackOff());
    }

    Outcome pending(OutboxRow row) {
        return new Outcome.Pending(row.id(), timeout);
    }
}
