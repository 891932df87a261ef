package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;

/**
 * Publishes the rows of a {@link JdbcOutbox} to JetStream and deletes them, on a thread of its own. Every instance of an application runs one.
 * A commit wakes that of its instance, which takes a lease in the database and publishes the rows of all instances until none is due. If the
 * lease is taken, its holder publishes them. Started and stopped by one thread at a time.
 *
 * @since 0.4.0
 */
public final class OutboxRelay implements SmartLifecycle {
    /** The lifecycle phase: after the connections and the declared streams, and before all that may publish. */
    public static final int PHASE = DefaultNatsConnectionFactory.PHASE + 2000;

    private static final Logger log = LoggerFactory.getLogger(OutboxRelay.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private record Running(RelayLoop loop, Thread thread) {}

    private final JdbcOutbox outbox;
    private final RelaySettings settings;
    private final TraceScope traces;
    private volatile @Nullable Running running;

    /** Creates a relay that is not started. */
    public OutboxRelay(JdbcOutbox outbox, RelaySettings settings, TraceScope traces) {
        this.outbox = outbox;
        this.settings = settings;
        this.traces = traces;
    }

    @Override
    public void start() {
        if (running != null) {
            return;
        }
        RelayLoop loop = new RelayLoop(
                new OutboxTable(outbox.database().tables()),
                new RelayLease(outbox.database().tables(), settings.lease(), System::nanoTime),
                outbox.connections(),
                outbox.wakeup(),
                settings,
                traces);
        Thread thread = new Thread(loop, "nats-outbox-relay");
        thread.setDaemon(true);
        running = new Running(loop, thread);
        thread.start();
    }

    /** Waits until the rows in flight are acknowledged and deleted. */
    @Override
    public void stop() {
        Running stopping = running;
        if (stopping == null) {
            return;
        }
        running = null;
        stopping.loop().stop();
        try {
            stopping.thread().join(STOP_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (stopping.thread().isAlive()) {
            log.warn("The outbox's relay has not stopped within {} s; no row is lost", STOP_TIMEOUT.toSeconds());
        }
    }

    @Override
    public boolean isRunning() {
        Running current = running;
        return current != null && current.thread().isAlive();
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
