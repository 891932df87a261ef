package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.client.JetStreamApi;
import dev.natsbroker.spring.client.pull.SinglePull;
import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.core.JetStreamFailures;
import dev.natsbroker.spring.core.NatsConnectionException;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsTimeoutException;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamStatusCheckedException;
import io.nats.client.Message;
import io.nats.client.PullRequestOptions;
import io.nats.client.api.ConsumerInfo;
import java.io.IOException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Operators;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Pulls messages according to one subscriber's demand. A turn is one fetch; turns run sequentially on a worker, and only while there is
 * demand. {@code demand} counts requested but undelivered messages, and the thread that raises it from 0 starts the turns.
 */
final class PullLoop {
    private static final int BATCH_MAX = 100;
    private static final int BATCH_BYTES = 4 << 20;
    private static final int BYTES_MAX = 16 << 20;
    private static final long FETCH_MILLIS = 2_000;
    private static final long PAUSE_MILLIS = 250;

    private final NatsConnectionFactory connections;
    private final String stream;
    private final String consumer;
    private final FluxSink<Message> sink;
    private final Scheduler.Worker worker = Schedulers.boundedElastic().createWorker();
    private final AtomicLong demand = new AtomicLong();
    /** The connection of the first fetch: the flux fails when that is closed. */
    private @Nullable Connection used;

    /** Whether the consumer allows {@link #BYTES_MAX}, and any message fits into it. */
    private boolean limitsBytes;

    /** The size of the largest message of the last fetch that had any; assumed to be large at first. */
    private long largestBytes = 1 << 20;

    PullLoop(NatsConnectionFactory connections, String stream, String consumer, FluxSink<Message> sink) {
        this.connections = connections;
        this.stream = stream;
        this.consumer = consumer;
        this.sink = sink;
    }

    void start() {
        sink.onDispose(() -> schedule(worker::dispose, 0));
        sink.onRequest(this::request);
    }

    /** Cancellation takes effect after the running turn, which naks the messages that it still receives; an interrupt would prevent that. */
    private void schedule(Runnable task, long delayMillis) {
        try {
            worker.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            if (!sink.isCancelled()) {
                sink.error(e);
            }
        }
    }

    private void request(long count) {
        if (demand.getAndAccumulate(count, Operators::addCap) == 0) {
            schedule(this::turn, 0);
        }
    }

    private void turn() {
        try {
            if (!sink.isCancelled()) {
                next(fetch((int) Math.min(demand.get(), BATCH_MAX)));
            }
        } catch (NatsException e) {
            sink.error(e);
        } catch (IllegalStateException e) {
            sink.error(new NatsConnectionException(failure() + e.getMessage(), e));
        } catch (JetStreamApiException e) {
            sink.error(JetStreamFailures.refused("Consuming " + name(), e));
        } catch (JetStreamStatusCheckedException e) {
            sink.error(new JetStreamException(failure() + e.getMessage(), 0, e));
        } catch (IOException e) {
            silence(e);
        } catch (InterruptedException e) {
            // the scheduler is shutting down
            Thread.currentThread().interrupt();
        }
    }

    private String name() {
        return "consumer '" + consumer + "' of stream '" + stream + "'";
    }

    private String failure() {
        return "Cannot consume " + name() + ": ";
    }

    /** Schedules the next turn if there is work left. */
    private void next(int delivered) {
        boolean unbounded = demand.get() == Long.MAX_VALUE;
        if (unbounded || demand.addAndGet(-delivered) > 0) {
            schedule(this::turn, 0);
        }
    }

    private void silence(IOException e) {
        Connection connection = connections.getConnectionIfPresent();
        boolean connected = connection != null && connection.getStatus() == Connection.Status.CONNECTED;
        boolean closed = connection != null && connection.getStatus() == Connection.Status.CLOSED;
        if (connected || closed) {
            sink.error(new NatsTimeoutException(failure() + e.getMessage(), e));
        } else {
            schedule(this::turn, PAUSE_MILLIS);
        }
    }

    private int fetch(int count)
            throws IOException, JetStreamApiException, JetStreamStatusCheckedException, InterruptedException {
        Connection connection = used == null ? lookUp() : used;
        long largest = 1;
        int delivered = 0;
        try (SinglePull fetch = new SinglePull(connection, stream, consumer, pullRequest(count))) {
            for (Message message = fetch.next(); message != null; message = fetch.next()) {
                largest = Math.max(largest, message.consumeByteCount());
                largestBytes = largest;
                if (sink.isCancelled()) {
                    message.nak();
                } else {
                    sink.next(message);
                    delivered++;
                }
            }
        }
        return delivered;
    }

    /**
     * Bounds a fetch by the expected size of its messages. The limit in bytes is only for a sudden change of size: a fetch ends at the
     * status that reports it, which may overtake messages of a replicated consumer, and those then wait for their redelivery.
     */
    private PullRequestOptions pullRequest(int count) {
        return PullRequestOptions.builder((int) Math.max(1, Math.min(count, BATCH_BYTES / largestBytes)))
                .maxBytes(limitsBytes ? BYTES_MAX : 0)
                .expiresIn(FETCH_MILLIS)
                .build();
    }

    private Connection lookUp() throws IOException, JetStreamApiException {
        Connection connection = JetStreamApi.bind(connections.getConnection(), connections.getJetStreamOptions());
        ConsumerInfo info = connection.getConsumerContext(stream, consumer).getCachedConsumerInfo();
        long allowed = info == null ? 0 : info.getConsumerConfiguration().getMaxBytes();
        limitsBytes = connection.getMaxPayload() <= BYTES_MAX / 2 && (allowed <= 0 || allowed >= BYTES_MAX);
        used = connection;
        return connection;
    }
}
