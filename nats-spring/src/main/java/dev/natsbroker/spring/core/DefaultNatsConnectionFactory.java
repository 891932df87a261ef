package dev.natsbroker.spring.core;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.NatsScheduler;
import dev.natsbroker.spring.client.ClientOptions;
import dev.natsbroker.spring.client.GrowingThreads;
import dev.natsbroker.spring.client.ReplyInbox;
import dev.natsbroker.spring.client.producer.Producer;
import dev.natsbroker.spring.client.producer.Producers;
import dev.natsbroker.spring.client.producer.PublishCounts;
import dev.natsbroker.spring.core.connection.ClientChecks;
import dev.natsbroker.spring.core.connection.ConnectionCloser;
import dev.natsbroker.spring.core.connection.ConnectionEvents;
import dev.natsbroker.spring.core.connection.DeferredCommands;
import dev.natsbroker.spring.core.connection.DeniedSubjects;
import dev.natsbroker.spring.core.connection.ExitWatch;
import dev.natsbroker.spring.core.connection.PendingDeclarations;
import dev.natsbroker.spring.core.connection.Preparations;
import dev.natsbroker.spring.core.connection.ReactiveConsumers;
import dev.natsbroker.spring.event.NatsConnectionEvent;
import dev.natsbroker.spring.event.NatsSlowConsumerEvent;
import dev.natsbroker.spring.partition.PartitionRoutes;
import io.nats.client.Connection;
import io.nats.client.Connection.Status;
import io.nats.client.JetStreamOptions;
import io.nats.client.Options;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationEventPublisherAware;
import org.springframework.context.SmartLifecycle;

/**
 * Default {@link NatsConnectionFactory}. Connects when the application starts, or earlier on first use, and drains and closes the connection
 * when the application stops: after everything that uses it, since its phase is {@value #PHASE}. Can be restarted after a stop; callers that
 * are waiting for a connection then get the new one. If the client library closes the connection despite unlimited reconnects, a new one is
 * created.
 *
 * <p>Publishes {@link NatsConnectionEvent} and {@link NatsSlowConsumerEvent}. Thread-safe.
 *
 * @since 0.1.0
 */
public final class DefaultNatsConnectionFactory
        implements NatsConnectionFactory, SmartLifecycle, ApplicationEventPublisherAware, DisposableBean {
    /** The lifecycle phase: after an embedded broker, before everything that uses a connection. */
    public static final int PHASE = Integer.MIN_VALUE / 2 + 1000;

    private static final Duration FIRST_ATTEMPT_MAX = Duration.ofSeconds(1);

    private final String name;
    private final Supplier<Options> options;
    private final ConnectionSettings settings;
    private final JetStreamOptions jetStreamOptions;
    private final ConnectionEvents events;
    private final DeniedSubjects denied = new DeniedSubjects(this::getClock);
    private final ConnectionCloser closer;
    private final CurrentConnection current;

    /** Starts listeners and declares streams, for which the first calls on a connection wait. */
    private final Executor continuations = GrowingThreads.unlimited();

    private final Preparations preparations;
    private final DeferredCommands deferred = new DeferredCommands();
    private final ReactiveConsumers reactiveConsumers = new ReactiveConsumers();
    private final PendingDeclarations pendingDeclarations = new PendingDeclarations();
    private final PublishCounts publishCounts;
    private final PartitionRoutes partitionRoutes =
            new PartitionRoutes(() -> getClock().nanoTime());
    private volatile NatsScheduler scheduler = NatsScheduler.system();
    private volatile NatsClock clock = NatsClock.system();
    private volatile @Nullable Producer producer;
    private volatile @Nullable Consumer<Connection> beforeUse;
    private volatile boolean running;
    private volatile boolean draining;

    /**
     * Creates a factory for one connection.
     *
     * @param options supplies the client library's options for each connection attempt; a custom error listener in them receives all errors
     */
    public DefaultNatsConnectionFactory(String name, Supplier<Options> options, ConnectionSettings settings) {
        this(name, options, settings, JetStreamOptions.defaultOptions());
    }

    /**
     * Creates a factory for a connection that uses the JetStream of another domain or account.
     *
     * @param jetStreamOptions names the domain or API prefix
     * @since 0.5.0
     */
    public DefaultNatsConnectionFactory(
            String name, Supplier<Options> options, ConnectionSettings settings, JetStreamOptions jetStreamOptions) {
        ClientChecks.require();
        this.name = name;
        this.jetStreamOptions = jetStreamOptions;
        this.options = options;
        this.settings = settings;
        this.events = new ConnectionEvents(this, name, this::renew);
        this.closer = new ConnectionCloser(name, settings.drainTimeout());
        this.preparations = new Preparations(settings.waitTimeout());
        this.current = new CurrentConnection(name, options, settings.retryDelay(), events, denied, this::adopt);
        this.publishCounts = new PublishCounts(name);
    }

    /**
     * Sets the threads and the clock for publishing to streams. It applies to the connections that are made afterwards.
     *
     * @since 0.5.0
     */
    public void setScheduler(NatsScheduler scheduler) {
        this.scheduler = scheduler;
        this.clock = NatsClock.of(scheduler);
    }

    /**
     * Follows the scheduler.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    @Override
    public NatsClock getClock() {
        return clock;
    }

    /**
     * For the health.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public DeniedSubjects deniedSubjects() {
        return denied;
    }

    /**
     * For the health: why the last attempt to make the first connection has failed; null if none has.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public @Nullable NatsConnectionException connectFailure() {
        Connector connector = current.connector();
        return connector == null ? null : connector.lastFailure();
    }

    /**
     * For the meters.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public PublishCounts publishCounts() {
        return publishCounts;
    }

    /**
     * The partitioned streams that its publishers know of.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public PartitionRoutes partitionRoutes() {
        return partitionRoutes;
    }

    /**
     * For reactive subscriptions.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public DeferredCommands deferredCommands() {
        return deferred;
    }

    /**
     * For the shutdown, the health and the meters.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public ReactiveConsumers reactiveConsumers() {
        return reactiveConsumers;
    }

    /**
     * What the application has declared, and not provisioned yet.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public PendingDeclarations pendingDeclarations() {
        return pendingDeclarations;
    }

    /**
     * Runs work on a second connection, which is closed afterwards. The application gets no events of it.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public void withSecondConnection(Consumer<Connection> work) {
        Supplier<Options> silent = () ->
                ClientOptions.copyOf(options.get()).connectionListener(null).build();
        DefaultNatsConnectionFactory second =
                new DefaultNatsConnectionFactory(name + " (temporary)", silent, settings, jetStreamOptions);
        try {
            work.accept(second.getConnection());
        } finally {
            second.destroy();
        }
    }

    private void adopt(Connection made) {
        boolean isFiltered = FilteringDataPort.isUsedBy(made.getOptions());
        producer = Producers.start(
                made, new Producer.Settings(jetStreamOptions, scheduler, publishCounts, isFiltered, partitionRoutes));
        if (isFiltered) {
            ReplyInbox.addTo(made);
        }
        preparations.begin();
    }

    /** Waits for the connection, and unlike {@link #getConnection} leaves a pack to fill. */
    Producer producer() {
        return producerOf(awaitConnection());
    }

    /**
     * Has that of its current connection at hand.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    @Override
    @SuppressWarnings("ReferenceEquality")
    public Producer producerOf(Connection connection) {
        Producer latest = producer;
        return latest != null && latest.connection() == connection
                ? latest
                : Producers.of(connection, jetStreamOptions);
    }

    private void renew(Connection closed) {
        current.renew(closed);
    }

    @Override
    public void setApplicationEventPublisher(ApplicationEventPublisher publisher) {
        events.setPublisher(publisher);
    }

    @Override
    public String getName() {
        return name;
    }

    @Override
    public JetStreamOptions getJetStreamOptions() {
        return jetStreamOptions;
    }

    @Override
    public Connection getConnection() {
        Producer latest = producer;
        if (latest != null) {
            latest.flush();
        }
        return awaitConnection();
    }

    /**
     * Sets work that each caller does before it gets the connection; null for none.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public void setBeforeUse(@Nullable Consumer<Connection> work) {
        this.beforeUse = work;
    }

    private Connection awaitConnection() {
        Connection connection = awaitPrepared();
        deferred.sendOn(connection);
        Consumer<Connection> work = beforeUse;
        if (work != null) {
            work.accept(connection);
        }
        return connection;
    }

    private Connection awaitPrepared() {
        Connection present = current.present();
        Connection connection =
                present != null && present.getStatus() != Status.CLOSED ? present : await(current.connecting());
        preparations.await();
        return connection;
    }

    @Override
    public Preparation prepare() {
        return preparations.announce()::accept;
    }

    @Override
    public @Nullable Connection getConnectionIfPresent() {
        return current.present();
    }

    @Override
    public CompletableFuture<Connection> whenConnected() {
        CompletableFuture<Connection> connected = current.whenConnected();
        return connected.isDone() ? connected : connected.whenCompleteAsync((made, failure) -> {}, continuations);
    }

    private Connection await(CompletableFuture<Connection> future) {
        try {
            return future.get(settings.waitTimeout().toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof ConnectionStoppedException stopped) {
                throw new ConnectionStoppedException(String.valueOf(stopped.getMessage()), stopped.getCause());
            }
            if (e.getCause() instanceof NatsConnectionException failure) {
                throw new NatsConnectionException(String.valueOf(failure.getMessage()), failure.getCause());
            }
            throw new NatsConnectionException("NATS connection '" + name + "' cannot be established", e.getCause());
        } catch (TimeoutException e) {
            throw notInTime();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NatsConnectionException("Interrupted while waiting for NATS connection '" + name + "'", e);
        }
    }

    private NatsConnectionException notInTime() {
        NatsConnectionException reason = connectFailure();
        Duration waited = settings.waitTimeout();
        return reason == null
                ? new NatsConnectionException(
                        "NATS connection '" + name + "' was not established within " + waited.toMillis() + " ms", null)
                : new NatsConnectionException(
                        reason.getMessage() + " (waited " + waited.toMillis() + " ms)", reason.getCause());
    }

    @Override
    public void start() {
        current.open();
        try {
            connectAtStart();
            running = true;
            reactiveConsumers.start();
        } catch (NatsConnectionException e) {
            stop();
            throw e;
        }
    }

    private void connectAtStart() {
        if (settings.startup() == StartupMode.ON_DEMAND) {
            return;
        }
        if (settings.startup() == StartupMode.BACKGROUND) {
            whenConnected();
            awaitFirstAttempt();
        } else if (settings.startup() == StartupMode.FAIL_FAST) {
            connectOnce();
        } else {
            ExitWatch.during(this::awaitPrepared, current::stop);
        }
    }

    // A running server accepts the connection almost instantly. Listeners start after this, so they receive what the
    // application, or a test, publishes right after startup.
    private void awaitFirstAttempt() {
        Connector connector = current.connector();
        try {
            if (connector != null && current.present() == null) {
                connector.awaitFirstAttempt(FIRST_ATTEMPT_MAX);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void connectOnce() {
        Connector first = current.prepareFirst();
        if (first == null) {
            awaitPrepared();
        } else {
            first.connectOnce();
        }
    }

    /** Waits for asynchronous publishes, then drains. Handlers can still use the connection while it drains, but no new connection is created. */
    @Override
    public void stop() {
        running = false;
        reactiveConsumers.stop(settings.drainTimeout()).join();
        current.stop();
        Connection open = current.present();
        if (open != null) {
            draining = true;
            closer.close(open, producerOf(open));
            current.forget();
            draining = false;
        }
    }

    @Override
    public boolean isUnused() {
        return settings.startup() == StartupMode.ON_DEMAND && current.isUnused();
    }

    @Override
    public boolean isDraining() {
        return draining;
    }

    @Override
    public void destroy() {
        stop();
        reactiveConsumers.close();
        current.giveUp();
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
