package dev.natsbroker.spring.outbox;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/**
 * Deletes the old rows of an inbox at the start and then each minute, on a thread of its own. Started and stopped by one thread at a time.
 *
 * @since 0.4.0
 */
public final class InboxPruner implements SmartLifecycle {
    private static final Logger log = LoggerFactory.getLogger(InboxPruner.class);
    private static final Duration INTERVAL = Duration.ofMinutes(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final JdbcInbox inbox;
    private final Duration retention;
    private volatile @Nullable ScheduledExecutorService scheduler;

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
        if (scheduler == null) {
            CustomizableThreadFactory threads = new CustomizableThreadFactory("nats-inbox-pruner-");
            threads.setDaemon(true);
            ScheduledExecutorService started = Executors.newSingleThreadScheduledExecutor(threads);
            scheduler = started;
            started.scheduleWithFixedDelay(this::prune, 0, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void prune() {
        inbox.databases().forEach(this::prune);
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
        ScheduledExecutorService stopping = scheduler;
        if (stopping == null) {
            return;
        }
        scheduler = null;
        stopping.shutdown();
        try {
            stopping.awaitTermination(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean isRunning() {
        return scheduler != null;
    }
}
