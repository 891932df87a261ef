package dev.natsbroker.spring.listener;

import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.Preparation;
import dev.natsbroker.spring.event.NatsListenerEvent;
import dev.natsbroker.spring.event.NatsListenerEvent.Type;
import io.nats.client.Connection;
import io.nats.client.Connection.Status;
import io.nats.client.ConnectionListener;
import io.nats.client.ConnectionListener.Events;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Base class that implements the container lifecycle. One lock guards starting, stopping, pausing and resuming, so the {@code do…} methods of
 * subclasses never run concurrently. Counters and state are read without the lock.
 *
 * @since 0.1.0
 */
public abstract class AbstractNatsListenerContainer implements NatsListenerContainer {
    private static final Logger log = LoggerFactory.getLogger(AbstractNatsListenerContainer.class);

    /**
     * The message counters of this container.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    protected final ListenerCounters counters = new ListenerCounters();

    private final ReentrantLock lifecycle = new ReentrantLock();
    private final String id;
    private final NatsConnectionFactory connectionFactory;
    private final boolean autoStartup;
    private final Duration shutdownTimeout;
    private volatile ListenerState state = ListenerState.STOPPED;
    private volatile boolean paused;
    /** Identifies the start that a late connection belongs to; guarded by the lock. */
    private long generation;
    /** The connection in use; guarded by the lock. */
    private @Nullable Connection used;

    private final ConnectionListener closed = this::onConnectionEvent;
    private final ContainerEvents events = new ContainerEvents();
    private final ContainerProblems problems = new ContainerProblems();
    private final OwnRequests ownRequests;

    /**
     * Creates a stopped container.
     *
     * @param shutdownTimeout maximum time to wait for running handlers when the container stops
     */
    protected AbstractNatsListenerContainer(
            String id, NatsConnectionFactory connectionFactory, boolean autoStartup, Duration shutdownTimeout) {
        this.id = id;
        this.connectionFactory = connectionFactory;
        this.autoStartup = autoStartup;
        this.shutdownTimeout = shutdownTimeout;
        this.ownRequests =
                new OwnRequests(id, task -> connectionFactory.getClock().execute("nats-own-" + id, task));
    }

    /** Sets the publisher for this container's {@link NatsListenerEvent}s; without one, no events are published. */
    public final void setApplicationEventPublisher(@Nullable ApplicationEventPublisher publisher) {
        events.setPublisher(publisher);
    }

    /** Sets how long a call of the handler may run before it is reported as a {@linkplain #getProblem problem}; zero for no limit. */
    public void setHangThreshold(Duration threshold) {
        problems.setHangThreshold(threshold);
    }

    /** Starts receiving, or throws if that is not possible. Called under the lock; may block on server responses. */
    protected abstract void doStart(Connection connection) throws Exception;

    /**
     * Stops accepting messages immediately, waits up to {@code limit} for running handlers, then interrupts them. Called under the lock.
     * Messages that were not fully processed are not acknowledged.
     */
    protected abstract void doStop(Duration limit);

    /** Whether a failure to start this listener fails the application. */
    protected boolean isFatal() {
        return true;
    }

    /** Stops accepting messages. Called under the lock, only while running. */
    protected abstract void doPause();

    /** Resumes accepting messages. Called under the lock, only while running. */
    protected abstract void doResume();

    /** Whether the current thread runs one of the handlers that {@link #doStop} waits for. */
    protected boolean isOwnHandler() {
        return CurrentHandler.isOf(this);
    }

    /**
     * Defers the action if it was requested by one of this container's handlers, and returns whether it did: a thread that stops the container
     * holds the lock while it waits for the handler.
     */
    private boolean isLeftForLater(Runnable action) {
        if (!isOwnHandler() || (state != ListenerState.STOPPING && ownRequests.isIdle())) {
            return false;
        }
        ownRequests.add(action);
        return true;
    }

    @Override
    public final void start() {
        if (isLeftForLater(this::start)) {
            return;
        }
        try {
            if (startNow()) {
                events.started(this);
            }
        } catch (RuntimeException e) {
            events.failed(this, e);
            if (isFatal()) {
                throw e;
            }
            logNotStarted(e);
        }
    }

    /** Returns whether the container was started; false if it was already running or is waiting for the connection. */
    private boolean startNow() {
        lifecycle.lock();
        try {
            if (isRunning()) {
                return false;
            }
            long started = ++generation;
            state = ListenerState.STARTING;
            CompletableFuture<Connection> connected = connectionFactory.whenConnected();
            if (connected.isDone()) {
                return startOn(join(connected));
            }
            log.info("Listener '{}' waits for connection '{}'", id, getConnectionName());
            Preparation first = connectionFactory.prepare();
            connected.whenComplete((connection, error) -> startLater(first, started, connection, error));
            return false;
        } catch (RuntimeException e) {
            problems.noteStartFailure(e);
            state = ListenerState.FAILED;
            throw e;
        } finally {
            lifecycle.unlock();
        }
    }

    private void logNotStarted(RuntimeException e) {
        log.error("Listener '{}' could not be started, start it again when the cause is gone", id, e);
    }

    private Connection join(CompletableFuture<Connection> connected) {
        try {
            return connected.join();
        } catch (CompletionException e) {
            throw new ListenerStartException(id, e.getCause());
        }
    }

    private void startLater(
            Preparation first, long started, @Nullable Connection connection, @Nullable Throwable error) {
        inBackground(() -> first.run(() -> startAndTell(() -> connected(started, connection, error))));
    }

    private void inBackground(Runnable start) {
        connectionFactory.getClock().execute("nats-start-" + id, start);
    }

    /** Starts under the lock and publishes the outcome; {@code start} returns whether the container was started. */
    private void startAndTell(BooleanSupplier start) {
        boolean started = false;
        RuntimeException failure = null;
        lifecycle.lock();
        try {
            started = start.getAsBoolean();
        } catch (RuntimeException e) {
            problems.noteStartFailure(e);
            state = ListenerState.FAILED;
            failure = e;
        } finally {
            lifecycle.unlock();
        }
        if (started) {
            events.started(this);
        } else if (failure != null) {
            logNotStarted(failure);
            events.failed(this, failure);
        }
    }

    private boolean connected(long started, @Nullable Connection connection, @Nullable Throwable error) {
        if (started != generation || state != ListenerState.STARTING) {
            return false;
        }
        if (connection == null) {
            throw new ListenerStartException(id, error);
        }
        return startOn(connection);
    }

    /** Starts on this connection, or on the next one if it has been closed; returns whether the container was started. */
    private boolean startOn(Connection connection) {
        try {
            startWith(connection);
            return true;
        } catch (RuntimeException e) {
            boolean replaced =
                    connectionFactory.isDraining() || connectionFactory.getConnectionIfPresent() != connection;
            if (!replaced) {
                throw e;
            }
            log.debug("Listener '{}' could not be started on a connection that was closed meanwhile", id, e);
            state = ListenerState.STOPPED;
            return startNow();
        }
    }

    private void startWith(Connection connection) {
        try {
            doStart(connection);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ListenerStartException(id, e);
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new ListenerStartException(id, e);
        }
        state = ListenerState.RUNNING;
        used = connection;
        connection.addConnectionListener(closed);
        if (connection.getStatus() == Status.CLOSED) {
            // closed before this container could be notified
            onConnectionEvent(connection, Events.CLOSED);
        }
        if (paused) {
            doPause();
        }
        log.debug("Listener '{}' receives from {}", id, getSources());
    }

    @Override
    public final void stop() {
        if (isOwnHandler()) {
            receiveNoMore();
            ownRequests.add(this::stop);
            return;
        }
        boolean change;
        lifecycle.lock();
        try {
            change = isRunning();
            generation++;
            if (used != null) {
                stopReceiving();
            }
        } finally {
            state = ListenerState.STOPPED;
            lifecycle.unlock();
        }
        if (change) {
            events.changed(this, Type.STOPPED);
        }
    }

    /** Lets a handler stop its own container without waiting for itself. */
    private void receiveNoMore() {
        if (!lifecycle.tryLock()) {
            return; // another thread is stopping it
        }
        try {
            if (state == ListenerState.RUNNING) {
                if (!paused) {
                    doPause();
                }
                state = ListenerState.STOPPING;
            }
        } finally {
            lifecycle.unlock();
        }
    }

    private void stopReceiving() {
        state = ListenerState.STOPPING;
        Connection connection = used;
        used = null;
        if (connection != null) {
            connection.removeConnectionListener(closed);
        }
        doStop(shutdownTimeout);
    }

    // Runs on a client library thread, which must not block.
    private void onConnectionEvent(Connection connection, Events event) {
        if (event == Events.CLOSED) {
            inBackground(() -> startAndTell(() -> goOnWithAnother(connection)));
        }
    }

    /** Switches to a new connection if the old one was closed permanently while this container was running. */
    private boolean goOnWithAnother(Connection givenUp) {
        if (used != givenUp || state != ListenerState.RUNNING) {
            return false;
        }
        log.warn("Connection '{}' of listener '{}' is closed; starting it again", getConnectionName(), id);
        stopReceivingAnyhow();
        state = ListenerState.STOPPED;
        return startNow();
    }

    private void stopReceivingAnyhow() {
        try {
            stopReceiving();
        } catch (RuntimeException e) {
            log.warn("Listener '{}' failed to stop cleanly on its closed connection", id, e);
        }
    }

    @Override
    public final void stop(Runnable callback) {
        if (isOwnHandler()) {
            // a handler that closes the application context waits for the callback
            stop();
            callback.run();
            return;
        }
        // A dedicated thread, so that all containers of an application shut down in parallel.
        connectionFactory.getClock().execute("nats-stop-" + id, () -> {
            try {
                stop();
            } finally {
                callback.run();
            }
        });
    }

    @Override
    public final void pause() {
        if (isLeftForLater(this::pause)) {
            return;
        }
        boolean change;
        lifecycle.lock();
        try {
            change = !paused;
            paused = true;
            if (change && state == ListenerState.RUNNING) {
                doPause();
            }
        } finally {
            lifecycle.unlock();
        }
        if (change) {
            events.changed(this, Type.PAUSED);
        }
    }

    @Override
    public final void resume() {
        if (isOwnHandler()) {
            ownRequests.add(this::resume);
            return;
        }
        boolean change;
        lifecycle.lock();
        try {
            change = paused;
            paused = false;
            if (change && state == ListenerState.RUNNING) {
                doResume();
            }
        } finally {
            lifecycle.unlock();
        }
        if (change) {
            events.changed(this, Type.RESUMED);
        }
    }

    /** Notifies the application that this container cannot receive, although it is running and keeps retrying. */
    protected final void publishFailure(Throwable failure) {
        if (lifecycle.isHeldByCurrentThread()) {
            events.keepForStarted(failure);
        } else {
            events.failed(this, failure);
        }
    }

    @Override
    public final boolean isPaused() {
        return paused;
    }

    @Override
    public final boolean isRunning() {
        ListenerState now = state;
        return now == ListenerState.RUNNING || now == ListenerState.STARTING || now == ListenerState.STOPPING;
    }

    @Override
    public final ListenerState getState() {
        return state;
    }

    @Override
    public final boolean isAutoStartup() {
        return autoStartup;
    }

    @Override
    public final String getId() {
        return id;
    }

    @Override
    public final NatsConnectionFactory getConnectionFactory() {
        return connectionFactory;
    }

    /** Number of messages pending for this listener; null if unknown. Must not wait long for the server. */
    protected @Nullable Long lag() {
        return null;
    }

    /** Age of the oldest message pending for this listener; null if unknown. Must not wait long for the server. */
    protected @Nullable Duration lagAge() {
        return null;
    }

    /** Why this running container receives no messages; null if it does. Must not block. */
    protected @Nullable String receiveFailure() {
        return null;
    }

    /** How long the oldest running call of the handler has taken so far. Must not block. */
    protected Duration longestCall() {
        return Duration.ZERO;
    }

    @Override
    public @Nullable String getProblem() {
        ListenerState now = state;
        if (paused || now != ListenerState.RUNNING) {
            return !paused && now == ListenerState.FAILED ? problems.startFailure() : null;
        }
        String failure = receiveFailure();
        return failure == null ? problems.hang(longestCall()) : failure;
    }

    /** Messages that the client library dropped because the listener was too slow. */
    protected long dropped() {
        return 0;
    }

    @Override
    public ListenerSnapshot getSnapshot() {
        return new ListenerSnapshot(
                id,
                getKind(),
                getConnectionName(),
                getSources(),
                state,
                paused,
                counters.received(),
                counters.processed(),
                counters.failed(),
                counters.inFlight(),
                dropped(),
                lag(),
                lagAge(),
                getProblem());
    }

    @Override
    public String toString() {
        return getClass().getSimpleName() + " [id=" + id + ", sources=" + getSources() + ", state=" + state + "]";
    }
}
