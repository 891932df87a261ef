package dev.natsbroker.spring.topology;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.core.NatsConnectionException;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.Preparation;
import dev.natsbroker.spring.partition.PartitionRoutes;
import dev.natsbroker.spring.partition.Partitioning;
import io.nats.client.Connection;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;

/**
 * Provisions the declared streams and consumers at application startup, in phase {@value #PHASE}: after the connections and before everything
 * that uses them.
 *
 * <p>Startup waits for provisioning up to the given time, and fails if the server rejects a declaration. Requests are retried while the server
 * is unavailable or unresponsive, or JetStream is temporarily unavailable, e.g. while a cluster starts or elects a leader. After the timeout,
 * startup continues, and provisioning is retried periodically in the background until it succeeds; failures are logged.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class TopologyProvisioner implements SmartLifecycle {
    /** The lifecycle phase: after the connections, before the listeners. */
    public static final int PHASE = DefaultNatsConnectionFactory.PHASE + 1000;

    private static final Logger log = LoggerFactory.getLogger(TopologyProvisioner.class);
    private static final Duration PAUSE = Duration.ofSeconds(5);
    private static final Duration SHORT_PAUSE = Duration.ofMillis(100);
    private static final Duration FIRST_ANSWER = Duration.ofSeconds(2);
    private static final Duration SHORTEST_ANSWER = Duration.ofMillis(500);
    private static final Duration LONGEST_ANSWER = Duration.ofSeconds(30);

    /** Transient cluster errors: incomplete, not available, cannot handle the request, stream is offline. */
    private static final Set<Integer> PASSING = Set.of(
            ErrorCodes.CLUSTER_INCOMPLETE,
            ErrorCodes.CLUSTER_NOT_AVAILABLE,
            ErrorCodes.NOT_LEADER,
            ErrorCodes.STREAM_OFFLINE);

    /** An overlap with partitions is found by the starter, and has no code. */
    private static final Set<Integer> OVERLAPS = Set.of(0, ErrorCodes.SUBJECTS_OVERLAP, ErrorCodes.WORK_QUEUE_OVERLAP);

    private final NatsConnectionFactory connectionFactory;
    private final NatsClock clock;
    private final Topology topology;
    private final List<Partitioning> partitioned;
    private final Provision provision;
    private final Duration wait;
    private final Duration pause;
    private volatile boolean running;
    private volatile @Nullable Future<?> late;
    private volatile @Nullable PartitionWatch watch;
    private @Nullable String lastFailure;
    /** The request timeout, doubled after each timeout, so that a slow server eventually succeeds. */
    private Duration answerLimit;

    /** Creates a provisioner for {@code topology}; {@code wait} is how long startup waits for it. */
    public TopologyProvisioner(
            NatsConnectionFactory connectionFactory, Topology topology, Provision provision, Duration wait) {
        this(connectionFactory, topology, provision, wait, PAUSE, FIRST_ANSWER);
    }

    /** Creates a provisioner with a custom background retry interval and initial request timeout. */
    TopologyProvisioner(
            NatsConnectionFactory connectionFactory,
            Topology topology,
            Provision provision,
            Duration wait,
            Duration pause,
            Duration firstAnswer) {
        this.connectionFactory = connectionFactory;
        this.clock = connectionFactory.getClock();
        this.topology = topology;
        this.provision = provision;
        this.wait = wait;
        this.pause = pause;
        this.answerLimit = firstAnswer;
        this.partitioned = topology.streams().values().stream()
                .map(Partitioning::declaredBy)
                .filter(Objects::nonNull)
                .toList();
        if (connectionFactory instanceof DefaultNatsConnectionFactory own) {
            partitioned.forEach(own.partitionRoutes()::declare); // a bean may publish before this one starts
        }
    }

    @Override
    public void start() {
        running = true;
        setPending(provision.mayCreate());
        try {
            provisionAtStart();
        } finally {
            if (late == null) {
                setPending(false);
            }
        }
        if (connectionFactory instanceof DefaultNatsConnectionFactory own) {
            own.setBeforeUse(null); // nothing is left for createMissing
        }
        PartitionWatch started = new PartitionWatch(connectionFactory, topology, provision);
        watch = started;
        started.start();
    }

    /**
     * Creates what is missing, for a bean that uses the connection before the start. Updates are left to the start, because the consumers of
     * listeners must get a new subject before its stream does. So is failing, because the bean may not need what is refused.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public void createMissing(Connection connection) {
        if (topology.isEmpty() || !provision.mayCreate()) {
            return;
        }
        try {
            retryUntil(clock.deadlineAfter(wait), limit -> {
                JetStreamOptions options = optionsWith(limit);
                MissingResources missing = new MissingResources(topology, connection, options);
                provision(connection, options, missing.streams(), missing.consumers());
            });
        } catch (NatsException | TimeoutException e) {
            setPending(e instanceof TimeoutException); // the start tries again
            log.warn("A bean uses the connection before all declared streams and consumers exist: {}", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void provisionAtStart() {
        if (!partitioned.isEmpty() && !(connectionFactory instanceof DefaultNatsConnectionFactory)) {
            connectionFactory.whenConnected().thenAccept(this::declareRoutes);
        }
        if (topology.isEmpty() || provision == Provision.NONE) {
            return;
        }
        long deadline = clock.deadlineAfter(wait);
        CompletableFuture<Connection> connected = connectionFactory.whenConnected();
        try {
            if (!clock.awaitDone(deadline, connected)) {
                throw new TimeoutException();
            }
            Connection connection = connected.get();
            retryUntil(deadline, limit -> provision(connection, limit));
        } catch (TimeoutException e) {
            log.warn(
                    "Declared streams and consumers are provisioned in the background: after {} ms {}",
                    wait.toMillis(),
                    e.getMessage() == null
                            ? "there is no connection '" + connectionFactory.getName() + "'"
                            : e.getMessage());
            provisionInBackground();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof NatsException failure ? failure : new NatsException("No connection", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Lets a reactive consumer wait for a stream or consumer that is missing only for now. */
    private void setPending(boolean isPending) {
        if (connectionFactory instanceof DefaultNatsConnectionFactory own) {
            List<String> names = new ArrayList<>(topology.streams().keySet());
            topology.consumers().forEach(consumer -> names.add(consumer.stream()));
            if (isPending) {
                own.pendingDeclarations().add(names);
            } else {
                own.pendingDeclarations().remove(names);
            }
        }
    }

    private void declareRoutes(Connection connection) {
        partitioned.forEach(routesOf(connection)::declare);
    }

    private void retryUntil(long deadline, Consumer<Duration> attempt) throws TimeoutException, InterruptedException {
        while (true) {
            Duration left = longer(clock.timeUntil(deadline), SHORTEST_ANSWER);
            try {
                attempt.accept(shorter(left, answerLimit));
                return;
            } catch (NatsException e) {
                if (!isPassing(e)) {
                    throw e;
                }
                if (clock.timeUntil(deadline).compareTo(SHORT_PAUSE) <= 0) {
                    throw new TimeoutException(e.getMessage());
                }
                log.info("{}; trying again", e.getMessage());
                clock.sleep(SHORT_PAUSE);
            }
        }
    }

    private static boolean isPassing(NatsException failure) {
        return failure instanceof NatsConnectionException
                || (failure instanceof JetStreamException refusal && PASSING.contains(refusal.getErrorCode()));
    }

    private void provisionInBackground() {
        Preparation first = connectionFactory.prepare();
        FutureTask<Boolean> task = new FutureTask<>(() -> provisionLate(first), true);
        late = task;
        clock.execute("nats-provision-" + connectionFactory.getName(), task);
    }

    private void provisionLate(Preparation first) {
        try {
            CompletableFuture<Boolean> done = new CompletableFuture<>();
            Connection connection = connectionFactory.whenConnected().get();
            first.run(() -> done.complete(isDone(connection)));
            boolean isDone = done.join();
            while (running && !isDone) {
                clock.sleep(pause);
                isDone = isDone(connectionFactory.whenConnected().get());
            }
        } catch (InterruptedException e) {
            log.debug("Stopped before the declared streams and consumers were provisioned");
        } catch (ExecutionException e) {
            log.error("Declared streams and consumers are not provisioned: there will be no connection", e.getCause());
        } finally {
            setPending(false);
        }
    }

    private boolean isDone(Connection connection) {
        try {
            provision(connection, answerLimit);
            return true;
        } catch (RuntimeException e) {
            if (running) {
                report(e);
            }
            return false;
        }
    }

    /** Repeated failures with the same cause are logged only once. */
    private void report(RuntimeException failure) {
        String reason = failure.toString();
        if (!reason.equals(lastFailure)) {
            lastFailure = reason;
            log.error(
                    "Declared streams and consumers could not be provisioned: {}; trying again every {} ms",
                    failure.getMessage(),
                    pause.toMillis(),
                    failure);
        }
    }

    private JetStreamOptions optionsWith(Duration limit) {
        return JetStreamOptions.builder(connectionFactory.getJetStreamOptions())
                .requestTimeout(limit)
                .build();
    }

    private void provision(Connection connection, Duration limit) {
        provision(connection, optionsWith(limit), topology.streams().values(), topology.consumers());
    }

    private void provision(
            Connection connection,
            JetStreamOptions options,
            Collection<StreamConfiguration> declaredStreams,
            Collection<ConsumerDeclaration> declaredConsumers) {
        PartitionProvisioning streams = new PartitionProvisioning(connection, options, provision);
        var consumers = new ConsumerProvisioning.Declared(connection, options, provision, topology);
        List<NatsException> outages = new ArrayList<>();
        try {
            inAnyOrder(declaredStreams, declared -> {
                var stream = new PartitionProvisioning(
                        connection, options, provision, subjectsOfOthers(declared), topology.consumers());
                Partitioning partitioning = Partitioning.declaredBy(declared);
                if (partitioning == null) {
                    provisionUndivided(connection, stream, declared);
                } else {
                    despiteOutage(outages, () -> provisionPartitions(connection, stream, declared, partitioning));
                }
            });
            inAnyOrder(declaredConsumers, declared -> {
                List<String> partitions = partitionsOf(connection, streams, declared.stream());
                if (partitions.isEmpty()) {
                    consumers.provision(declared);
                }
                for (String partition : partitions) {
                    despiteOutage(
                            outages,
                            () -> consumers.provision(new ConsumerDeclaration(partition, declared.configuration())));
                }
            });
            if (!outages.isEmpty()) {
                throw outages.get(0);
            }
        } catch (NatsConnectionException e) {
            answerLimit = shorter(answerLimit.multipliedBy(2), LONGEST_ANSWER);
            throw e;
        }
    }

    /** A subject that moves is refused to its new stream or consumer until the former one has been updated. */
    private static <T> void inAnyOrder(Collection<T> declarations, Consumer<T> step) {
        List<T> refused = new ArrayList<>();
        for (T declared : declarations) {
            try {
                step.accept(declared);
            } catch (TopologyException e) {
                refused.add(declared);
                if (!OVERLAPS.contains(e.getErrorCode()) || refused.size() == declarations.size()) {
                    throw e;
                }
            }
        }
        if (!refused.isEmpty()) {
            inAnyOrder(refused, step);
        }
    }

    private List<String> subjectsOfOthers(StreamConfiguration own) {
        return topology.streams().values().stream()
                .filter(other -> !other.getName().equals(own.getName()))
                .flatMap(other -> {
                    Partitioning partitioning = Partitioning.declaredBy(other);
                    return (partitioning == null ? other.getSubjects() : partitioning.filters()).stream();
                })
                .toList();
    }

    /** A partition without a leader must not hold up the other declarations. Once one is known, it may also be why a later one is missing. */
    private static void despiteOutage(List<NatsException> outages, Runnable step) {
        try {
            step.run();
        } catch (NatsException e) {
            if (outages.isEmpty() && !isPassing(e)) {
                throw e;
            }
            outages.add(e);
        }
    }

    private void provisionPartitions(
            Connection connection, PartitionProvisioning streams, StreamConfiguration declared, Partitioning wanted) {
        StreamInfo first = streams.provision(declared, wanted).get(0);
        Partitioning partitioning = Objects.requireNonNull(Partitioning.in(first.getConfiguration()));
        routesOf(connection).confirm(partitioning);
        if (!partitioning.mappings().isEmpty()) {
            log.info(
                    "Stream '{}' has {}. For the publishes of other clients, only nats-server needs: mappings {}",
                    partitioning.stream(),
                    partitioning,
                    "{ " + String.join(", ", partitioning.mappings()) + " }");
        }
        if (first.getConfiguration().getRepublish() == null) {
            log.warn(
                    "Subscribers of {} do not get the messages of stream '{}', because its subjects begin with different tokens; let them subscribe with the prefix '{}.*.'",
                    partitioning.filters(),
                    partitioning.stream(),
                    partitioning.stream());
        }
        warnOfIgnoredKeys(first.getConfiguration());
    }

    private void provisionUndivided(
            Connection connection, PartitionProvisioning streams, StreamConfiguration declared) {
        StreamInfo plain = streams.provisionUndivided(declared);
        if (plain != null) {
            warnOfIgnoredKeys(plain.getConfiguration());
            return;
        }
        Partitioning successor = Objects.requireNonNull(streams.resume(String.valueOf(declared.getName()), 0));
        routesOf(connection).confirm(successor);
        log.warn(
                "Stream '{}' is declared without partitions, but has got {}; they are used as they are",
                successor.stream(),
                successor);
    }

    private PartitionRoutes routesOf(Connection connection) {
        return connectionFactory.producerOf(connection).partitions().routes();
    }

    private List<String> partitionsOf(Connection connection, PartitionProvisioning streams, String name) {
        StreamConfiguration declared = topology.findStream(name);
        Partitioning known = routesOf(connection).confirmed(name);
        Partitioning stream = known == null && declared != null ? Partitioning.declaredBy(declared) : known;
        return stream == null
                ? List.of()
                : streams.partsOf(stream).stream().map(stream::streamOf).toList();
    }

    private static void warnOfIgnoredKeys(StreamConfiguration stream) {
        for (BrokerMetadata key : BrokerMetadata.values()) {
            String value = key.configured(stream.getMetadata());
            if (value != null && !value.equals("none") && key.inForce(stream.getMetadata()) == null) {
                log.warn(
                        "Stream '{}' has {} = {}, which this server does not apply",
                        stream.getName(),
                        key.key(),
                        value);
            }
        }
    }

    private static Duration shorter(Duration a, Duration b) {
        return a.compareTo(b) < 0 ? a : b;
    }

    private static Duration longer(Duration a, Duration b) {
        return a.compareTo(b) > 0 ? a : b;
    }

    @Override
    public void stop() {
        running = false;
        Future<?> task = late;
        Optional.ofNullable(watch).ifPresent(PartitionWatch::stop);
        late = null;
        if (task != null) {
            task.cancel(true);
        }
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
