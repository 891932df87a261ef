package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.client.Producers;
import dev.natsbroker.spring.core.StreamPosition;
import dev.natsbroker.spring.listener.RoundTrips;
import io.nats.client.Connection;
import io.nats.client.ConnectionListener;
import io.nats.client.Message;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.StreamInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of a container, from start to stop: the consumer, its received messages and the worker threads. Recreates the consumer if it is
 * lost. Single-use.
 *
 * <p>Thread-safe: the lock guards opening and closing the source, which block on the server.
 */
final class JetStreamConsumption implements Recovery.Target {
    private static final Logger log = LoggerFactory.getLogger(JetStreamConsumption.class);

    private static final Duration NOTHING_RUNS = Duration.ofSeconds(1);
    private static final Duration HANDLERS_POLL = Duration.ofMillis(10);

    private final ConsumerSettings consumer;
    private final ListenerSettings settings;
    private final Connection connection;
    private final ScheduledExecutorService scheduler;
    private final ConsumerProvisioner provisioner;
    private final Counters counters;
    private final Failures failures;
    private final Worker.Handlers handlers;
    private final Handling handling;
    private final @Nullable MaxDeliveriesWatch deadLetterWatch;
    private final ConnectionListener connectionListener = this::onConnectionEvent;
    private final StreamPosition position;
    private final boolean batches;
    private final Capacity capacity;
    private final @Nullable DeadLetterPublisher deadLetters;
    private final ServerDeadLetters serverDeadLetters;
    private final Recovery recovery;
    private final @Nullable OrderWatch orderWatch;
    private final ReentrantLock lock = new ReentrantLock();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile @Nullable MessageSource source;
    private volatile boolean paused;
    private volatile Duration ackWait = Duration.ofSeconds(30);

    /** Subject of the push consumer in use; null for others. */
    private volatile @Nullable String deliverSubject;

    /** The next tick; guarded by the lock. */
    private @Nullable ScheduledFuture<?> ticks;

    JetStreamConsumption(Parts parts, Connection connection, Worker.Handlers handlers) {
        this.consumer = parts.consumer();
        this.settings = parts.settings();
        this.scheduler = parts.scheduler();
        this.counters = parts.counters();
        this.position = parts.position();
        this.batches = handlers.batch() != null;
        this.capacity = new Capacity(settings, batches, counters.inFlight);
        this.connection = connection;
        this.handlers = handlers;
        boolean acknowledged = isAcknowledged(consumer, settings);
        this.provisioner = provisioner(connection, consumer, settings, parts.streams(), batches);
        DeadLetterPublisher publisher = settings.deadLetterSubject() == null
                ? null
                : new DeadLetterPublisher(
                        settings.deadLetterSubject(), settings.jetStreamOptions(), settings.confirmTimeout());
        this.deadLetters = publisher;
        this.serverDeadLetters = new ServerDeadLetters(provisioner);
        this.recovery = new Recovery(parts, connection, this);
        this.orderWatch = consumer.orderByKey() || consumer.orderByToken() != null
                ? new OrderWatch(
                        provisioner,
                        Producers.schedulerOf(connection),
                        () -> recovery.begin("it no longer keeps the order"))
                : null;
        this.failures = new Failures(
                settings,
                publisher,
                serverDeadLetters,
                acknowledged,
                () -> connection,
                counters,
                parts.failedMessages());
        this.handling = new Handling(parts, acknowledged, handlers, failures, this::released);
        this.deadLetterWatch = publisher == null || !acknowledged
                ? null
                : new MaxDeliveriesWatch(
                        connection, consumer.stream(), name(), settings, publisher, serverDeadLetters, counters);
    }

    /**
     * The collaborators that a container passes to each run.
     *
     * @param observer observes handler invocations
     * @param position where an ordered consumer resumes
     * @param failedMessages the state of failed messages that await redelivery
     * @param onFailure notified when consuming is not possible, once per reason
     */
    record Parts(
            ConsumerSettings consumer,
            ListenerSettings settings,
            StreamDefinitions streams,
            Executor executor,
            ListenerObserver observer,
            ScheduledExecutorService scheduler,
            Counters counters,
            StreamPosition position,
            FailedMessages failedMessages,
            Consumer<Throwable> onFailure) {}

    static boolean isAcknowledged(ConsumerSettings consumer, ListenerSettings settings) {
        return settings.ackMode() != AckMode.NONE && consumer.mode() != DeliveryMode.ORDERED;
    }

    static ConsumerProvisioner provisioner(
            Connection connection,
            ConsumerSettings consumer,
            ListenerSettings settings,
            StreamDefinitions streams,
            boolean batches) {
        AckPolicy ackPolicy = isAcknowledged(consumer, settings) ? AckPolicy.Explicit : AckPolicy.None;
        return new ConsumerProvisioner(
                connection,
                consumer,
                ackPolicy,
                streams,
                settings.jetStreamOptions(),
                settings.deadLetterSubject(),
                batches ? BatchLimits.maxAckPendingFor(settings) : null);
    }

    private String name() {
        return Objects.requireNonNull(consumer.consumer(), "consumer");
    }

    /**
     * Starts consuming.
     *
     * @return false if that is not possible yet and is being retried in the background
     * @throws NatsException if it is not possible and the policy is not to retry
     * @throws RuntimeException if it will never be possible; all resources are released in both cases
     */
    boolean start() {
        try {
            connection.addConnectionListener(connectionListener);
            handling.start();
            if (deadLetterWatch != null) {
                deadLetterWatch.open();
            }
            return openOrRetry();
        } catch (RuntimeException e) {
            stop(NOTHING_RUNS);
            throw e;
        }
    }

    private boolean openOrRetry() {
        try {
            open();
            return true;
        } catch (NatsException e) {
            if (settings.startupFailurePolicy() != StartupFailurePolicy.RETRY) {
                throw e;
            }
            recovery.noteFailure(e);
            recovery.begin("it could not be set up");
            return false;
        }
    }

    @Override
    public void open() {
        lock.lock();
        try {
            if (stopped.getCount() == 0) {
                return;
            }
            StreamInfo stream = provisioner.stream();
            ConsumerInfo info = consumer.mode() == DeliveryMode.ORDERED ? null : provisioner.consumer();
            if (deadLetters != null) {
                deadLetters.requireOutside(stream, consumer, settings.id());
            }
            position.follow(stream);
            failures.setRetention(stream.getConfiguration().getRetentionPolicy());
            if (info != null) {
                use(info);
            }
            if (!paused) { // the consumer keeps what is published meanwhile
                open(newSource(info));
            }
            scheduleTicks();
            recovery.succeeded();
        } finally {
            lock.unlock();
        }
    }

    private void open(MessageSource opened) {
        source = opened;
        handling.receive();
        try {
            opened.open();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Often enough that a progress signal is never later than half of the ack wait. */
    private void scheduleTicks() {
        cancelTicks();
        long period = Math.max(5, Math.min(1_000, ackWait.toMillis() / 6));
        ticks = scheduler.scheduleWithFixedDelay(this::tick, period, period, TimeUnit.MILLISECONDS);
    }

    private void cancelTicks() {
        if (ticks != null) {
            ticks.cancel(false);
        }
    }

    private void use(ConsumerInfo info) {
        ConsumerConfiguration configuration = info.getConsumerConfiguration();
        boolean isOneAtATime = consumer.orderByKey() && MessageKeyOrder.maxAckPendingOf(configuration) == 1;
        if (batches && !isOneAtATime) {
            BatchLimits.check(info, settings);
        }
        serverDeadLetters.note(info);
        handlers.use(info);
        failures.setMaxDeliver(configuration.getMaxDeliver());
        ackWait = Collections.min(ackWaits(configuration));
        deliverSubject = configuration.getDeliverSubject();
        handling.use(configuration.getAckPolicy(), Collections.max(ackWaits(configuration)));
    }

    private static List<Duration> ackWaits(ConsumerConfiguration configuration) {
        List<Duration> waits = new ArrayList<>(configuration.getBackoff());
        waits.add(configuration.getAckWait() == null ? Duration.ofSeconds(30) : configuration.getAckWait());
        return waits;
    }

    private MessageSource newSource(@Nullable ConsumerInfo info) {
        Incoming sink = new Incoming();
        if (info == null) {
            return new OrderedSource(connection, consumer, settings, position, capacity, sink);
        }
        return consumer.mode() == DeliveryMode.PUSH
                ? new PushSource(connection, info, settings.pullExpires().dividedBy(3), sink)
                : new PullSource(connection, info, settings, capacity, sink);
    }

    /** Stops receiving; messages that no handler is processing are returned to the server. */
    @Override
    public void close() {
        lock.lock();
        try {
            MessageSource open = source;
            source = null;
            if (open != null) {
                handling.hold();
                open.close();
                handling.giveBack();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Accepts no messages until {@link #resume}; running handlers continue. */
    void pause() {
        paused = true;
        close();
    }

    void resume() {
        paused = false;
        recovery.begin("it is resumed");
    }

    /** Runs {@code change} while nothing is received, and after the running handlers if they finish within {@code limit}. */
    void interruptFor(Duration limit, Runnable change) {
        lock.lock();
        try {
            close();
            if (isAcknowledged(consumer, settings)) {
                awaitHandlers(limit);
            }
            change.run();
        } finally {
            lock.unlock();
            recovery.begin("it replays");
        }
    }

    private void awaitHandlers(Duration limit) {
        long deadline = System.nanoTime() + limit.toNanos();
        try {
            boolean isStopped = false;
            while (!isStopped && counters.inFlight.get() > 0 && deadline - System.nanoTime() > 0) {
                isStopped = awaitStopped(HANDLERS_POLL);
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
        close();
        handling.stop(limit);
        lock.lock();
        try {
            cancelTicks();
        } finally {
            lock.unlock();
        }
        connection.removeConnectionListener(connectionListener);
        if (deadLetterWatch != null) {
            deadLetterWatch.close();
        }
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
        MessageSource open = source;
        if (event == ConnectionListener.Events.RESUBSCRIBED && open != null) {
            open.reconnected();
        }
    }

    private void released() {
        MessageSource open = source;
        if (open != null) {
            open.released();
        }
    }

    private void tick() {
        try {
            long now = System.nanoTime();
            handling.watchWorkers(now);
            if (settings.progress()) {
                handling.signalProgress(now, ackWait.dividedBy(3));
            }
            MessageSource open = source;
            if (open != null) {
                open.tick(now);
                if (orderWatch != null) {
                    orderWatch.tick();
                }
            }
        } catch (RuntimeException e) {
            // an uncaught exception would stop the ticks
            log.warn("Tick of listener '{}' failed", settings.id(), e);
        }
    }

    @Override
    public boolean isWanted() {
        return stopped.getCount() > 0 && !paused;
    }

    @Override
    public boolean awaitStopped(Duration limit) throws InterruptedException {
        return stopped.await(limit.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public boolean isOpen() {
        return source != null;
    }

    @Override
    public boolean isStillThere() {
        if (consumer.mode() == DeliveryMode.ORDERED) {
            return false;
        }
        ConsumerInfo info = provisioner.find();
        return info != null
                && provisioner.keepsOrder(info)
                && Objects.equals(info.getConsumerConfiguration().getDeliverSubject(), deliverSubject);
    }

    boolean isConsuming() {
        return source != null && lastFailure() == null;
    }

    @Nullable
    String lastFailure() {
        String failure = recovery.lastFailure();
        MessageSource open = source;
        return failure != null || open == null ? failure : open.problem();
    }

    /** How long the oldest running call has taken; the wait for a batch to fill does not count. */
    Duration longestCall() {
        return handling.longestDelivery().minus(batches ? settings.batchWait() : Duration.ZERO);
    }

    Instant oldestHeld() {
        return handling.oldestHeld();
    }

    /** The name of the ordered consumer in use; null if there is none. */
    @Nullable
    String orderedConsumer() {
        return source instanceof OrderedSource ordered ? ordered.name() : null;
    }

    /** Receives messages from a source. */
    private final class Incoming implements MessageSource.Sink {
        @Override
        public boolean accept(Message message) {
            return handling.accept(message);
        }

        @Override
        public boolean acceptAll(List<Message> messages) {
            return handling.acceptAll(messages);
        }

        @Override
        public void lost(String reason) {
            recovery.begin(reason);
        }
    }
}
