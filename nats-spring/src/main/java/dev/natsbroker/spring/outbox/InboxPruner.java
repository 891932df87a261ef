package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.outbox.table.Tables;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;

/**
 * Deletes the old rows of an inbox at the start and then each minute, on a thread of its own. Started and stopped by one thread at a time.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class InboxPruner implements SmartLifecycle {
    private static final Logger log = LoggerFactory.getLogger(InboxPruner.class);
    private static final Duration INTERVAL = Duration.ofMinutes(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private record Run(CountDownLatch stopped, CountDownLatch ended) {}

    private final JdbcInbox inbox;
    private final Duration retention;
    private volatile @Nullable Run run;

    /**
     * Creates a pruner that is not started.
     *
     * @param retention how long a message is recognized; positive
     */
    public InboxPruner(JdbcInbox inbox, Duration retention) {
        if (retention.isNegative() || retention.isZero()) {
            throw new IllegalArgumentException("The inbox's retention is " + retention
                    + ", but must be more than 0; leave it out to keep all rows");
        }
        this.inbox = inbox;
        this.retention = retention;
    }

    @Override
    public void start() {
        if (run == null) {
            Run started = new Run(new CountDownLatch(1), new CountDownLatch(1));
            run = started;
            NatsClock.startFreshThread("nats-inbox-pruner", () -> pruneDuring(started));
        }
    }

    private void pruneDuring(Run current) {
        NatsClock clock = inbox.clock();
        try {
            do {
                inbox.databases().forEach(this::prune);
            } while (!clock.awaitUntil(clock.deadlineAfter(INTERVAL), current.stopped::await));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            current.ended.countDown();
        }
    }

    private void prune(String database, Tables tables) {
        try {
            boolean hasMore = true;
            while (hasMore && isRunning()) {
                hasMore = JdbcInbox.prune(tables, retention);
            }
        } catch (RuntimeException e) {
            log.warn(
                    "The inbox of the database '{}' could not be pruned; the next attempt is in {} s",
                    database,
                    INTERVAL.toSeconds(),
                    e);
        }
    }

    @Override
    public void stop() {
        Run stopping = run;
        if (stopping == null) {
            return;
        }
        run = null;
        stopping.stopped.countDown();
        try {
            inbox.clock().awaitUntil(inbox.clock().deadlineAfter(STOP_TIMEOUT), stopping.ended::await);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean isRunning() {
        return run != null;
    }
}
