package dev.natsbroker.spring.transaction;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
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

    private final @Nullable TransactionWatch outer = CURRENT.get();
    private final OtherThreads elsewhere = OtherThreads.fromNow();
    private int commits;

    /** Released savepoints, which count as commits once their transaction has committed. */
    private int savepoints;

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

    /** Also watches the tasks that the calling thread gives to others, which {@link #contradicts} needs. */
    public static TransactionWatch openWithTasks() {
        TransactionWatch watch = open();
        watch.elsewhere.followTasks();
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
        return commits > 0;
    }

    /** Whether the listener method's own transaction, or that of its inbox, was rolled back. */
    public boolean isOwnRolledBack() {
        return Boolean.FALSE.equals(ownCommitted);
    }

    /** Whether any transaction of the call was rolled back. A commit beside it proves nothing, since it may be that of a look-up. */
    public boolean hasRolledBack() {
        return hasRolledBack
                || isOwnRolledBack()
                || (isAsynchronous && ownCommitted == null && elsewhere.haveRolledBack());
    }

    /**
     * Whether the call had a rollback, and fewer commits than the messages that its exception calls done.
     *
     * @param causes those of the failed messages
     * @param sinceThrown from the creation of the exception on
     */
    public boolean contradicts(int done, Throwable exception, Collection<Throwable> causes, OtherThreads sinceThrown) {
        if (ownCommitted != null || (hasRolledBack && !isAsynchronous)) {
            return hasRolledBack && commits < done;
        }
        if (isAsynchronous && sinceThrown.haveRolledBackReactively()) {
            return true; // the exception has passed through that transaction
        }
        if (hasRolledBack || (isAsynchronous && elsewhere.haveRolledBackReactively())) {
            return commits + elsewhere.commits() < done;
        }
        Set<String> tasks = OtherThreads.tasksOf(exception, causes);
        return elsewhere.haveRolledBack(tasks) && commits + elsewhere.commitsOf(tasks) < done;
    }

    private void count(boolean committed, boolean isNested) {
        hasRolledBack |= !committed;
        if (isNested) {
            savepoints += committed ? 1 : 0;
        } else {
            commits += committed ? Math.max(1, savepoints) : 0;
            savepoints = 0;
        }
    }

    @Override
    public void close() {
        CURRENT.set(outer);
        elsewhere.stopFollowingTasks();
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
        public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
            note(transaction, failure == null);
        }

        @Override
        public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
            note(transaction, false);
        }

        private static void note(TransactionExecution transaction, boolean committed) {
            if (transaction.isReadOnly()) {
                return;
            }

            TransactionWatch watch = CURRENT.get();
            if (watch == null) {
                OtherThreads.note(committed);
            } else {
                watch.count(committed, transaction.isNested());
            }
            if (!committed && transaction instanceof ReactiveTransaction) {
                OtherThreads.noteReactiveRollback();
            }
        }
    }
}
