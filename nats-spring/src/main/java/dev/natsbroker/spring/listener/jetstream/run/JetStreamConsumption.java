package dev.natsbroker.spring.listener.jetstream.run;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.listener.RoundTrips;
import dev.natsbroker.spring.listener.jetstream.AckMode;
import dev.natsbroker.spring.listener.jetstream.ConsumerSettings;
import dev.natsbroker.spring.listener.jetstream.DeliveryMode;
import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import dev.natsbroker.spring.listener.jetstream.answer.Counters;
import dev.natsbroker.spring.listener.jetstream.call.HandlerSelector;
import dev.natsbroker.spring.listener.jetstream.call.Handlers;
import dev.natsbroker.spring.listener.jetstream.consumer.ClaimedMethods;
import dev.natsbroker.spring.listener.jetstream.consumer.ConsumerProvisioner;
import dev.natsbroker.spring.listener.jetstream.consumer.ListenerConsumer;
import dev.natsbroker.spring.listener.jetstream.partition.PartitionRules;
import dev.natsbroker.spring.listener.jetstream.queue.Handling;
import dev.natsbroker.spring.listener.jetstream.queue.ListenerParts;
import dev.natsbroker.spring.listener.jetstream.queue.ListenerWait;
import io.nats.client.Connection;
import io.nats.client.ConnectionListener;
import io.nats.client.api.AckPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** One run of a container, from start to stop: its consumers, their received messages and the worker threads. Single-use; thread-safe. */
final class JetStreamConsumption {
    private static final Logger log = OneLineLogger.of(JetStreamConsumption.class);
    private static final Duration NOTHING_RUNS = Duration.ofSeconds(1);
    private static final Duration HANDLERS_POLL = Duration.ofMillis(10);
    private static final long TICK_MILLIS_MAX = 1_000;

    /** A tick frees the places that a silent partition has reserved, for which the others wait. */
    private static final long PARTITIONS_TICK_MILLIS_MAX = 250;

    private final ListenerSettings settings;
    private final Connection connection;
    private final ScheduledExecutorService scheduler;
    private final NatsClock clock;
    private final Counters counters;
    private final boolean acknowledged;
    private final boolean batches;
    private final Handling handling;
    private final Feeds feeds;
    private final ConnectionListener connectionListener = this::onConnectionEvent;
    private final Object lock = new Object();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile Duration ackWait = Duration.ofSeconds(30);

    /** The next tick; guarded by the lock. */
    private @Nullable ScheduledFuture<?> ticks;

    private long tickMillis;

    JetStreamConsumption(ListenerParts parts, Connection connection, Handlers handlers) {
        this.settings = parts.settings();
        this.scheduler = parts.scheduler();
        this.clock = parts.clock();
        this.counters = parts.counters();
        this.connection = connection;
        this.batches = handlers.batch() != null;
        this.acknowledged = isAcknowledged(parts.consumer(), settings);
        this.handling = new Handling(parts, acknowledged, handlers, this::released);
        this.feeds = new Feeds(parts, connection, handlers, handling, this::scheduleTicks);
    }

    static boolean isAcknowledged(ConsumerSettings consumer, ListenerSettings settings) {
        return settings.ackMode() != AckMode.NONE && consumer.mode() != DeliveryMode.ORDERED;
    }

    static ListenerConsumer declared(ConsumerSettings consumer, ListenerSettings settings) {
        return consumer.declared(isAcknowledged(consumer, settings) ? AckPolicy.Explicit : AckPolicy.None);
    }

    static PartitionRules partitionRules(ConsumerSettings consumer, ListenerSettings settings) {
        return new PartitionRules(settings.id(), declared(consumer, settings), settings.deadLetterSubject());
    }

    static ConsumerProvisioner provisioner(
            Connection connection, ConsumerSettings consumer, ListenerSettings settings, Handlers handlers) {
        HandlerSelector selector = handlers.selector();

        return new ConsumerProvisioner(
                connection,
                declared(consumer, settings),
                settings.jetStreamOptions(),
                settings.deadLetterSubject(),
                handlers.batch() == null ? null : settings.batchLimits().maxAckPending(),
                settings.prefetch(),
                selector == null ? ClaimedMethods.NONE : selector.claims());
    }

    /**
     * Starts consuming, or trying to in the background.
     *
     * @throws NatsException if it is not possible and the policy is not to retry
     * @throws RuntimeException if it will never be possible; all resources are released in both cases
     */
    void start() {
        try {
            connection.addConnectionListener(connectionListener);
            handling.start();
            feeds.start();
        } catch (RuntimeException e) {
            stop(NOTHING_RUNS);
            throw e;
        }
    }

    /** Often enough that a progress signal is never later than half of the ack wait. */
    private void scheduleTicks() {
        synchronized (lock) {
            ackWait = feeds.all().stream()
                    .filter(ConsumerFeed::isOpen)
                    .map(ConsumerFeed::ackWait)
                    .min(Comparator.naturalOrder())
                    .orElse(ackWait);
            long longest = feeds.arePartitions() ? PARTITIONS_TICK_MILLIS_MAX : TICK_MILLIS_MAX;
            long period = Math.max(5, Math.min(longest, ackWait.toMillis() / 6));
            if (period != tickMillis) {
                cancelTicks();
                tickMillis = period;
                ticks = scheduler.scheduleWithFixedDelay(this::tick, period, period, TimeUnit.MILLISECONDS);
            }
        }
    }

    private void cancelTicks() {
        if (ticks != null) {
            ticks.cancel(false);
        }
    }

    /** Accepts no messages until {@link #resume}; running handlers continue. */
    void pause() {
        feeds.pause();
    }

    void resume() {
        feeds.resume();
    }

    /** Runs {@code change} while nothing is received, and after the running handlers if they finish within {@code limit}. */
    void interruptFor(Duration limit, Runnable change) {
        feeds.interruptFor(() -> {
            if (acknowledged) {
                awaitHandlers(limit);
            }
            change.run();
        });
    }

    private void awaitHandlers(Duration limit) {
        long deadline = clock.deadlineAfter(limit);
        try {
            boolean isStopped = false;
            while (!isStopped && counters.inFlight.get() > 0 && !clock.hasPassed(deadline)) {
                isStopped = stopped.await(HANDLERS_POLL.toNanos(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NatsException(
                    "Interrupted while waiting for the handlers of listener '" + settings.id() + "'", e);
        }
    }

    /** Stops consuming; running handlers are interrupted after {@code limit}. */
    void stop(Duration limit) {
        stopped.countDown();
        feeds.stop();
        handling.stop(limit);
        counters.failureLog.reportAll(settings.id());
        synchronized (lock) {
            cancelTicks();
        }
        connection.removeConnectionListener(connectionListener);
        feeds.all().forEach(ConsumerFeed::stopWatching);
        flush();
    }

    /** Acknowledgements must be sent before the connection is closed. */
    private void flush() {
        try {
            if (connection.getStatus() == Connection.Status.CONNECTED) {
                RoundTrips.flush(connection, Duration.ofSeconds(2));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException | IllegalStateException e) {
            log.debug("Listener '{}' could not flush", settings.id(), e);
        }
    }

    private void onConnectionEvent(Connection changed, ConnectionListener.Events event) {
        if (event == ConnectionListener.Events.RESUBSCRIBED) {
            feeds.all().forEach(ConsumerFeed::reconnected);
        }
    }

    private void released() {
        feeds.released();
    }

    private void tick() {
        try {
            long now = clock.nanoTime();
            handling.watchWorkers(now);
            counters.failureLog.report(settings.id(), now);
            // An ack wait that ended during an outage would use up a delivery.
            if (settings.progress() || handling.longestWait() != null) {
                handling.signalProgress(now, ackWait.dividedBy(3));
            }
            feeds.tick(now);
        } catch (RuntimeException e) { // an uncaught exception would stop the ticks
            log.warn("Tick of listener '{}' failed", settings.id(), e);
        }
    }

    boolean isConsuming() {
        return feeds.all().stream().allMatch(feed -> feed.isOpen() || feed.waitsForParent()) && lastFailure() == null;
    }

    @Nullable
    String lastFailure() {
        return feeds.lastFailure();
    }

    /** How long the oldest running call has taken; the wait for a batch to fill does not count. */
    Duration longestCall() {
        return handling.longestDelivery().minus(batches ? settings.batchWait() : Duration.ZERO);
    }

    @Nullable
    ListenerWait longestWait() {
        return handling.longestWait();
    }

    Instant oldestHeld() {
        return handling.oldestHeld();
    }

    /** The name of the ordered consumer in use on a stream or partition; null if there is none. */
    @Nullable
    String orderedConsumer(String stream) {
        for (ConsumerFeed feed : feeds.all()) {
            if (feed.consumer().stream().equals(stream)) {
                return feed.orderedConsumer();
            }
        }
        return null;
    }
}
