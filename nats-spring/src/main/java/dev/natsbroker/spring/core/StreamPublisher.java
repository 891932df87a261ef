package dev.natsbroker.spring.core;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.Message;
import io.nats.client.api.PublishAck;
import io.nats.client.impl.Headers;
import io.nats.client.support.NatsJetStreamConstants;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Publishes to streams with a request whose reply is the publish acknowledgement, and retries during a leader change. */
final class StreamPublisher {
    /** ADR-22. */
    private static final int RETRIES = 2;

    /** {@code err_code} of a leader that was deposed before it knew whether the message is stored. */
    private static final int OUTCOME_UNKNOWN = 10008;

    private static final byte[] REFUSAL_START = "{\"error\"".getBytes(StandardCharsets.US_ASCII);

    private StreamPublisher() {}

    static PublishAck publish(
            Connection connection, String subject, @Nullable Headers headers, byte[] body, Duration timeout) {
        return ackOf(request(connection, subject, headers, body, timeout), subject);
    }

    /** Returns the stream's reply. */
    static Message request(
            Connection connection, String subject, @Nullable Headers headers, byte[] body, Duration timeout) {
        LeaderWait wait = new LeaderWait(connection, timeout, RETRIES);
        Message inDoubt = null;
        while (true) {
            try {
                Message reply = Requests.request(connection, subject, headers, body, wait.timeLeft());
                if (!asksForAnother(reply, headers) || !wait.awaitRetry()) {
                    return reply;
                }
                inDoubt = reply;
            } catch (NoRespondersException e) {
                if (!wait.awaitRetry()) {
                    if (inDoubt != null) {
                        return inDoubt; // "not stored" may be untrue
                    }
                    throw noStream(connection, subject, e);
                }
            }
        }
    }

    /** Only a message id prevents a retry from being stored twice. A new leader has no state for a batch in progress. */
    private static boolean asksForAnother(Message reply, @Nullable Headers headers) {
        if (headers == null
                || !isRefusal(reply.getData())
                || !headers.containsKey(NatsJetStreamConstants.MSG_ID_HDR)
                || headers.containsKey(NatsJetStreamConstants.NATS_BATCH_ID_HDR)) {
            return false;
        }
        try {
            ackOf(reply, "");
            return false;
        } catch (JetStreamException e) {
            return e.getErrorCode() == OUTCOME_UNKNOWN;
        }
    }

    /** A cheap check that avoids parsing acknowledgements twice. */
    private static boolean isRefusal(byte @Nullable [] answer) {
        return answer != null && Arrays.mismatch(answer, REFUSAL_START) == REFUSAL_START.length;
    }

    static CompletableFuture<PublishAck> publishAsync(
            Connection connection,
            String subject,
            @Nullable Headers headers,
            byte[] body,
            Duration timeout,
            Executor continuations) {
        LeaderWait wait = new LeaderWait(connection, timeout, RETRIES);
        Supplier<CompletableFuture<Message>> request =
                () -> Requests.requestAsync(connection, subject, headers, body, wait.timeLeft(), continuations);
        return requestAsync(request, headers, wait, continuations).handle((reply, failure) -> {
            if (failure != null) {
                throw failure(connection, subject, failure);
            }
            return ackOf(reply, subject);
        });
    }

    private static CompletableFuture<Message> requestAsync(
            Supplier<CompletableFuture<Message>> request,
            @Nullable Headers headers,
            LeaderWait wait,
            Executor continuations) {
        Supplier<CompletableFuture<Message>> again = () -> LeaderWait.pause(continuations)
                .thenCompose(ignored -> requestAsync(request, headers, wait, continuations));
        CompletableFuture<Message> attempt = request.get();
        return attempt.handle((reply, failure) -> {
                    boolean isPassing = failure == null ? asksForAnother(reply, headers) : isNobodyThere(failure);
                    if (!isPassing || !wait.takeRetry()) {
                        return attempt;
                    }
                    // After a reply with an unknown outcome, "not stored" may be untrue.
                    return again.get()
                            .exceptionallyCompose(
                                    later -> isNobodyThere(later) ? attempt : CompletableFuture.failedFuture(later));
                })
                .thenCompose(outcome -> outcome);
    }

    private static boolean isNobodyThere(Throwable failure) {
        return unwrap(failure) instanceof NoRespondersException;
    }

    private static Throwable unwrap(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    private static RuntimeException failure(Connection connection, String subject, Throwable failure) {
        Throwable cause = unwrap(failure);
        if (cause instanceof NoRespondersException noResponders) {
            return noStream(connection, subject, noResponders);
        }
        return cause instanceof RuntimeException unchecked ? unchecked : new CompletionException(cause);
    }

    static PublishAck ackOf(Message reply, String subject) {
        try {
            return new PublishAck(reply);
        } catch (JetStreamApiException e) {
            throw JetStreamFailures.refused("Message to '" + subject + "'", e);
        } catch (IOException e) {
            throw new JetStreamException(
                    "Message to '" + subject
                            + "' was answered, but not by a stream; another client is subscribed to the" + " subject",
                    0,
                    e);
        }
    }

    static JetStreamException noStream(Connection connection, String subject, NoRespondersException cause) {
        String what = "Message to '" + subject + "'";
        return JetStreamFailures.hasNoJetStream(connection)
                ? JetStreamFailures.notEnabled(what, cause)
                : new JetStreamException(
                        what
                                + " was not stored: no stream has this subject, or the stream has no leader for the moment;"
                                + " create a stream, add the subject to one, or publish again",
                        0,
                        cause);
    }
}
