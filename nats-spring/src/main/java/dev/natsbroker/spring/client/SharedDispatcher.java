package dev.natsbroker.spring.client;

import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.MessageHandler;
import io.nats.client.Subscription;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** One dispatcher, and so one thread, for all subscriptions of a connection whose handlers never block. Thread-safe. */
public final class SharedDispatcher {
    private static final Map<Connection, Dispatcher> DISPATCHERS = new ConcurrentHashMap<>();

    private SharedDispatcher() {}

    /**
     * Subscribes, and returns the action that unsubscribes.
     *
     * @param handler must not block, and must bound what it queues
     * @throws IllegalStateException if the connection is closed or draining
     */
    public static Runnable subscribe(
            Connection connection, String subject, @Nullable String queueGroup, MessageHandler handler) {
        Dispatcher dispatcher = DISPATCHERS.computeIfAbsent(connection, SharedDispatcher::create);
        forgetIfClosed(connection);
        Subscription subscription = queueGroup == null
                ? dispatcher.subscribe(subject, handler)
                : dispatcher.subscribe(subject, QueueGroups.forClient(connection, queueGroup), handler);
        return () -> {
            try {
                dispatcher.unsubscribe(subscription);
            } catch (IllegalStateException closed) {
                // the subscription has ended with its connection
            }
        };
    }

    private static Dispatcher create(Connection connection) {
        Dispatcher dispatcher = connection.createDispatcher();
        dispatcher.setPendingLimits(0, 0); // a burst on one subject must not drop the messages of others
        connection.addConnectionListener((same, event) -> forgetIfClosed(connection));
        return dispatcher;
    }

    private static void forgetIfClosed(Connection connection) {
        if (connection.getStatus() == Connection.Status.CLOSED) {
            DISPATCHERS.remove(connection);
        }
    }
}
