package dev.natsbroker.spring.core.connection;

import dev.natsbroker.spring.client.producer.Producer;
import io.nats.client.Connection;
import io.nats.client.Connection.Status;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Drains and closes connections. Calls block. Thread-safe. */
public final class ConnectionCloser {
    private static final Logger log = LoggerFactory.getLogger(ConnectionEvents.LOGGER);

    private final String name;
    private final Duration drainTimeout;

    /** {@code drainTimeout} is the maximum time to wait; zero to not wait. */
    public ConnectionCloser(String name, Duration drainTimeout) {
        this.name = name;
        this.drainTimeout = drainTimeout;
    }

    /** Draining ends the subscription for acknowledgements, so the producer is closed first. */
    public void close(Connection open, Producer producer) {
        try {
            int abandoned = producer.close(drainTimeout);
            if (abandoned > 0) {
                log.warn(
                        "NATS connection '{}' is closed although {} publishes were not acknowledged within {} ms",
                        name,
                        abandoned,
                        drainTimeout.toMillis());
            }
            if (open.getStatus() == Status.CONNECTED && !drainTimeout.isZero()) {
                drain(open);
            }
            Status before = open.getStatus();
            open.close();
            if (before != Status.CLOSED) {
                warnOfUnsent(open, before);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Messages published while disconnected are buffered in the client library and lost on close. They are counted after the close, because
     * before it the library would block until it has reconnected.
     */
    private void warnOfUnsent(Connection closed, Status before) {
        long messages = closed.outgoingPendingMessageCount();
        if (messages > 0) {
            log.warn(
                    "NATS connection '{}' was closed while it was {}: {} messages ({} bytes) that could not be sent are lost",
                    name,
                    before,
                    messages,
                    closed.outgoingPendingBytes());
        }
    }

    private void drain(Connection open) throws InterruptedException {
        try {
            boolean done = open.drain(drainTimeout).get(drainTimeout.toNanos(), TimeUnit.NANOSECONDS);
            if (!done) {
                warnNotDrained();
            }
        } catch (TimeoutException e) {
            warnNotDrained();
        } catch (ExecutionException | IllegalStateException e) {
            log.warn("NATS connection '{}' is closed without being drained: {}", name, e.toString());
        }
    }

    private void warnNotDrained() {
        log.warn(
                "NATS connection '{}' is closed although messages are still in flight: draining took more than {} ms",
                name,
                drainTimeout.toMillis());
    }
}
