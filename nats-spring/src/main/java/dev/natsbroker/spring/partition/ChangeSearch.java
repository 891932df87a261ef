package dev.natsbroker.spring.partition;

import dev.natsbroker.spring.support.Denials;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.StreamInfo;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out whether publishes go unanswered because their stream has got partitions, and tells the routes. Calls block. Used by one thread at a time. */
public final class ChangeSearch {
    private static final Logger log = LoggerFactory.getLogger(ChangeSearch.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final Connection connection;
    private final JetStreamOptions options;
    private final PartitionLookup server;
    private final PartitionRoutes routes;
    private boolean mayList = true;

    public ChangeSearch(Connection connection, JetStreamOptions options, PartitionRoutes routes) {
        this.connection = connection;
        this.options = JetStreamOptions.builder(options).requestTimeout(TIMEOUT).build();
        this.server = new PartitionLookup(connection, this.options);
        this.routes = routes;
    }

    /** Returns the streams with these subjects whose first partitions are not open yet. */
    public List<Partitioning> search(List<String> subjects) {
        subjects.stream()
                .flatMap(subject -> Stream.ofNullable(routes.streamNameOf(subject)))
                .distinct()
                .forEach(this::refresh);
        List<String> plain = subjects.stream()
                .filter(subject -> routes.streamNameOf(subject) == null)
                .toList();
        return plain.isEmpty()
                ? List.of()
                : dividedStreams().stream()
                        .flatMap(stream -> Stream.ofNullable(adopt(stream, plain)))
                        .toList();
    }

    private void refresh(String stream) {
        try {
            Partitioning found = server.find(stream);
            if (found != null && found.succeeds(routes.confirmed(stream))) {
                routes.confirm(found);
            }
        } catch (IOException | JetStreamApiException | RuntimeException e) {
            log.debug("The partitions of stream '{}' are not known", stream, e);
        }
    }

    /** Goes by the names, so that nothing is asked about the other streams. */
    private List<String> dividedStreams() {
        try {
            Set<String> names =
                    mayList ? Set.copyOf(connection.jetStreamManagement(options).getStreamNames()) : Set.of();
            return names.stream()
                    .filter(name -> names.contains(Partitioning.streamOf(name, 0)))
                    .toList();
        } catch (IOException | JetStreamApiException | RuntimeException e) {
            mayList = !Denials.wasRequestDenied(connection, "STREAM.NAMES");
            return List.of();
        }
    }

    /** Returns the partitioning if it is only prepared. */
    private @Nullable Partitioning adopt(String stream, List<String> subjects) {
        try {
            StreamInfo first = server.infoOf(Partitioning.streamOf(stream, 0));
            Partitioning found = first == null ? null : Partitioning.in(first.getConfiguration());
            if (found == null || !found.history().beganUndivided() || !found.overlaps(subjects)) {
                return null;
            }
            if (PartitionState.PREPARED.holdsFor(first)) {
                return found;
            }
            routes.confirm(found);
        } catch (IOException | JetStreamApiException | RuntimeException e) {
            log.debug("The partitions of stream '{}' are not known", stream, e);
        }
        return null;
    }
}
