package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.support.OutboundMessage;
import dev.natsbroker.spring.support.PayloadTooLargeException;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.Message;
import io.nats.client.api.PublishAck;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Makes one attempt to publish a row. It uses no template, which would retry, and replace the stored trace headers. Thread-safe. */
final class RowPublisher {
    private static final Duration FIRST_RETRY = Duration.ofMillis(250);

    /** Makes 8 s, so that many attempts fit into a stream's duplicate window. */
    private static final int MAX_DOUBLINGS = 5;

    private static final int BAD_REQUEST = 400;

    /** {@code err_code}s of a bad request that can pass: the account is full; an expected sequence cannot be checked yet. */
    private static final Set<Integer> TEMPORARY = Set.of(10002, 10164);

    /** {@code err_code} of a rollup that the stream does not allow, which has the status of a server error. */
    private static final int ROLLUP_FAILED = 10111;

    private final Connection connection;
    private final Duration timeout;
    private final TraceScope traces;

    RowPublisher(Connection connection, Duration timeout, TraceScope traces) {
        this.traces = traces;
        this.connection = connection;
        this.timeout = timeout;
    }

    /** The future completes within the timeout, and never exceptionally. */
    CompletableFuture<Outcome> publish(OutboxRow row) {
        try {
            Headers headers = Columns.headers(row.headers());
            OutboundMessage.requireFits(connection, row.subject(), headers, row.payload());
            return traces.within(
                            headers,
                            () -> connection.requestWithTimeout(row.subject(), headers, row.payload(), timeout))
                    .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
                    .handle((reply, failure) -> failure == null ? answered(row, reply) : unanswered(row, failure));
        } catch (IllegalArgumentException | PayloadTooLargeException e) {
            return CompletableFuture.completedFuture(
                    new Outcome.Rejected(row.id(), row.subject(), String.valueOf(e.getMessage())));
        } catch (IllegalStateException e) {
            return CompletableFuture.completedFuture(failed(row, "not sent: " + e.getMessage()));
        }
    }

    private static Outcome answered(OutboxRow row, Message reply) {
        try {
            PublishAck unused = new PublishAck(reply);
            return new Outcome.Stored(row.id());
        } catch (JetStreamApiException e) {
            String reason = e.getErrorDescription() + " (err_code " + e.getApiErrorCode() + ")";
            return isFinal(e) ? new Outcome.Rejected(row.id(), row.subject(), reason) : failed(row, reason);
        } catch (IOException | RuntimeException e) {
            return failed(row, "answered, but not by a stream; another client is subscribed to the subject");
        }
    }

    private static boolean isFinal(JetStreamApiException e) {
        return e.getApiErrorCode() == ROLLUP_FAILED
                || (e.getErrorCode() == BAD_REQUEST && !TEMPORARY.contains(e.getApiErrorCode()));
    }

    private Outcome unanswered(OutboxRow row, Throwable failure) {
        return failed(
                row,
                failure instanceof TimeoutException
                        ? "no acknowledgement within " + timeout.toMillis() + " ms"
                        : "no stream has this subject, the stream has no leader, or the connection was lost");
    }

    private static Outcome failed(OutboxRow row, String reason) {
        Duration delay = FIRST_RETRY.multipliedBy(1L << Math.min(row.attempts(), MAX_DOUBLINGS));
        return new Outcome.Failed(row.id(), row.subject(), reason, delay);
    }

    Outcome pending(OutboxRow row) {
        return new Outcome.Pending(row.id(), timeout);
    }
}
