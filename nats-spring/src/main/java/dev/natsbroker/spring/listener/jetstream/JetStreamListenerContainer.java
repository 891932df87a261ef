package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.FreshThreads;
import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.StreamPosition;
import dev.natsbroker.spring.listener.AbstractNatsListenerContainer;
import dev.natsbroker.spring.listener.CurrentHandler;
import dev.natsbroker.spring.listener.ListenerObservation;
import dev.natsbroker.spring.listener.jetstream.consumer.ConsumerProvisioner;
import dev.natsbroker.spring.listener.jetstream.consumer.Replay;
import dev.natsbroker.spring.listener.jetstream.consumer.WaitingMessages;
import dev.natsbroker.spring.listener.jetstream.handling.Counters;
import dev.natsbroker.spring.listener.jetstream.handling.FailedMessages;
import dev.natsbroker.spring.listener.jetstream.handling.ListenerObserver;
import dev.natsbroker.spring.listener.jetstream.lag.LagProbe;
import dev.natsbroker.spring.listener.jetstream.lag.LagQueries;
import dev.natsbroker.spring.listener.jetstream.lag.ListenerLag;
import dev.natsbroker.spring.listener.jetstream.partition.StreamFinder;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.topology.OtherListeners;
import io.nats.client.Connection;
import io.nats.client.api.ConsumerInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listener container that consumes from a stream and invokes a handler for each message or batch. Delivery is at least once, except with
 * {@link AckMode#NONE} and {@link DeliveryMode#ORDERED}: a failed message is redelivered and finally published to the dead letter subject.
 *
 * <p>When paused or stopped, it naks its queued messages, so that other instances receive them immediately; running handlers are allowed to
 * finish, and their messages are acknowledged. It resumes after a connection loss or broker outage, and recreates its consumer if that is
 * gone. On a partitioned stream it has a consumer of the same name on each partition, and one pool of handlers for all.
 *
 * <p>Thread-safe once started; call the setters before starting it.
 *
 * @since 0.1.0
 */
public final class JetStreamListenerContainer extends AbstractNatsListenerContainer {
    private static final Logger log = LoggerFactory.getLogger(JetStreamListenerContainer.class);

    private final ConsumerSettings consumer;
    private final ListenerSettings settings;

    private final Counters numbers = new Counters(counters);
    private final Map<String, StreamPosition> positions = new ConcurrentHashMap<>();
    private final FailedMessages failedMessages = new FailedMessages();
    private final ListenerLag lag;
    private Worker.Handlers handlers;
    private StreamDefinitions streams = StreamDefinitions.NONE;
    private Executor executor;
    private ScheduledExecutorService scheduler = ListenerScheduler.create();
    private ListenerObservation observation = ListenerObservation.NONE;
    private boolean hasDefaultPrefetch;

    private volatile @Nullable JetStreamConsumption consumption;
    private volatile @Nullable String startFailure;
    private volatile boolean hasRun;
    private volatile OtherListeners others = OtherListeners.NONE;

    /**
     * Creates a container that handles messages one by one.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public JetStreamListenerContainer(
            NatsConnectionFactory connectionFactory,
            ConsumerSettings consumer,
            ListenerSettings settings,
            boolean autoStartup,
            JetStreamMessageHandler handler) {
        this(connectionFactory, consumer, settings, autoStartup, new Worker.Handlers(handler, null));
    }

    /**
     * Creates a container that handles messages in batches.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public JetStreamListenerContainer(
            NatsConnectionFactory connectionFactory,
            ConsumerSettings consumer,
            ListenerSettings settings,
            boolean autoStartup,
            JetStreamBatchHandler handler) {
        this(connectionFactory, consumer, settings, autoStartup, new Worker.Handlers(null, handler));
    }

    private JetStreamListenerContainer(
            NatsConnectionFactory connectionFactory,
            ConsumerSettings consumer,
            ListenerSettings settings,
            boolean autoStartup,
            Worker.Handlers handlers) {
        super(settings.id(), connectionFactory, autoStartup, settings.shutdownTimeout());
        if (consumer.mode() == DeliveryMode.ORDERED && settings.concurrency() > 1) {
            throw new IllegalArgumentException("Listener '" + settings.id() + "' is ordered and has concurrency "
                    + settings.concurrency() + ": several handlers have no order, use 1");
        }
        if ((consumer.orderByToken() != null || consumer.orderByKey())
                && !JetStreamConsumption.isAcknowledged(consumer, settings)) {
            throw new IllegalArgumentException(
                    "Listener '" + settings.id() + "' is ordered by a key, which needs acknowledgements:"
                            + " use mode PULL or PUSH, and an ack mode other than NONE");
        }
        if (handlers.batch() != null) {
            settings.batchLimits().check(JetStreamConsumption.declared(consumer, settings));
        }
        this.consumer = consumer;
        this.settings = settings.on(connectionFactory);
        this.handlers = handlers;
        String prefix = this.settings.jetStreamOptions().getPrefix();
        this.lag = new ListenerLag(
                consumer.stream(),
                (stream, isFirst) -> new LagProbe(connectionFactory, prefix, stream, new Measured(stream, isFirst)));
        // Not one of Spring's executors: a tracing agent would keep the workers in the trace of the request that starts
        // them.
        ThreadFactory threads = new FreshThreads("nats-js-" + settings.id() + "-");
        this.executor = task -> threads.newThread(task).start();
    }

    /** Streams that the listener may create; none if not set. */
    public void setStreamDefinitions(StreamDefinitions streams) {
        this.streams = streams;
    }

    /**
     * Sets the executor for the handlers. It runs as many long-lived tasks as the concurrency, and occasionally one that sets up the consumer,
     * so it must not queue tasks. Defaults to a thread per task.
     */
    public void setExecutor(Executor executor) {
        this.executor = executor;
    }

    /**
     * Sets the scheduler for the short tasks that signal progress and monitor the consumer. Best shared by all listeners; a single thread by
     * default.
     */
    public void setScheduler(ScheduledExecutorService scheduler) {
        this.scheduler = scheduler;
    }

    /**
     * Tells it by which selector its handler chooses a method.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public void setSelector(HandlerSelector selector) {
        handlers = new Worker.Handlers(handlers.single(), handlers.batch(), selector);
    }

    /** Sets the observation for message processing; none by default. */
    public void setObservation(ListenerObservation observation) {
        this.observation = observation;
    }

    /**
     * Provisions the stream and the consumer as a start does, but without consuming; the consumer retains the messages published from now on.
     * Blocks for the connection and the server.
     *
     * @throws NatsException if there is no connection, or the consumer does not match the settings and may not be created or updated
     */
    public void provision() {
        Connection connection = getConnectionFactory().getConnection();
        StreamFinder finder =
                new StreamFinder(connection, consumer.stream(), streams::find, settings.jetStreamOptions());
        Partitioning partitioning = finder.find().partitioning();
        if (partitioning != null) {
            JetStreamConsumption.partitionRules(consumer, settings).check(partitioning);
        }
        List<String> consumed = partitioning == null
                ? List.of(consumer.stream())
                : finder.partsOf(partitioning).stream()
                        .map(partitioning::streamOf)
                        .toList();
        lag.follow(consumed);
        if (consumer.mode() != DeliveryMode.ORDERED) {
            for (String stream : consumed) {
                provisioner(connection, stream).consumer();
            }
        }
    }

    /**
     * Gives an existing consumer the subjects and methods that the start would add, if there is a connection. Blocks.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public void addSubjects() {
        Connection connection = getConnectionFactory().getConnectionIfPresent();
        boolean mayAdd =
                consumer.provision().mayUpdate() || (consumer.provision().mayCreate() && handlers.selector() != null);
        if (connection != null && mayAdd && !others.willConflict() && consumer.mode() != DeliveryMode.ORDERED) {
            var finder = new StreamFinder(connection, consumer.stream(), streams::find, settings.jetStreamOptions());
            for (String stream : finder.existing(JetStreamConsumption.partitionRules(consumer, settings))) {
                provisioner(connection, stream).addSubjects();
            }
        }
    }

    /**
     * For a caller that fetches the messages of this listener's consumer itself, from its stream or from one partition. Blocks.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public WaitingMessages openWaitingMessages(String stream) {
        ConsumerProvisioner provisioner = provisioner(getConnectionFactory().getConnection(), stream);
        WaitingMessages waiting =
                new WaitingMessages(provisioner, getConnectionFactory().getClock(), () -> false);
        waiting.open(provisioner.consumer());
        return waiting;
    }

    private ConsumerProvisioner provisioner(Connection connection, String stream) {
        return JetStreamConsumption.provisioner(connection, consumer.on(stream), settings, handlers)
                .beside(others.subjectsOfOtherConsumers());
    }

    /** @hidden */
    @API(status = API.Status.INTERNAL)
    public void setOtherListeners(OtherListeners others) {
        this.others = others;
    }

    /**
     * Whether the application has left the prefetch unset, so that it may grow for a fast listener.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public void setDefaultPrefetch(boolean isDefault) {
        this.hasDefaultPrefetch = isDefault;
    }

    /** @hidden */
    @API(status = API.Status.INTERNAL)
    public boolean isReceiving() {
        return consumption != null && !isPaused();
    }

    /** @hidden */
    @API(status = API.Status.INTERNAL)
    public ConsumerSettings getConsumerSettings() {
        return consumer;
    }

    /** @hidden */
    @API(status = API.Status.INTERNAL)
    public ListenerSettings getListenerSettings() {
        return settings;
    }

    /**
     * Its stream, or the partitions as far as they are known.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public List<String> getStreams() {
        return List.copyOf(currentLag().streams());
    }

    /** A listener that has never run has not looked for partitions, but its application may know of them. */
    private ListenerLag currentLag() {
        Connection connection = getConnectionFactory().getConnectionIfPresent();
        if (!hasRun && connection != null) {
            getConnectionFactory().producerOf(connection).partitions().routes().all().stream()
                    .filter(each -> each.stream().equals(consumer.stream()))
                    .forEach(each -> lag.follow(each.streams()));
        }
        return lag;
    }

    private StreamPosition positionIn(String stream) {
        return positions.computeIfAbsent(stream, name -> new StreamPosition());
    }

    @Override
    protected void doStart(Connection connection) {
        startFailure = null;
        if (!hasRun && handlers.single() instanceof JetStreamMethodHandler method) {
            method.sendResultsBy(settings);
        }
        hasRun = true;
        JetStreamConsumption started = new JetStreamConsumption(
                new JetStreamConsumption.Parts(
                        consumer,
                        settings,
                        hasDefaultPrefetch,
                        streams,
                        executor,
                        observer(),
                        scheduler,
                        getConnectionFactory().getClock(),
                        numbers,
                        this::positionIn,
                        failedMessages,
                        this::publishFailure,
                        lag::follow,
                        others.subjectsOfOtherConsumers()),
                connection,
                handlers);
        if (isPaused()) {
            started.pause();
        }
        try {
            others.check();
            started.start();
            consumption = started;
        } catch (RuntimeException e) {
            startFailure = String.valueOf(e.getMessage());
            throw e;
        }
    }

    @Override
    protected boolean isFatal() {
        return settings.startupFailurePolicy() != StartupFailurePolicy.CONTINUE;
    }

    private ListenerObserver observer() {
        return new ListenerObserver(observation, this, consumer.stream());
    }

    @Override
    protected void doStop(Duration limit) {
        JetStreamConsumption running = consumption;
        if (running != null) {
            running.stop(limit);
            consumption = null;
        }
    }

    @Override
    protected void doPause() {
        JetStreamConsumption running = consumption;
        if (running != null) {
            running.pause();
        }
    }

    @Override
    protected void doResume() {
        JetStreamConsumption running = consumption;
        if (running != null) {
            running.resume();
        }
    }

    /**
     * {@inheritDoc}
     *
     * <p>A durable consumer is reset, for all instances that share it, and also repeats its unacknowledged messages. This instance first returns
     * its buffered messages, and waits up to the shutdown timeout for its running handlers. An {@link DeliveryMode#ORDERED} listener replays only
     * in this instance, after its buffered messages. A paused listener stays paused.
     */
    @Override
    public void replayFrom(Instant time) {
        JetStreamConsumption running = consumption;
        if (running == null) {
            throw new IllegalStateException(
                    "Listener '" + getId() + "' cannot replay, because it is not running; start it first");
        }
        Connection connection = getConnectionFactory().getConnection();
        running.interruptFor(
                CurrentHandler.isOf(this) ? Duration.ZERO : settings.shutdownTimeout(), () -> replay(connection, time));
        log.info("Listener '{}' replays the {} from {}", getId(), consumer.describe(), time);
    }

    /** A partition that fails keeps no other from replaying. A replay never moves forward, so the caller can repeat it. */
    private void replay(Connection connection, Instant time) {
        String durable = consumer.mode() == DeliveryMode.ORDERED ? null : consumer.consumer();
        NatsException failure = null;
        for (String stream : lag.streams()) {
            try {
                new Replay(
                                connection,
                                settings.jetStreamOptions(),
                                stream,
                                durable,
                                consumer.selection(),
                                positionIn(stream))
                        .from(time);
                failedMessages.clear();
            } catch (NatsException e) {
                if (failure == null) {
                    failure = e;
                } else {
                    failure.addSuppressed(e);
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public String getKind() {
        return "jetstream";
    }

    @Override
    public List<String> getSources() {
        return consumer.consumer() == null
                ? List.of(consumer.stream())
                : List.of(consumer.stream(), consumer.consumer());
    }

    @Override
    protected @Nullable Long lag() {
        long total = ListenerLag.total(currentLag().messagesByStream());
        return total < 0 ? null : total;
    }

    @Override
    protected @Nullable Duration lagAge() {
        return currentLag().age();
    }

    /**
     * Asks the server for the lag, unless that was just done, and returns whether it did. Does not wait: call it for all listeners before
     * reading their states, so that they wait for the server together.
     */
    public boolean measureLag() {
        return currentLag().measure();
    }

    /**
     * Asks the server what the consumer has missed, and returns what waits up to a second for the response: the counts by cause, or null if
     * they are unknown. An ordered listener has a consumer, and so counts, only while it consumes.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public Supplier<@Nullable Map<String, Long>> askMissed() {
        if (consumer.mode() == DeliveryMode.ORDERED && (isPaused() || !isRunning())) {
            return () -> null;
        }
        currentLag().measureCounts();
        return lag::missed;
    }

    /**
     * The deliveries of messages that were in the wrong partition, by the partition that has them.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public Map<String, Long> getMisplaced() {
        return new TreeMap<>(numbers.misplaced);
    }

    /**
     * The messages that stay unacknowledged after their attempts, as far as this instance has received them lately.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public long countKept() {
        return failedMessages.countKept(stream -> true, getConnectionFactory().getClock());
    }

    @Override
    protected @Nullable String receiveFailure() {
        JetStreamConsumption running = consumption;
        return running == null ? null : running.lastFailure();
    }

    @Override
    protected Duration longestCall() {
        JetStreamConsumption running = consumption;
        return running == null ? Duration.ZERO : running.longestCall();
    }

    /** Returns JetStream-specific state and counters, in addition to {@link #getSnapshot()}. Waits up to a second for the lag. */
    public JetStreamListenerState getJetStreamState() {
        Map<String, Long> waiting = currentLag().messagesByStream();
        JetStreamConsumption running = consumption;
        return new JetStreamListenerState(
                consumer.stream(),
                consumer.consumer(),
                running != null && running.isConsuming(),
                numbers.received.sum(),
                numbers.acked.sum(),
                numbers.nacked.sum(),
                numbers.terminated.sum(),
                numbers.deadLettered.sum(),
                numbers.failed.sum(),
                numbers.inFlight.get(),
                ListenerLag.total(waiting),
                running == null ? startFailure : running.lastFailure(),
                numbers.misplaced.values().stream().mapToLong(Long::longValue).sum(),
                waiting.containsKey(consumer.stream()) ? Map.of() : Collections.unmodifiableMap(waiting));
    }

    private final class Measured implements LagProbe.Listener {
        private final String stream;
        private final boolean countsHeld;

        Measured(String stream, boolean countsHeld) {
            this.stream = stream;
            this.countsHeld = countsHeld;
        }

        @Override
        public CompletableFuture<ConsumerInfo> consumer(LagQueries queries) {
            JetStreamConsumption running = consumption;
            String ordered = running == null ? null : running.orderedConsumer(stream);
            String name = consumer.mode() == DeliveryMode.ORDERED ? ordered : consumer.consumer();
            if (name != null) {
                return queries.consumer(name);
            }
            return isPaused() || !isRunning()
                    ? queries.consumerAt(positionIn(stream), consumer.selection())
                    : CompletableFuture.failedFuture(new NatsException("The listener is setting up its consumer"));
        }

        @Override
        public int held() {
            return countsHeld ? numbers.inFlight.get() : 0;
        }

        @Override
        public Instant oldestHeld() {
            JetStreamConsumption running = consumption;
            return running == null ? Instant.MAX : running.oldestHeld();
        }
    }
}
