package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.disk.Disk;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * Runs the broker while the application context runs. It starts in {@link #PHASE}, before everything that may connect to it, and stops after
 * those beans. Each start creates a new broker from the same options.
 *
 * <p>Thread-safe; starts and stops are serialized by a lock.
 *
 * @since 0.1.0
 */
public final class NatsBrokerLifecycle implements SmartLifecycle, DisposableBean {
    /** The lifecycle phase of the broker, {@value}. Half of the negative phases precede it, and all phases that clients use follow it. */
    public static final int PHASE = Integer.MIN_VALUE / 2;

    private static final Logger log = LoggerFactory.getLogger(NatsBrokerLifecycle.class);

    private volatile BrokerOptions options;
    private final Disk disk;
    private final ApplicationEventPublisher events;
    private final Object lock = new Object();
    private volatile @Nullable NatsBroker broker;
    /** Whether the broker was started for a connection during bean creation, when event listeners may not exist yet. */
    private volatile boolean early;

    NatsBrokerLifecycle(BrokerOptions options, Disk disk, ApplicationEventPublisher events) {
        this.options = options;
        this.disk = disk;
        this.events = events;
    }

    /** Starts the broker unless it is running. It accepts clients when this method returns. */
    @Override
    public void start() {
        synchronized (lock) {
            if (!isRunning()) {
                NatsBroker started = acceptingClients();
                early = false;
                events.publishEvent(new NatsBrokerStartedEvent(started));
            }
        }
    }

    /** Starts the broker unless it is running, and leaves the started event to {@link #start}. Returns whether that event is still pending. */
    boolean startEarly() {
        synchronized (lock) {
            if (!isRunning()) {
                acceptingClients();
                early = true;
            }
            return early;
        }
    }

    private NatsBroker acceptingClients() {
        NatsBroker running = broker;
        if (running == null || !running.isRunning()) {
            running = NatsBroker.builder().options(options).disk(disk).start();
            broker = running;
        }
        return running;
    }

    /**
     * Switches new connections to other TLS keys. Existing connections stay open.
     *
     * @param withKeys applies the keys to the current options
     */
    void useKeys(UnaryOperator<BrokerOptions> withKeys) {
        synchronized (lock) {
            try {
                NatsBroker running = broker;
                if (running != null && running.isRunning()) {
                    // Uses the current options, which may have been reloaded since the start.
                    running.reload(withKeys.apply(running.options()));
                }
                options = withKeys.apply(options);
                log.info("The broker now uses the reloaded certificates of its SSL bundle");
            } catch (RuntimeException e) {
                log.error("The broker keeps its old certificates: the reloaded ones cannot be used", e);
            }
        }
    }

    /** Stops the broker if it is running. */
    @Override
    public void stop() {
        synchronized (lock) {
            NatsBroker stopped = stopBroker();
            if (stopped != null) {
                events.publishEvent(new NatsBrokerStoppedEvent(stopped));
            }
        }
    }

    private @Nullable NatsBroker stopBroker() {
        NatsBroker running = broker;
        if (running != null) {
            running.stop();
            broker = null;
        }
        return running;
    }

    /** Stops a broker that the context did not stop, for instance because the context failed to start. */
    @Override
    public void destroy() {
        synchronized (lock) {
            stopBroker();
        }
    }

    /** Whether the broker has been started and accepts clients. */
    @Override
    public boolean isRunning() {
        NatsBroker running = broker;
        return !early && running != null && running.isRunning();
    }

    @Override
    public int getPhase() {
        return PHASE;
    }

    /** Returns false: clients would lose their connections, and a random port would change. */
    @Override
    public boolean isPauseable() {
        return false;
    }

    /**
     * Returns the broker.
     *
     * @throws IllegalStateException if it has not been started
     */
    public NatsBroker broker() {
        NatsBroker started = broker;
        if (started == null) {
            throw new IllegalStateException(
                    "The broker has not been started: " + "it starts with the application context, in phase " + PHASE);
        }
        return started;
    }

    /** The broker, or null before the start and after the stop. */
    @Nullable
    NatsBroker brokerOrNull() {
        return broker;
    }
}
