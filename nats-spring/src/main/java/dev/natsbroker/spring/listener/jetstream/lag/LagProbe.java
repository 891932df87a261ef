package dev.natsbroker.spring.listener.jetstream.lag;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import io.nats.client.Connection;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the server what waits for a listener. It asks only when somebody wants to know and at most once a second, and all callers together wait
 * at most a second for the response. Thread-safe.
 */
public final class LagProbe {
    private static final Logger log = LoggerFactory.getLogger(LagProbe.class);
    private static final long LIMIT_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long REUSE_NANOS = Duration.ofSeconds(1).toNanos();

    /** Longer than the limit, so that a scrape does not wait again for each meter. */
    private static final long REUSE_UNANSWERED_NANOS = Duration.ofSeconds(5).toNanos();

    /** The causes of missed messages that are no loss, because a client has asked for the removal. */
    private static final Set<String> ON_PURPOSE = Set.of("purge", "delete", "rollup");

    private final NatsConnectionFactory connections;
    private final String prefix;
    private final String stream;
    private final Listener listener;
    private final AtomicReference<@Nullable Measurement> last = new AtomicReference<>();

    /** The listener whose lag is measured. */
    public interface Listener {
        /** Looks up its consumer. */
        CompletableFuture<ConsumerInfo> consumer(LagQueries queries);

        /** How many messages it holds. */
        int held();

        /** When the oldest of them was stored; {@link Instant#MAX} if it holds none. */
        Instant oldestHeld();
    }

    private static final class Measurement {
        final NatsClock clock;
        final long beganNanos;
        final boolean hasAge;
        final CompletableFuture<Map<String, Long>> missed = new CompletableFuture<>();
        final CompletableFuture<Long> messages = new CompletableFuture<>();
        final CompletableFuture<Duration> age = new CompletableFuture<>();
        volatile boolean unanswered;

        Measurement(NatsClock clock, boolean hasAge) {
            this.clock = clock;
            this.beganNanos = clock.nanoTime();
            this.hasAge = hasAge;
        }

        boolean isCurrent() {
            return clock.nanoTime() - beganNanos < (unanswered || !age.isDone() ? REUSE_UNANSWERED_NANOS : REUSE_NANOS);
        }
    }

    public LagProbe(NatsConnectionFactory connections, String prefix, String stream, Listener listener) {
        this.connections = connections;
        this.prefix = prefix;
        this.stream = stream;
        this.listener = listener;
    }

    /** Begins a measurement, unless there is a current one or no connection; returns whether it did. Does not wait. */
    public boolean measure() {
        return measure(true);
    }

    /** The same without the age, for which the server sends a whole message. */
    public void measureCounts() {
        measure(false);
    }

    private boolean measure(boolean withAge) {
        Connection connection = connections.getConnectionIfPresent();
        if (connection == null || connection.getStatus() != Connection.Status.CONNECTED) {
            last.set(null);
            return false;
        }
        Measurement before = last.get();
        if (before != null && before.isCurrent() && (before.hasAge || !withAge)) {
            return false;
        }
        Measurement next = new Measurement(connections.getClock(), withAge);
        if (!last.compareAndSet(before, next)) {
            return false;
        }
        LagQueries queries = new LagQueries(connection, prefix, stream, next.clock, next.beganNanos + LIMIT_NANOS);
        listener.consumer(queries)
                .thenCompose(consumer -> {
                    next.messages.complete(count(consumer));
                    next.missed.complete(missedBy(consumer));
                    CompletableFuture<Instant> first =
                            withAge ? oldest(consumer, queries) : CompletableFuture.completedFuture(Instant.MAX);
                    return first.thenAccept(oldest -> next.age.complete(age(oldest, consumer)));
                })
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        log.debug("The lag of a listener on stream '{}' is unknown", stream, failure);
                        next.unanswered = failure.getCause() instanceof TimeoutException;
                        next.messages.completeExceptionally(failure);
                        next.missed.completeExceptionally(failure);
                        next.age.completeExceptionally(failure);
                    }
                });
        return true;
    }

    /** Without acknowledgements, the server forgets a message that still waits in the listener. */
    private long count(ConsumerInfo consumer) {
        return consumer.getNumPending() + (isAcknowledged(consumer) ? consumer.getNumAckPending() : listener.held());
    }

    /** nats-server lacks the member. */
    private static Map<String, Long> missedBy(ConsumerInfo consumer) {
        Map<String, Long> missed = new TreeMap<>();
        JsonValue causes = JsonValueUtils.readValue(consumer.getJv(), "missed");
        for (JsonValue each : causes == null || causes.array == null ? List.<JsonValue>of() : causes.array) {
            missed.put(JsonValueUtils.readString(each, "cause", ""), JsonValueUtils.readLong(each, "count", 0));
        }
        missed.keySet().removeAll(ON_PURPOSE);
        return missed;
    }

    private CompletableFuture<Instant> oldest(ConsumerInfo consumer, LagQueries queries) {
        if (consumer.getNumAckPending() > 0) {
            return queries.firstStored(consumer, consumer.getAckFloor().getStreamSequence() + 1);
        }
        Instant held = isAcknowledged(consumer) ? Instant.MAX : listener.oldestHeld();
        return held.equals(Instant.MAX) && consumer.getNumPending() > 0
                ? queries.firstStored(consumer, consumer.getDelivered().getStreamSequence() + 1)
                : CompletableFuture.completedFuture(held);
    }

    private static boolean isAcknowledged(ConsumerInfo consumer) {
        return consumer.getConsumerConfiguration().getAckPolicy() != AckPolicy.None;
    }

    /** By the server's clock, which has also stamped the message. */
    private static Duration age(Instant oldest, ConsumerInfo consumer) {
        ZonedDateTime reported = consumer.getTimestamp();
        Instant now = reported == null ? Instant.now() : reported.toInstant();
        return oldest.isBefore(now) ? Duration.between(oldest, now) : Duration.ZERO;
    }

    /** The messages that are undelivered or unacknowledged; null if unknown. */
    @Nullable
    Long messages() {
        Measurement current = current();
        return current == null ? null : await(current, current.messages);
    }

    /** The age of the oldest of them; zero if there is none, null if unknown. */
    @Nullable
    public Duration age() {
        Measurement current = current();
        return current == null ? null : await(current, current.age);
    }

    /** The messages that its consumer has missed by limits or given up, by cause; null if unknown. */
    @Nullable
    public Map<String, Long> missed() {
        measureCounts();
        Measurement current = last.get();
        return current == null ? null : await(current, current.missed);
    }

    private @Nullable Measurement current() {
        measure();
        return last.get();
    }

    private static <T> @Nullable T await(Measurement measurement, CompletableFuture<T> value) {
        try {
            return measurement.clock.awaitDone(measurement.beganNanos + LIMIT_NANOS, value) ? value.get() : null;
        } catch (ExecutionException | CancellationException e) {
            return null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
    }
}
