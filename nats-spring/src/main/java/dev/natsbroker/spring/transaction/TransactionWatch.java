package dev.natsbroker.spring.transaction;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.ReactiveTransaction;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionManager;

/**
 * Notes how the transactions end that a listener's code begins, wherever it does so: in a called service, or with a template. Owned by the
 * thread that has opened it. Also loads without spring-tx.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class TransactionWatch implements AutoCloseable {
    private static final ThreadLocal<@Nullable TransactionWatch> CURRENT = new ThreadLocal<>();

    /** Rollbacks that may belong to any call: those on threads without a watch, and reactive ones. */
    private static final AtomicLong UNATTRIBUTED_ROLLBACKS = new AtomicLong();

    private final @Nullable TransactionWatch outer = CURRENT.get();
    private final long rollbacksBefore = UNATTRIBUTED_ROLLBACKS.get();

    private boolean hasCommitted;
    private boolean hasRolledBack;
    private boolean isAsynchronous;

    /** Whether the listener method's own transaction has committed; null if it had none. */
    private @Nullable Boolean ownCommitted;

    private TransactionWatch() {}

    /** Has the application's transaction managers report to the watches. */
    public static void connect(BeanFactory beans) {
        if (TransactionOutcomes.SPRING_TX) {
            Reports.connect(beans);
        }
    }

    /** Watches the calling thread until the watch is closed. */
    public static TransactionWatch open() {
        TransactionWatch watch = new TransactionWatch();
        CURRENT.set(watch);
        return watch;
    }

    /** Tells the calling thread's watch that the work goes on in other threads. */
    public static void noteAsynchronous() {
        TransactionWatch watch = CURRENT.get();
        if (watch != null) {
            watch.isAsynchronous = true;
        }
    }

    static void noteOwnOutcome(boolean committed) {
        TransactionWatch watch = CURRENT.get();
        if (watch != null) {
            watch.ownCommitted = committed;
        }
    }

    /** Whether a transaction that may write has committed. */
    boolean hasCommitted() {
        return hasCommitted;
    }

    /** Whether the listener method's own transaction, or that of its inbox, was rolled back. */
    public boolean isOwnRolledBack() {
        return Boolean.FALSE.equals(ownCommitted);
    }

    /** Whether any transaction of the call was rolled back. A commit beside it proves nothing, since it may be that of a look-up. */
    public boolean hasRolledBack() {
        return hasRolledBack
                || isOwnRolledBack()
                || (isAsynchronous && ownCommitted == null && hasRolledBackElsewhere());
    }

    /** Also counts a rollback on another thread, for which the method may have waited. This can repeat work, but loses none. */
    public boolean mayHaveRolledBack() {
        return hasRolledBack() || hasRolledBackElsewhere();
    }

    private boolean hasRolledBackElsewhere() {
        return UNATTRIBUTED_ROLLBACKS.get() != rollbacksBefore;
    }

    private void ended(boolean committed, boolean isSavepoint) {
        hasCommitted |= committed && !isSavepoint;
        hasRolledBack |= !committed;
    }

    @Override
    public void close() {
        CURRENT.set(outer);
    }

    private static final class Reports implements TransactionExecutionListener {
        private static final Reports INSTANCE = new Reports();

        static void connect(BeanFactory beans) {
            for (TransactionManager each : beans.getBeanProvider(TransactionManager.class)) {
                if (each instanceof ConfigurableTransactionManager manager
                        && !manager.getTransactionExecutionListeners().contains(INSTANCE)) {
                    // A copy, because running transactions iterate over the manager's list.
                    List<TransactionExecutionListener> all =
                            new ArrayList<>(manager.getTransactionExecutionListeners());
                    all.add(INSTANCE);
                    manager.setTransactionExecutionListeners(all);
                }
            }
        }

        @Override
        public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
            if (failure == null) {
                AbortedTransactions.afterBegin(transaction);
            }
        }

        @Override
        public void beforeCommit(TransactionExecution transaction) {
            AbortedTransactions.checkBeforeCommit(transaction);
        }

        @Override
        public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
            note(transaction, failure == null);
        }

        @Override
        public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
            note(transaction, false);
        }

        private static void note(TransactionExecution transaction, boolean committed) {
            AbortedTransactions.afterEnd(transaction);
            if (transaction.isReadOnly()) {
                return;
            }

            TransactionWatch watch = CURRENT.get();
            if (watch != null) {
                watch.ended(committed, transaction.isNested());
            }
            if (!committed && (watch == null || transaction instanceof ReactiveTransaction)) {
                UNATTRIBUTED_ROLLBACKS.incrementAndGet();
            }
        }
    }
}
