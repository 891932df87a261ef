package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.client.Producer;
import dev.natsbroker.spring.client.Producers;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import io.nats.client.Connection;
import java.time.Duration;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The work of a relay from one start to its stop. Owned by the relay's thread; {@link #stop} is called by another. */
final class RelayLoop implements Runnable {
    private static final Logger log = LoggerFactory.getLogger(OutboxRelay.class);

    /** Keeps an instance with many commits from asking for the lease after each of them. */
    private static final Duration AFTER_REFUSAL = Duration.ofMillis(3);

    private static final Duration LAST_RESPONSES = Duration.ofSeconds(2);

    private final OutboxTable table;
    private final RelayLease lease;
    private final NatsConnectionFactory connections;
    private final Wakeup wakeup;
    private final RelaySettings settings;
    private final TraceScope traces;
    private final Outcomes outcomes;
    private final Backlogs backlogs;
    private volatile boolean isStopped;
    private boolean isFailing;
    /** Whether a batch is likely to be read in vain, for lack of the connection or the lease. */
    private boolean expectsRefusal = true;

    RelayLoop(
            OutboxTable table,
            RelayLease lease,
            NatsConnectionFactory connections,
            Wakeup wakeup,
            RelaySettings settings,
            TraceScope traces) {
        this.table = table;
        this.lease = lease;
        this.connections = connections;
        this.wakeup = wakeup;
        this.settings = settings;
        this.traces = traces;
        this.outcomes = new Outcomes(table, wakeup);
        this.backlogs = new Backlogs(table, outcomes::isLate);
    }

    @Override
    public void run() {
        try {
            while (!isStopped) {
                relay();
                if (!isStopped) {
                    wakeup.await(settings.pollInterval());
                }
            }
            finish();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    void stop() {
        isStopped = true;
        wakeup.signal();
    }

    /** A pass follows each release, for the rows of instances that were refused the lease: they do not ask again. */
    private void relay() throws InterruptedException {
        try {
            boolean hasMore = true;
            while (hasMore && !isStopped) {
                hasMore = pass() || lease.release();
            }
            if (isFailing) {
                isFailing = false;
                log.info("The outbox's relay works again");
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            if (!isFailing) {
                isFailing = true;
                log.warn("The outbox's relay has failed, and keeps trying; no row is lost", e);
            }
        }
    }

    /** Gives each key a turn; returns whether any row was due, and could be attempted. */
    private boolean pass() throws InterruptedException {
        outcomes.write();
        if (expectsRefusal && (table.isEmpty() || !mayPublish())) {
            return false;
        }
        boolean hasWorked = false;
        OptionalLong next = OptionalLong.of(Long.MIN_VALUE);
        while (next.isPresent()) {
            Batch batch = backlogs.from(next.getAsLong());
            if (!batch.ids().isEmpty()) {
                if (!mayPublish()) {
                    return false;
                }
                publish(batch);
                hasWorked = true;
            }
            next = isStopped && hasWorked ? OptionalLong.empty() : batch.nextKeyHash();
        }
        return hasWorked;
    }

    private boolean mayPublish() throws InterruptedException {
        expectsRefusal = true;
        if (connections.getStatus() != Connection.Status.CONNECTED) {
            if (connections.isUnused()) {
                connections.whenConnected().thenRun(wakeup::signal);
            }
            return false;
        }
        connections.getConnection(); // waits for the declared streams, which must not use up the lease
        if (!lease.acquire()) {
            Thread.sleep(AFTER_REFUSAL.toMillis());
            return false;
        }
        expectsRefusal = false;
        return true;
    }

    private void publish(Batch batch) throws InterruptedException {
        Producer producer = Producers.of(connections.getConnection(), connections.getJetStreamOptions());
        RowPublisher publisher = new RowPublisher(producer, settings.publishTimeout(), traces);
        Round round = new Round(table.load(batch.ids()), publisher, outcomes, lease::isValid);
        backlogs.noteUnfinished(batch, round.run());
        outcomes.write();
    }

    /** Publishes one more batch, for the application's last commits, and leaves the rest to another instance or the next start. */
    private void finish() throws InterruptedException {
        try {
            pass();
            outcomes.awaitLate(LAST_RESPONSES);
            outcomes.write();
            lease.release();
        } catch (RuntimeException e) {
            log.warn("The outbox's relay has failed while it stopped; no row is lost", e);
        }
    }
}
