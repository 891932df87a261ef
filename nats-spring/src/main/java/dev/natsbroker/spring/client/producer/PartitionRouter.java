package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.client.JetStreamApi;
import dev.natsbroker.spring.client.Retries;
import dev.natsbroker.spring.client.StreamMessage;
import dev.natsbroker.spring.client.producer.PublishFailure.Cause;
import dev.natsbroker.spring.client.producer.PublishFailure.Verdict;
import dev.natsbroker.spring.partition.PartitionLookup;
import dev.natsbroker.spring.partition.PartitionRoutes;
import dev.natsbroker.spring.partition.PartitionedMessage;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.partition.RecentAddresses;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Addresses the messages of one connection to their partitions. Its public methods may wait for the server, once for each stream. Thread-safe. */
public final class PartitionRouter {
    /**
     * A message as it is to be sent, or as it was given and why it cannot be.
     *
     * @param stream null unless the subject is that of a partitioned stream
     * @param needsLookup whether the message has to wait for {@link #lookUp}
     */
    record Routed(
            StreamMessage message,
            @Nullable Partitioning stream,
            boolean needsLookup,
            @Nullable PublishFailure failure) {}

    /** Why the partitions of a stream are still not known. */
    record LookupFailure(PublishFailure failure, boolean isRetriable) {
        LookupFailure(String why, boolean isRetriable) {
            this(PublishFailure.of(Verdict.REFUSED_FOR_NOW, Cause.NO_PARTITION, why), isRetriable);
        }
    }

    private record Listing(long askedAt, List<Partitioning> streams) {
        List<String> names() {
            return streams.stream().map(Partitioning::stream).toList();
        }
    }

    private static final long LISTING_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final PartitionRoutes routes;
    private final PartitionLookup server;
    private final NatsClock clock;
    private final RecentAddresses recent = new RecentAddresses();
    private volatile @Nullable Listing listing;

    PartitionRouter(Connection connection, JetStreamOptions options, PartitionRoutes routes, NatsClock clock) {
        this.routes = routes;
        this.clock = clock;
        this.server = new PartitionLookup(connection, options);
    }

    /** The router of a connection that may be {@linkplain JetStreamApi#bind bound} to a domain. */
    public static PartitionRouter of(Connection bound) {
        return Producers.of(JetStreamApi.unbind(bound), JetStreamApi.optionsOf(bound))
                .partitions();
    }

    public PartitionRoutes routes() {
        return routes;
    }

    /** Asks the server for the partitioned streams that overlap a subject, and from then on publishes to them. */
    public List<Partitioning> discover(String subject) throws IOException, JetStreamApiException {
        List<Partitioning> found = server.overlapping(List.of(subject));
        found.forEach(routes::confirm);
        return found;
    }

    /** Like {@link #discover}, for a caller that asks before each message: what the server has said is used for a second, unless another stream has got partitions. */
    public boolean discoverOften(String subject) throws IOException, JetStreamApiException {
        Listing last = listing;
        if (last == null
                || clock.nanoTime() - last.askedAt > LISTING_NANOS
                || !last.names().containsAll(server.candidates())) {
            last = new Listing(clock.nanoTime(), server.overlapping(List.of(">")));
            listing = last;
        }
        Optional<Partitioning> found =
                last.streams.stream().filter(each -> each.captures(subject)).findAny();
        found.ifPresent(routes::confirm);
        return found.isPresent();
    }

    /**
     * Addresses a message that does not pass the {@link Producer}.
     *
     * @return null unless a partitioned stream has the subject
     * @throws NatsException if the stream's partitions are not known within {@code limit}, or are not as declared
     * @throws IllegalArgumentException if the message cannot be stored in one partition
     */
    public @Nullable PartitionedMessage address(String subject, @Nullable Headers headers, Duration limit) {
        Partitioning stream = routes.isEmpty() ? null : streamOf(subject, limit);
        return stream == null ? null : PartitionedMessage.of(stream, subject, headers);
    }

    /** Never asks the server. */
    Routed route(StreamMessage message) {
        PartitionRoutes.Route known = routes.knownRouteOf(message.subject());
        if (known == null) {
            return new Routed(message, null, false, null);
        }
        Partitioning stream = known.partitioning();
        if (!known.isConfirmed()) {
            return new Routed(message, stream, true, null);
        }
        try {
            PartitionedMessage address = message.headers() == null
                    ? recent.of(stream, message.subject())
                    : PartitionedMessage.of(stream, message.subject(), message.headers());
            return new Routed(address.applyTo(message), stream, false, null);
        } catch (IllegalArgumentException e) {
            return new Routed(message, stream, false, PublishFailure.unsent(e));
        }
    }

    /** Asks the server once, and blocks. Returns null if {@link #route} now knows the subject. */
    @Nullable
    LookupFailure lookUp(String subject) {
        try {
            routes.streamOf(subject, server);
            return null;
        } catch (NatsException e) {
            return new LookupFailure(String.valueOf(e.getMessage()), false);
        } catch (IOException | JetStreamApiException | RuntimeException e) {
            return new LookupFailure(notLookedUp(subject, e.getMessage()), isTemporary(e));
        }
    }

    static String notLookedUp(String subject, @Nullable String why) {
        return "The partitions of the stream at '" + subject + "' could not be looked up: " + why;
    }

    private @Nullable Partitioning streamOf(String subject, Duration limit) {
        long firstFailure = 0;
        for (int attempt = 0; ; attempt++) {
            try {
                return routes.streamOf(subject, server);
            } catch (IOException | JetStreamApiException | IllegalStateException e) {
                firstFailure = attempt == 0 ? clock.nanoTime() : firstFailure;
                if (!isTemporary(e) || clock.nanoTime() - firstFailure >= limit.toNanos() || !pause()) {
                    throw new NatsException(notLookedUp(subject, e.getMessage()), e);
                }
            }
        }
    }

    /** Returns false if the thread is interrupted. */
    private boolean pause() {
        try {
            clock.sleep(Retries.PAUSE);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static boolean isTemporary(Exception failure) {
        return failure instanceof JetStreamApiException error
                ? ErrorCodes.isTemporary(error.getErrorCode(), error.getApiErrorCode())
                : failure instanceof IOException;
    }
}
