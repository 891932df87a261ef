package dev.natsbroker.spring.outbox;

import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Follows the transactions of one DataSource. Thread-safe.
 *
 * <p>Design note: Spring shows a transaction as active until its last callback has returned, and does not say whose the innermost one is. Only a
 * synchronization that is registered at the begin can tell, so this listens to the managers. Of other managers' transactions it assumes the
 * worst.
 */
final class Transactions implements TransactionExecutionListener {

    private record Key(Transactions owner, ConnectionHolder connection) {}

    private final DataSource dataSource;
    private final JdbcTransactions jdbcTransactions;

    /** A transaction that begins while the DataSource has none. It is the DataSource's if that has one afterwards. */
    private final ThreadLocal<TransactionExecution> beginning = new ThreadLocal<>();

    Transactions(DataSource dataSource) {
        this.dataSource = dataSource;
        this.jdbcTransactions = new JdbcTransactions(dataSource);
    }

    /** Replaces the manager's list of listeners, through which other threads may be iterating. */
    void follow(PlatformTransactionManager manager) {
        if (manager instanceof ConfigurableTransactionManager configurable
                && !configurable.getTransactionExecutionListeners().contains(this)) {
            List<TransactionExecutionListener> listeners = new ArrayList<>(List.of(this));
            listeners.addAll(configurable.getTransactionExecutionListeners());
            configurable.setTransactionExecutionListeners(listeners);
        }
    }

    Phase phase() {
        boolean isActive = TransactionSynchronizationManager.isActualTransactionActive();
        boolean isSynchronizing = TransactionSynchronizationManager.isSynchronizationActive();
        ConnectionHolder connection = connection();
        if (connection == null) {
            if (!isActive) {
                return Phase.NONE;
            }
            return isSynchronizing ? Phase.FOREIGN : Phase.FOREIGN_ENDED;
        }
        if (TransactionSynchronizationManager.getResource(new Key(this, connection)) instanceof Followed followed) {
            return followed.phase(isActive, isSynchronizing);
        }
        if (isSynchronizing) {
            return Phase.OPEN;
        }
        if (isActive) {
            return Phase.ENDED_WITH_BUSY_CONNECTION;
        }
        throw new IllegalTransactionStateException("The outbox cannot tell whether the current transaction has ended,"
                + " because its manager is not a bean; declare it as one, or use that of the OutboxDatabase");
    }

    /** Not the connection that Spring binds when the DataSource is merely used in another resource's transaction: nobody commits that. */
    private @Nullable ConnectionHolder connection() {
        // Of all that bind a connection, only JPA's manager leaves it unsynchronized.
        return TransactionSynchronizationManager.getResource(dataSource) instanceof ConnectionHolder bound
                        && (!bound.isSynchronizedWithTransaction() || jdbcTransactions.isActive())
                ? bound
                : null;
    }

    @Override
    public void beforeBegin(TransactionExecution transaction) {
        if (connection() == null) {
            beginning.set(transaction);
        }
    }

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
        boolean mayBeOurs = transaction.equals(beginning.get());
        beginning.remove();
        ConnectionHolder connection = connection();
        if (mayBeOurs && failure == null && connection != null) {
            Followed followed = new Followed(new Key(this, connection), transaction);
            TransactionSynchronizationManager.bindResource(followed.key, followed);
            if (TransactionSynchronizationManager.isSynchronizationActive()) {
                TransactionSynchronizationManager.registerSynchronization(followed);
            }
        }
    }

    /** Spring calls this and {@link #afterRollback} after all synchronizations. */
    @Override
    public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
        forget(transaction);
    }

    @Override
    public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
        forget(transaction);
    }

    private void forget(TransactionExecution transaction) {
        ConnectionHolder connection = connection();
        if (connection != null
                && TransactionSynchronizationManager.getResource(new Key(this, connection)) instanceof Followed followed
                && followed.transaction.equals(transaction)) {
            TransactionSynchronizationManager.unbindResource(followed.key);
        }
    }

    /** Owned by the transaction's thread. */
    private static final class Followed implements TransactionSynchronization {

        private enum State {
            OPEN,
            COMPLETING,
            CALLING_AFTER_COMMIT,
            COMPLETED,
            /** The commit or the rollback has failed. */
            IN_DOUBT
        }

        private final Key key;
        private final TransactionExecution transaction;
        private State state = State.OPEN;

        /** With the connection still bound, that means that another resource's transaction runs inside of this one. */
        private boolean isSuspended;

        Followed(Key key, TransactionExecution transaction) {
            this.key = key;
            this.transaction = transaction;
        }

        Phase phase(boolean isActive, boolean isSynchronizing) {
            if (isSuspended && isSynchronizing) {
                return Phase.FOREIGN;
            }
            if (isSuspended) {
                // A manager without synchronization, as messaging has them, never shows its transaction as active.
                return isActive || state != State.OPEN ? Phase.ENDED_WITH_BUSY_CONNECTION : Phase.OPEN;
            }
            return switch (state) {
                case OPEN, COMPLETING -> Phase.OPEN;
                case CALLING_AFTER_COMMIT -> Phase.ENDED;
                case COMPLETED -> isSynchronizing ? Phase.REJOINED : Phase.ENDED;
                case IN_DOUBT -> isSynchronizing ? Phase.REJOINED : Phase.ENDED_WITH_BUSY_CONNECTION;
            };
        }

        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }

        @Override
        public void suspend() {
            isSuspended = true;
        }

        @Override
        public void resume() {
            isSuspended = false;
        }

        @Override
        public void beforeCompletion() {
            state = State.COMPLETING;
        }

        @Override
        public void afterCommit() {
            state = State.CALLING_AFTER_COMMIT;
        }

        @Override
        public void afterCompletion(int status) {
            if (status == STATUS_UNKNOWN && state == State.OPEN) {
                // A beforeCommit callback has thrown a TransactionException, and Spring tells no listener of this end.
                TransactionSynchronizationManager.unbindResourceIfPossible(key);
            }
            state = status == STATUS_UNKNOWN ? State.IN_DOUBT : State.COMPLETED;
        }
    }

    /** Only a manager can ask a bound connection whether it has a transaction. This one never begins any. */
    @SuppressWarnings("serial") // never serialized
    private static final class JdbcTransactions extends DataSourceTransactionManager {

        JdbcTransactions(DataSource dataSource) {
            super(dataSource);
        }

        boolean isActive() {
            return isExistingTransaction(doGetTransaction());
        }
    }
}
