package dev.natsbroker.spring.topology;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.partition.PartitionLookup;
import dev.natsbroker.spring.partition.PartitionRoutes;
import dev.natsbroker.spring.partition.PartitionState;
import dev.natsbroker.spring.partition.Partitioning;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks after the declared streams of a running application. It finishes a change of partitions whose instance has crashed, and tells the connection of
 * one, which a core publish would never notice. At first it also restores {@link UndoneSubjects}. Thread-safe; one check runs at a time.
 */
final class PartitionWatch {
    private static final Logger log = LoggerFactory.getLogger(PartitionWatch.class);

    /** Long enough for an update that was under way at the start. A later change is deliberate. */
    private static final int CHECKS_OF_SUBJECTS = 6;

    private final NatsConnectionFactory connections;
    private final Provision provision;
    private final Map<String, StreamConfiguration> streams;
    private final AtomicLong checks = new AtomicLong();
    /** The count with which each was last seen complete. */
    private final Map<String, Integer> complete = new ConcurrentHashMap<>();

    private volatile boolean isStopped;

    PartitionWatch(NatsConnectionFactory connections, Topology topology, Provision provision) {
        this.connections = connections;
        this.provision = provision;
        this.streams = topology.streams();
    }

    void start() {
        if (!isStopped && !streams.isEmpty()) {
            var unused = connections.getClock().schedule(this::checkAll, PartitionLookup.INTERVAL);
        }
    }

    void stop() {
        isStopped = true;
    }

    private void checkAll() {
        Connection connection = connections.getConnectionIfPresent();
        boolean checksSubjects = provision.mayUpdate() && checks.incrementAndGet() <= CHECKS_OF_SUBJECTS;
        streams.forEach((stream, declared) -> {
            if (!isStopped && connection != null && connection.getStatus() == Connection.Status.CONNECTED) {
                check(connection, stream);
                if (checksSubjects) {
                    checkSubjects(connection, stream, declared);
                }
            }
        });
        start();
    }

    private void checkSubjects(Connection connection, String stream, StreamConfiguration declared) {
        try {
            PartitionRoutes routes =
                    connections.producerOf(connection).partitions().routes();
            new UndoneSubjects(new StreamProvisioning(connection, connections.getJetStreamOptions(), Provision.UPDATE))
                    .restore(declared, routes.confirmed(stream));
        } catch (RuntimeException e) {
            log.warn("The subjects of stream '{}' could not be checked or restored: {}", stream, e.getMessage());
        }
    }

    private void check(Connection connection, String stream) {
        JetStreamOptions options = connections.getJetStreamOptions();
        PartitionRoutes routes = connections.producerOf(connection).partitions().routes();
        try {
            Partitioning changed = hasChanged(new PartitionLookup(connection, options), routes, stream)
                    ? new PartitionProvisioning(connection, options, provision).resume(stream, 0)
                    : null;
            if (changed != null) {
                routes.confirm(changed);
                complete.put(stream, changed.count());
            }
        } catch (NatsException e) {
            log.warn("The new partitions of stream '{}' may not be open yet; trying again: {}", stream, e.getMessage());
        } catch (IOException | JetStreamApiException | RuntimeException e) {
            log.debug("Stream '{}' could not be checked for new partitions", stream, e);
        }
    }

    private boolean hasChanged(PartitionLookup server, PartitionRoutes routes, String stream)
            throws IOException, JetStreamApiException {
        Partitioning known = routes.confirmed(stream);
        if (known == null) { // a user who provisions nothing need not be permitted to ask
            return provision != Provision.NONE && PartitionState.RETIRED.holdsFor(server.infoOf(stream));
        }
        Partitioning found = server.find(stream);
        if (found == null || !found.serves(known)) {
            return false;
        }
        boolean hasMoreSubjects = !SubjectFilters.of(known.filters()).covers(SubjectFilters.of(found.filters()));
        return hasMoreSubjects || (!found.history().isEmpty() && found.count() != complete.getOrDefault(stream, 0));
    }
}
