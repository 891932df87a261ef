package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import dev.natsbroker.spring.outbox.table.RelayLease;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;

/**
 * Publishes the rows of a {@link JdbcOutbox} to JetStream and deletes them, on a thread for each database. Every instance of an application runs one.
 * A commit wakes that of its instance, which takes a lease in the database and publishes the rows of all instances until none is due. If the
 * lease is taken, its holder publishes them. Started and stopped by one thread at a time.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class OutboxRelay implements SmartLifecycle {
    /** The lifecycle phase: after the connections and the declared streams, and before all that may publish. */
    public static final int PHASE = DefaultNatsConnectionFactory.PHASE + 2000;

    private final JdbcOutbox outbox;
    private final RelaySettings settings;
    private final TraceScope traces;

    private volatile @Nullable RelayThreads running;

    /** Creates a relay that is not started. */
    public OutboxRelay(JdbcOutbox outbox, RelaySettings settings, TraceScope traces) {
        this.outbox = outbox;
        this.settings = settings;
        this.traces = traces;
    }

    @Override
    public void start() {
        if (running == null) {
            RelayThreads threads = new RelayThreads(outbox, this::loopOf, settings.pollInterval());
            threads.start();
            running = threads;
        }
    }

    private RelayLoop loopOf(OutboxRows rows) {
        return new RelayLoop(
                rows.table(),
                new RelayLease(
                        rows.tables(), settings.lease(), outbox.connections().getClock()::nanoTime),
                outbox.connections(),
                rows.wakeup(),
                settings,
                traces);
    }

    /** Waits until the rows in flight are acknowledged and deleted. */
    @Override
    public void stop() {
        RelayThreads stopping = running;
        if (stopping != null) {
            running = null;
            stopping.stop();
        }
    }

    @Override
    public boolean isRunning() {
        RelayThreads current = running;
        return current != null && current.isAlive();
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
