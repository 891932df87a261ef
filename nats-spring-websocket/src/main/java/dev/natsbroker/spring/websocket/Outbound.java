package dev.natsbroker.spring.websocket;

import dev.natsbroker.spring.FreshThreads;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import io.nats.client.Connection;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Publishes this instance's messages in order, in parts that the server accepts. It has a thread of its own, because the client library
 * blocks while the server does not read, and the browsers of this instance must not wait for that. Thread-safe.
 */
final class Outbound {

    private static final Duration DRAIN_LIMIT = Duration.ofSeconds(5);

    private final NatsConnectionFactory connections;
    private final String instance;
    private final long bufferSize;
    private final Losses unsent;
    private final AtomicLong waitingBytes = new AtomicLong();
    private final AtomicLong sequence = new AtomicLong();
    private volatile @Nullable ExecutorService thread;

    Outbound(NatsConnectionFactory connections, String instance, long bufferSize, Losses unsent) {
        this.connections = connections;
        this.instance = instance;
        this.bufferSize = bufferSize;
        this.unsent = unsent;
    }

    void start() {
        thread = Executors.newSingleThreadExecutor(new FreshThreads("nats-stomp-publish-"));
    }

    /** Never blocks and never throws; a message that cannot be published is counted. */
    void send(String subject, byte[] message) {
        if (waitingBytes.addAndGet(message.length) > bufferSize) {
            reject(
                    message,
                    "a message of " + message.length + " bytes did not fit into nats.stomp.buffer-size (" + bufferSize
                            + " bytes)");
        } else if (!enqueue(() -> publish(subject, message))) {
            reject(message, "the application is not running");
        }
    }

    private boolean enqueue(Runnable task) {
        ExecutorService running = thread;
        try {
            if (running != null) {
                running.execute(task);
            }
            return running != null;
        } catch (RejectedExecutionException stopped) {
            return false;
        }
    }

    private void reject(byte[] message, String reason) {
        waitingBytes.addAndGet(-message.length);
        unsent.add(1, reason);
    }

    private void publish(String subject, byte[] message) {
        Connection connection = connections.getConnectionIfPresent();
        if (connection == null || Thread.currentThread().isInterrupted()) {
            reject(message, "NATS connection '" + connections.getName() + "' is not established");
            return;
        }
        try {
            publishParts(connection, subject, message);
            waitingBytes.addAndGet(-message.length);
        } catch (RuntimeException e) {
            reject(message, e.toString());
        }
    }

    private void publishParts(Connection connection, String subject, byte[] message) {
        long number = sequence.incrementAndGet();
        int partSize = (int) Math.max(1, Math.min(message.length, connection.getMaxPayload() - Part.HEADER_BYTES_MAX));
        for (int offset = 0; offset < message.length; offset += partSize) {
            byte[] bytes = partSize == message.length
                    ? message
                    : Arrays.copyOfRange(message, offset, Math.min(message.length, offset + partSize));
            connection.publish(subject, new Part(instance, number, offset, message.length).toHeaders(), bytes);
        }
    }

    /** Publishes what waits, unless that takes too long. */
    void stop() {
        ExecutorService running = thread;
        if (running != null && !Threads.finish(running, DRAIN_LIMIT)) {
            unsent.add(running.shutdownNow().size(), "NATS did not take them before the application stopped");
            waitingBytes.set(0);
        }
    }
}
