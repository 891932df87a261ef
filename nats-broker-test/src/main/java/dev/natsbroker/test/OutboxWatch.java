package dev.natsbroker.test;

import dev.natsbroker.spring.outbox.JdbcOutbox;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** The outbox of a test's application, whose committed rows the broker has yet to see. Thread-safe. */
final class OutboxWatch {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** Bounded, because a test may keep the relay from the broker on purpose. */
    private static final Duration RELAY_TIMEOUT = Duration.ofSeconds(5);

    /** Far below a pool's timeout: a test may have stopped the database, or hold its only connection. */
    private static final Duration COUNT_TIMEOUT = Duration.ofSeconds(2);

    /** Spring is optional: only this class refers to it. */
    private record Application(BeanFactory beans) {
        boolean hasOutbox() {
            return ClassUtils.isPresent("dev.natsbroker.spring.outbox.JdbcOutbox", null)
                    && ClassUtils.isPresent("org.springframework.jdbc.core.JdbcTemplate", null)
                    && beans.getBeanProvider(JdbcOutbox.class).getIfUnique() != null;
        }

        long waitingRows() {
            JdbcOutbox outbox = beans.getBean(JdbcOutbox.class);
            SimpleAsyncTaskExecutor threads = new SimpleAsyncTaskExecutor("nats-test-outbox-");
            threads.setDaemon(true);
            return CompletableFuture.supplyAsync(
                            () -> outbox.backlog().waiting().count(), threads)
                    .orTimeout(COUNT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .exceptionally(unreadable -> 0L)
                    .join();
        }

        boolean isInTransaction() {
            return TransactionSynchronizationManager.isActualTransactionActive();
        }
    }

    private volatile @Nullable Application application;

    void watch(BeanFactory beans) {
        application = new Application(beans);
    }

    private @Nullable Application withOutbox() {
        Application current = application;
        return current != null && current.hasOutbox() ? current : null;
    }

    boolean exists() {
        return withOutbox() != null;
    }

    /** The committed rows that are not parked; 0 without an outbox, or if it cannot be read. */
    long waitingRows() {
        Application current = withOutbox();
        return current == null ? 0 : current.waitingRows();
    }

    /** Gives the relay time to publish the committed rows. */
    void awaitRelayed() {
        long end = System.nanoTime() + RELAY_TIMEOUT.toNanos();
        while (waitingRows() > 0
                && System.nanoTime() - end < 0
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /** Lines for a failure's message, on why messages may be missing; empty if the outbox is no reason. */
    String hints() {
        Application current = withOutbox();
        if (current == null) {
            return "";
        }
        long rows = current.waitingRows();
        return (rows == 0 ? "" : "\n" + describe(rows))
                + (current.isInTransaction()
                        ? "\nThe test's transaction is open, and the outbox publishes only what is committed; annotate"
                                + " the test with @Transactional(propagation = NOT_SUPPORTED), or commit with TestTransaction"
                        : "");
    }

    static String describe(long rows) {
        return rows + " committed rows wait in the outbox; its column reason says why";
    }
}
