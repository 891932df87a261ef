package dev.natsbroker.spring.listener.jetstream.run;

import dev.natsbroker.spring.FreshThreads;
import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.StreamPosition;
import dev.natsbroker.spring.listener.CurrentHandler;
import dev.natsbroker.spring.listener.ListenerObservation;
import dev.natsbroker.spring.listener.jetstream.ConsumerSettings;
import dev.natsbroker.spring.listener.jetstream.DeliveryMode;
import dev.natsbroker.spring.listener.jetstream.JetStreamListenerContainer;
import dev.natsbroker.spring.listener.jetstream.JetStreamListenerState;
import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import dev.natsbroker.spring.listener.jetstream.StartupFailurePolicy;
import dev.natsbroker.spring.listener.jetstream.StreamDefinitions;
import dev.natsbroker.spring.listener.jetstream.answer.Counters;
import dev.natsbroker.spring.listener.jetstream.answer.FailedMessages;
import dev.natsbroker.spring.listener.jetstream.call.Handlers;
import dev.natsbroker.spring.listener.jetstream.call.ListenerObserver;
import dev.natsbroker.spring.listener.jetstream.consumer.ConsumerProvisioner;
import dev.natsbroker.spring.listener.jetstream.consumer.Replay;
import dev.natsbroker.spring.listener.jetstream.consumer.WaitingMessages;
import dev.natsbroker.spring.listener.jetstream.failed.FailedMessageOperations;
import dev.natsbroker.spring.listener.jetstream.lag.LagProbe;
import dev.natsbroker.spring.listener.jetstream.lag.LagQueries;
import dev.natsbroker.spring.listener.jetstream.lag.ListenerLag;
import dev.natsbroker.spring.listener.jetstream.partition.StreamFinder;
import dev.natsbroker.spring.listener.jetstream.queue.ListenerParts;
import dev.natsbroker.spring.listener.jetstream.queue.ListenerWait;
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
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The container of a JetStream listener. Each start begins a {@link JetStreamConsumption}. Thread-safe once started. */
public final class StreamListenerContainer extends JetStreamListenerContainer {
    private static final Logger log = LoggerFactory.getLogger(JetStreamListenerContainer.class);

    private final ConsumerSettings consumer;
    private final ListenerSettings settings;

    private final Counters numbers = new Counters(counters);
    private final Map<String, StreamPosition> positions = new ConcurrentHashMap<>();
    private final FailedMessages failedMessages = new FailedMessages();
    private final FailedMessageOperations failedOperations;
    private final ListenerLag lag;
    private final Handlers handlers;
    private StreamDefinitions streams = StreamDefinitions.NONE;
    private Executor executor;
    private ScheduledExecutorService scheduler = ListenerScheduler.create();
    private ListenerObservation observation = ListenerObservation.NONE;
    private boolean hasDefaultPrefetch;

    private volatile @Nullable JetStreamConsumption consumption;
    private volatile @Nullable String startFailure;
    private volatile boolean hasRun;
    private volatile OtherListeners others = OtherListeners.NONE;

    public StreamListenerContainer(
            NatsConnectionFactory connectionFactory,
            ConsumerSettings consumer,
            ListenerSettings settings,
            boolean autoStartup,
            Handlers handlers) {
        super(connectionFactory, settings, autoStartup);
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
        this.failedOperations = new FailedMessageOperations(
                connectionFactory, consumer, this.settings, failedMessages, numbers, this::getStreams);
        // Not one of Spring's executors: a tracing agent would keep the workers in the trace of the request that starts
        // them.
        ThreadFactory threads = new FreshThreads("nats-js-" + settings.id() + "-");
        this.executor = task -> threads.newThread(task).start();
    }

    @Override
    public void setStreamDefinitions(StreamDefinitions streams) {
        this.streams = streams;
    }

    @Override
    public void setExecutor(Executor executor) {
        this.executor = executor;
    }

    @Override
    public void setScheduler(ScheduledExecutorService scheduler) {
        this.scheduler = scheduler;
    }

    @Override
    public void setObservation(ListenerObservation observation) {
        this.observation = observation;
    }

    @Override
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

    /** Gives an existing consumer the subjects and methods that the start would add, if there is a connection. Blocks. */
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

    /** For a caller that fetches the messages of this listener's consumer itself, from its stream or from one partition. Blocks. */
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

    public void setOtherListeners(OtherListeners others) {
        this.others = others;
    }

    /** Whether the application has left the prefetch unset, so that it follows the pace of the listener. */
    public void setDefaultPrefetch(boolean isDefault) {
        this.hasDefaultPrefetch = isDefault;
    }

    public boolean isReceiving() {
        return consumption != null && !isPaused();
    }

    public ConsumerSettings getConsumerSettings() {
        return consumer;
    }

    public ListenerSettings getListenerSettings() {
        return settings;
    }

    /** Its stream, or the partitions as far as they are known. */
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
        if (!hasRun) {
            handlers.sendResultsBy(settings);
        }
        hasRun = true;
        JetStreamConsumption started = new JetStreamConsumption(
                new ListenerParts(
                        consumer,
                        settings,
                        hasDefaultPrefetch,
                        streams,
                        executor,
                        new ListenerObserver(observation, this, consumer.stream()),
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
            failedOperations.open(connection);
            started.start();
            consumption = started;
        } catch (RuntimeException e) {
            failedOperations.close();
            startFailure = String.valueOf(e.getMessage());
            throw e;
        }
    }

    @Override
    protected boolean isFatal() {
        return settings.startupFailurePolicy() != StartupFailurePolicy.CONTINUE;
    }

    @Override
    protected void doStop(Duration limit) {
        JetStreamConsumption running = consumption;
        if (running != null) {
            running.stop(limit);
            consumption = null;
            failedOperations.close();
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

    @Override
    public boolean measureLag() {
        return currentLag().measure();
    }

    /**
     * Asks the server what the consumer has missed, and returns what waits up to a second for the response: the counts by cause, or null if
     * they are unknown. An ordered listener has a consumer, and so counts, only while it consumes.
     */
    public Supplier<@Nullable Map<String, Long>> askMissed() {
        if (consumer.mode() == DeliveryMode.ORDERED && (isPaused() || !isRunning())) {
            return () -> null;
        }
        currentLag().measureCounts();
        return lag::missed;
    }

    /** The deliveries of messages that were in the wrong partition, by the partition that has them. */
    public Map<String, Long> getMisplaced() {
        return new TreeMap<>(numbers.misplaced);
    }

    /** The messages that stay unacknowledged after their attempts, as far as this instance has received them lately. */
    public long countKept() {
        return failedMessages.countKept(stream -> true, getConnectionFactory().getClock());
    }

    /** The longest of its threads' waits for the end of an outage; null if none waits. */
    public @Nullable ListenerWait getWait() {
        JetStreamConsumption running = consumption;
        return running == null ? null : running.longestWait();
    }

    /** Sets what gets the class of the exception before each such wait, on the thread that waits. */
    public void onWait(Consumer<Class<?>> action) {
        numbers.onWait = action;
    }

    public FailedMessageOperations failedMessages() {
        return failedOperations;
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

    @Override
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
