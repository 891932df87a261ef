package dev.natsbroker.spring.partition;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.NatsException;
import io.nats.client.JetStreamApiException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The partitioned streams that the publishers of one connection know of. A declaration only says where to look: messages are divided as the server's
 * streams say, and not at all if the two disagree. Thread-safe.
 */
public final class PartitionRoutes {
    private static final long ABSENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** @param isConfirmed whether the server has described it */
    public record Route(Partitioning partitioning, boolean isConfirmed) {}

    /** The server lacked the stream of a followed route. If that was confirmed, it is another JetStream; otherwise the stream may still come. */
    private record Absence(boolean wasConfirmed, long askedAt) {
        boolean holdsFor(Route route, long now) {
            return wasConfirmed || (!route.isConfirmed && now - askedAt < ABSENCE_NANOS);
        }
    }

    private final AtomicReference<List<Route>> routes = new AtomicReference<>(List.of());
    private final Map<String, Absence> absences = new ConcurrentHashMap<>();
    private final LongSupplier nanoTime;
    private volatile Supplier<PartitionRoutes> followed = () -> this;

    public PartitionRoutes() {
        this(NatsClock.system()::nanoTime);
    }

    public PartitionRoutes(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Also looks for the streams of another connection, which may or may not lead to the same JetStream. */
    public void follow(Supplier<PartitionRoutes> other) {
        followed = other;
    }

    /** Notes a stream that the application expects. */
    public void declare(Partitioning declared) {
        put(new Route(declared, false));
    }

    /** Notes a stream as the server has it. */
    public void confirm(Partitioning existing) {
        put(new Route(existing, true));
    }

    /** Notes that the server has the stream without partitions. */
    public void forget(String stream) {
        routes.updateAndGet(before -> before.stream()
                .filter(each -> !each.partitioning.stream().equals(stream))
                .toList());
    }

    private void put(Route route) {
        routes.updateAndGet(before -> {
            Map<String, Route> byName = new LinkedHashMap<>();
            before.forEach(each -> byName.put(each.partitioning.stream(), each));
            byName.merge(route.partitioning.stream(), route, (old, added) -> added.isConfirmed ? added : old);
            return List.copyOf(byName.values());
        });
    }

    /** The same list until a route changes. */
    public List<Route> snapshot() {
        return routes.get();
    }

    public List<Partitioning> all() {
        return routes.get().stream().map(Route::partitioning).toList();
    }

    /** A stream as the server has last described it; null if it has not. */
    public @Nullable Partitioning confirmed(String stream) {
        return routes.get().stream()
                .filter(each -> each.isConfirmed && each.partitioning.stream().equals(stream))
                .map(Route::partitioning)
                .findAny()
                .orElse(null);
    }

    public boolean isEmpty() {
        return routes.get().isEmpty() && followed.get().routes.get().isEmpty();
    }

    /** The name of the partitioned stream that is known to have this subject; null if there is none. */
    public @Nullable String streamNameOf(String subject) {
        Route route = routeOf(subject);
        return route == null ? null : route.partitioning.stream();
    }

    /** What is known of a subject without asking the server: null if it has no partitions, and not confirmed if {@link #streamOf} has to ask. */
    public @Nullable Route knownRouteOf(String subject) {
        Route own = routeOf(subject);
        Route other = own == null ? followedRouteOf(subject) : null;
        return other == null ? own : new Route(other.partitioning, false);
    }

    private @Nullable Route followedRouteOf(String subject) {
        Route route = followed.get().routeOf(subject);
        if (route == null) {
            return null;
        }
        Absence absence = absences.get(route.partitioning.stream());
        return absence != null && absence.holdsFor(route, nanoTime.getAsLong()) ? null : route;
    }

    private @Nullable Route routeOf(String subject) {
        List<Route> all = routes.get();
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).partitioning.captures(subject)) {
                return all.get(i);
            }
        }
        return null;
    }

    /**
     * The partitioned stream that has a subject; null if there is none. Asks the server once for a stream that is only declared.
     *
     * @throws NatsException if the server's stream is missing or divided differently
     */
    public @Nullable Partitioning streamOf(String subject, PartitionLookup server)
            throws IOException, JetStreamApiException {
        Route route = routeOf(subject);
        if (route == null || route.isConfirmed) {
            return route == null ? followedStreamOf(subject, server) : route.partitioning;
        }
        Partitioning declared = route.partitioning;
        Partitioning existing = find(declared, server);
        if (existing == null) {
            throw new NatsException("Stream '" + declared.stream() + "' is declared with " + declared + ", but '"
                    + declared.streamOf(0) + "' does not exist; provision it");
        }
        if (!existing.serves(declared)) {
            throw new NatsException(declared.describeConflictWith(existing));
        }
        confirm(existing);
        return existing.captures(subject) ? existing : null;
    }

    private @Nullable Partitioning followedStreamOf(String subject, PartitionLookup server)
            throws IOException, JetStreamApiException {
        Route route = followedRouteOf(subject);
        if (route == null) {
            return null;
        }
        String stream = route.partitioning.stream();
        Partitioning existing = server.findIfOffered(stream);
        if (existing == null || !existing.captures(subject)) {
            absences.put(stream, new Absence(route.isConfirmed, nanoTime.getAsLong()));
        }
        if (existing == null) {
            return null;
        }
        confirm(existing);
        return existing.captures(subject) ? existing : null;
    }

    private static @Nullable Partitioning find(Partitioning declared, PartitionLookup server)
            throws IOException, JetStreamApiException {
        try {
            return server.find(declared.stream());
        } catch (IOException e) {
            if (!server.wasDenied(declared.stream())) {
                throw e;
            }
            throw new NatsException(
                    "The partitions of stream '" + declared.stream()
                            + "' cannot be checked; permit the user to publish to "
                            + server.subjectToFind(declared.stream()),
                    e);
        }
    }
}
