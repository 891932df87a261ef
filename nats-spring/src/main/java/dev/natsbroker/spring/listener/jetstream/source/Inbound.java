package dev.natsbroker.spring.listener.jetstream.source;

import dev.natsbroker.spring.client.QueueGroups;
import dev.natsbroker.spring.listener.Dispatchers;
import dev.natsbroker.spring.listener.RoundTrips;
import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.MessageHandler;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A subscription that is drained on close, so that no message from the server is lost. Thread-safe except for {@link #subscribe}. */
public final class Inbound {
    private static final Logger log = LoggerFactory.getLogger(Inbound.class);
    private static final Duration DRAIN = Duration.ofSeconds(5);

    private final Connection connection;
    private final Dispatcher dispatcher;
    private @Nullable String inbox;

    public Inbound(Connection connection, MessageHandler handler) {
        this.connection = connection;
        // 0 means no limit: the container bounds what it requests, and a dropped message would be delayed by its ack
        // wait
        this.dispatcher = connection.createDispatcher(handler);
        dispatcher.setPendingLimits(0, 0);
    }

    public void subscribe(String subject, @Nullable String queueGroup) {
        inbox = subject;
        if (queueGroup == null) {
            dispatcher.subscribe(subject);
        } else {
            dispatcher.subscribe(subject, QueueGroups.forClient(connection, queueGroup));
        }
    }

    /** Unsubscribes, and returns when all messages that the server had already sent have been handled. */
    public void close() {
        if (!dispatcher.isActive()) {
            return;
        }
        if (connection.getStatus() != Connection.Status.CONNECTED) {
            // nothing is in transit, and draining would wait for the server
            Dispatchers.close(connection, dispatcher);
            return;
        }
        try {
            // only the drain's flush is serialized, not the wait for its completion
            RoundTrips.inTurn(connection, DRAIN, () -> dispatcher.drain(DRAIN))
                    .get(DRAIN.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            // without a connection there is nothing in transit
            log.debug("Subscription to {} was not drained", inbox, e);
        }
    }
}
