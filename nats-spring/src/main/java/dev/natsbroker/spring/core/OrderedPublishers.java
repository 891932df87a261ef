package dev.natsbroker.spring.core;

import io.nats.client.Connection;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Holds the publisher of a factory's current connection. That of a closed connection fails its publishes by itself. Thread-safe. */
final class OrderedPublishers {
    private final ReentrantLock lock = new ReentrantLock();
    private volatile @Nullable OrderedPublisher current;

    /** All templates of a {@link DefaultNatsConnectionFactory} share its publisher, for which it waits when it stops. */
    static OrderedPublishers of(NatsConnectionFactory factory) {
        return factory instanceof DefaultNatsConnectionFactory own ? own.publishers() : new OrderedPublishers();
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
            OrderedPublisher created = new OrderedPublisher(connection);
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
