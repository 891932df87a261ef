package dev.natsbroker.spring.listener.jetstream.lag;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.core.StreamPosition;
import dev.natsbroker.spring.listener.jetstream.source.ConnectionBudget;
import dev.natsbroker.spring.listener.jetstream.source.OrderedSource;
import dev.natsbroker.spring.listener.jetstream.source.Turns;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.Message;
import io.nats.client.NUID;
import io.nats.client.api.ApiResponse;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerCreateRequest;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.MessageGetRequest;
import io.nats.client.api.MessageInfo;
import io.nats.client.api.StreamInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one measurement of lag. None blocks, and none is sent after the deadline.
 *
 * @param prefix the prefix of the JetStream API
 */
public record LagQueries(Connection connection, String prefix, String stream, NatsClock clock, long deadlineNanos) {
    private static final Duration PROBE_INACTIVE_THRESHOLD = Duration.ofSeconds(5);

    public CompletableFuture<ConsumerInfo> consumer(String name) {
        return ask("CONSUMER.INFO." + stream + "." + name, new byte[0])
                .thenApply(response -> accepted(new ConsumerInfo(response)));
    }

    /** Counts for an ordered listener that has no consumer, with one that is deleted at once: nothing else counts from a sequence by subject. */
    public CompletableFuture<ConsumerInfo> consumerAt(StreamPosition position, ConsumerConfiguration selection) {
        return ask("STREAM.INFO." + stream, new byte[0]).thenCompose(response -> {
            String name = NUID.nextGlobal();
            long from = position.nextIn(accepted(new StreamInfo(response)));
            ConsumerConfiguration probe = OrderedSource.configuration(selection, name, from)
                    .inactiveThreshold(PROBE_INACTIVE_THRESHOLD)
                    .build();
            String filter = probe.getFilterSubject() == null ? "" : "." + probe.getFilterSubject();
            return ask(
                            "CONSUMER.CREATE." + stream + "." + name + filter,
                            new ConsumerCreateRequest(stream, probe).serialize())
                    .thenApply(created -> {
                        connection.publish(
                                prefix + "CONSUMER.DELETE." + stream + "." + name,
                                connection.createInbox(),
                                new byte[0]);
                        return accepted(new ConsumerInfo(created));
                    });
        });
    }

    /** When the first message from this sequence on was stored that matches the consumer's filters; {@link Instant#MAX} if there is none. */
    CompletableFuture<Instant> firstStored(ConsumerInfo consumer, long sequence) {
        List<String> filters = consumer.getConsumerConfiguration().getFilterSubjects();
        CompletableFuture<Instant> first = CompletableFuture.completedFuture(Instant.MAX);
        for (String filter : filters == null || filters.isEmpty() ? List.of(">") : filters) {
            first = first.thenCombine(stored(sequence, filter), (one, other) -> one.isBefore(other) ? one : other);
        }
        return first;
    }

    /** The response contains the payload, so these requests take turns. */
    private CompletableFuture<Instant> stored(long sequence, String filter) {
        Turns reads = ConnectionBudget.of(connection).reads;
        CompletableFuture<@Nullable Void> turn = reads.take();
        byte[] request = MessageGetRequest.nextForSubject(sequence, filter).serialize();
        return turn.thenComposeAsync(
                        begun -> ask("STREAM.MSG.GET." + stream, request),
                        connection.getOptions().getExecutor())
                .whenComplete((response, failure) -> reads.end(turn))
                .thenApply(this::timeOf);
    }

    private Instant timeOf(Message response) {
        MessageInfo message = new MessageInfo(response, stream, false);
        return message.getApiErrorCode() == ErrorCodes.NO_MESSAGE
                ? Instant.MAX
                : Objects.requireNonNull(accepted(message).getTime()).toInstant();
    }

    private CompletableFuture<Message> ask(String subject, byte[] request) {
        long left = deadlineNanos - clock.nanoTime();
        if (left <= 0) {
            return CompletableFuture.failedFuture(new TimeoutException("No time is left to ask " + subject));
        }
        try {
            // jnats expires a request only at its next cleanup, seconds later
            return connection
                    .requestWithTimeout(prefix + subject, request, Duration.ofNanos(left))
                    .copy()
                    .orTimeout(left, TimeUnit.NANOSECONDS);
        } catch (IllegalStateException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static <T extends ApiResponse<T>> T accepted(T response) {
        try {
            return response.throwOnHasError();
        } catch (JetStreamApiException e) {
            throw new CompletionException(e);
        }
    }
}
