package dev.natsbroker.spring.core;

import io.nats.client.Connection;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Holds the publisher of a factory's current connection. That of a closed connection fails its publishes by itself. Thread-safe. */
final class OrderedPublishers {
    private final ReentrantLock lock = new ReentrantLock();
    private final Supplier<Connection> connections;
    private final boolean mayPack;
    private volatile @Nullable OrderedPublisher current;

    /** {@code mayPack} requires that other users of the connection call {@link #flush} first. */
    OrderedPublishers(Supplier<Connection> connections, boolean mayPack) {
        this.connections = connections;
        this.mayPack = mayPack;
    }

    /** All templates of a {@link DefaultNatsConnectionFactory} share its publisher, for which it waits when it stops. */
    static OrderedPublishers of(NatsConnectionFactory factory) {
        return factory instanceof DefaultNatsConnectionFactory own
                ? own.publishers()
                : new OrderedPublishers(factory::getConnection, false);
    }

    /** Waits for the connection, as the factory does. */
    OrderedPublisher current() {
        return on(connections.get());
    }

    /** See {@link OrderedPublisher#flush}. */
    void flush() {
        OrderedPublisher present = current;
        if (present != null) {
            present.flush();
        }
    }

    OrderedPublisher on(Connection connection) {
        OrderedPublisher present = current;
        return present != null && present.isFor(connection) ? present : replace(connection);
    }

    private OrderedPublisher replace(Connection connection) {
        lock.lock();
        try {
            OrderedPublisher present = current;
            if (present != null && present.isFor(connection)) {
                return present;
            }
            OrderedPublisher created = new OrderedPublisher(connection, mayPack);
            // A slow caller may come with the predecessor of the current connection.
            if (connection.getStatus() != Connection.Status.CLOSED) {
                current = created;
            }
            return created;
        } finally {
            lock.unlock();
        }
    }
}
