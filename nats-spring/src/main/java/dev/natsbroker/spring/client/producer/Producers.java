package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.NatsScheduler;
import dev.natsbroker.spring.client.wire.ConnectionName;
import dev.natsbroker.spring.partition.PartitionRoutes;
import dev.natsbroker.spring.partition.PartitionedMessage;
import dev.natsbroker.spring.partition.Partitioning;
import io.nats.client.Connection;
import io.nats.client.ConnectionListener;
import io.nats.client.JetStreamOptions;
import io.nats.client.impl.Headers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the one {@link Producer} of a connection, so that all who publish on it share one order. Code that has the connection's factory asks that
 * instead. Thread-safe.
 *
 * <p>Design note: an application may implement the factory itself, and parts of the API are given only a connection.
 */
public final class Producers {
    private static final Map<Connection, Producer> ALL = new ConcurrentHashMap<>();

    private Producers() {}

    /** Creates the producer of a new connection; nobody may have published on it yet. */
    public static Producer start(Connection connection, Producer.Settings settings) {
        return find(connection, settings);
    }

    /** The producer of a connection; one with the default settings if the application has made the connection itself. */
    public static Producer of(Connection connection, JetStreamOptions options) {
        Producer present = ALL.get(connection);
        if (present != null) {
            return present;
        }
        PublishCounts counts = new PublishCounts(ConnectionName.in(connection.getOptions()));
        return find(
                connection,
                new Producer.Settings(options, NatsScheduler.system(), counts, false, new PartitionRoutes()));
    }

    /** The scheduler of a connection's producer; the system's if there is no connection. */
    public static NatsScheduler schedulerOf(@Nullable Connection connection) {
        Producer producer = connection == null ? null : ALL.get(connection);
        return producer == null ? NatsScheduler.system() : producer.scheduler();
    }

    /** The partitioned streams that a connection's application declares or has published to. Does not ask the server. */
    public static List<Partitioning> partitionedStreamsOf(Connection connection) {
        return routesOf(connection).all();
    }

    /** See {@link PartitionRouter#address}; for a core publish, which a stream with the subject would store if it had no partitions. */
    public static @Nullable PartitionedMessage address(
            Connection connection, String subject, @Nullable Headers headers) {
        Producer producer = ALL.get(connection);
        return producer == null ? null : producer.partitions().address(subject, headers, Duration.ZERO);
    }

    /** The routes of a connection's producer; new ones, which nobody reads, if it has none. */
    public static PartitionRoutes routesOf(Connection connection) {
        Producer producer = ALL.get(connection);
        return producer == null ? new PartitionRoutes() : producer.partitions().routes();
    }

    private static Producer find(Connection connection, Producer.Settings settings) {
        Producer producer = ALL.computeIfAbsent(connection, key -> new Producer(key, settings));
        Forgetting forgetting = new Forgetting(connection);
        connection.addConnectionListener(forgetting);
        forgetting.ifClosed(connection);
        return producer;
    }

    /** The producer of a closed connection fails its publishes by itself. */
    private record Forgetting(Connection key) implements ConnectionListener {
        @Override
        @Deprecated
        public void connectionEvent(Connection source, Events type) {
            ifClosed(source);
        }

        void ifClosed(Connection source) {
            if (source.getStatus() == Connection.Status.CLOSED) {
                ALL.remove(key);
            }
        }
    }
}
