package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.outbox.Wakeup.OwnRow;
import io.r2dbc.spi.Connection;
import io.r2dbc.spi.ConnectionFactory;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import org.springframework.r2dbc.connection.ConnectionFactoryUtils;
import org.springframework.r2dbc.connection.ConnectionHolder;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.transaction.reactive.TransactionContextManager;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.transaction.support.ResourceHolder;
import reactor.core.publisher.Mono;

/**
 * Runs a write in the subscriber's transaction, or commits it if there is none. It never asks for a second connection while Spring holds one
 * for the subscriber, which would exhaust the pool. Thread-safe.
 */
final class R2dbcTransactions {
    /** A row, and what writes it. */
    record Insert(OwnRow row, Function<Connection, Mono<Void>> statement) {}

    private final ConnectionFactory factory;
    private final Consumer<OwnRow> afterCommit;

    /** {@code afterCommit} is called for each row that may have been committed. */
    R2dbcTransactions(ConnectionFactory factory, Consumer<OwnRow> afterCommit) {
        this.factory = factory;
        this.afterCommit = afterCommit;
    }

    /** To be called on the subscribing thread. {@code before} runs first, and may change the thread. */
    Mono<Void> write(Mono<Void> before, Insert work) {
        // After its completion a transaction still counts as active, but its synchronization does not.
        boolean isInBlockingTransaction =
                org.springframework.transaction.support.TransactionSynchronizationManager.isActualTransactionActive()
                        && org.springframework.transaction.support.TransactionSynchronizationManager
                                .isSynchronizationActive();
        Mono<Void> alone = isInBlockingTransaction
                ? refuse("The thread is in a blocking transaction, which R2DBC cannot join; use TransactionalPublisher"
                        + " in it")
                : onOwnConnection(work);
        return before.then(TransactionContextManager.currentContext()
                .onErrorComplete(NoTransactionException.class)
                .map(context -> in(context, work, alone))
                .defaultIfEmpty(alone)
                .flatMap(Function.identity()));
    }

    private Mono<Void> in(TransactionContext context, Insert work, Mono<Void> alone) {
        TransactionSynchronizationManager scope = new TransactionSynchronizationManager(context);
        boolean isOpen = scope.isSynchronizationActive(); // Spring ends it before the first callback after a commit
        boolean isInTransaction = isOpen && scope.isActualTransactionActive();
        if (!(scope.getResource(factory) instanceof ConnectionHolder holder)) {
            return isInTransaction ? refuseOtherTransaction() : alone;
        }
        if (isLentWithoutTransaction(holder)) {
            return isInTransaction
                    ? refuseOtherTransaction()
                    : ConnectionFactoryUtils.getConnection(factory).flatMap(connection -> commit(connection, work));
        }
        if (enclosesOtherTransaction(context, holder)) {
            return refuseOtherTransaction();
        }
        return isOpen ? join(scope, holder.getConnection(), work) : commit(holder.getConnection(), work);
    }

    /** As under {@code SUPPORTS}, where Spring keeps the connection of the first statement until the scope ends. */
    private static boolean isLentWithoutTransaction(Object resource) {
        return resource instanceof ConnectionHolder holder && holder.isSynchronizedWithTransaction();
    }

    /** Resources are in the order in which their transactions began. The inner one could roll back while the row commits. */
    private static boolean enclosesOtherTransaction(TransactionContext context, ConnectionHolder own) {
        return context.getResources().values().stream()
                .dropWhile(resource -> !own.equals(resource))
                .skip(1)
                .anyMatch(resource -> resource instanceof ResourceHolder && !isLentWithoutTransaction(resource));
    }

    private Mono<Void> join(TransactionSynchronizationManager scope, Connection connection, Insert work) {
        if (connection.isAutoCommit()) {
            return refuse("The reactive transaction has ended, and what joins it cannot roll back; use REQUIRES_NEW"
                    + " after a commit, or no transaction");
        }
        completionOf(scope, connection).rows.add(work.row());
        return work.statement().apply(connection);
    }

    private Completion completionOf(TransactionSynchronizationManager scope, Connection connection) {
        for (TransactionSynchronization each : scope.getSynchronizations()) {
            if (each instanceof Completion completion && completion.connection.equals(connection)) {
                return completion;
            }
        }
        Completion completion = new Completion(connection);
        scope.registerSynchronization(completion);
        return completion;
    }

    private Mono<Void> onOwnConnection(Insert work) {
        return Mono.usingWhen(
                Mono.defer(() -> Mono.from(factory.create())),
                connection -> commit(connection, work),
                R2dbcTransactions::release);
    }

    private Mono<Void> commit(Connection connection, Insert work) {
        return work.statement()
                .apply(connection)
                .then(Mono.defer(
                        () -> connection.isAutoCommit() ? Mono.empty() : Mono.from(connection.commitTransaction())))
                .doOnSuccess(nothing -> afterCommit.accept(work.row()));
    }

    /** Closes a connection, so that its next user finds no open transaction. */
    static Mono<Void> release(Connection connection) {
        Mono<Void> rollback = connection.isAutoCommit() ? Mono.empty() : Mono.from(connection.rollbackTransaction());
        return rollback.onErrorComplete().then(Mono.defer(() -> Mono.from(connection.close())));
    }

    private static Mono<Void> refuseOtherTransaction() {
        return refuse("The current reactive transaction is not one of the outbox's ConnectionFactory, so the message"
                + " would not roll back with it; publish in a transaction of that factory's R2dbcTransactionManager");
    }

    private static Mono<Void> refuse(String reason) {
        return Mono.error(() -> new IllegalTransactionStateException(reason));
    }

    /** Follows one transaction, whose callbacks run one after another. */
    private final class Completion implements TransactionSynchronization {
        private final Connection connection;
        private final Queue<OwnRow> rows = new ConcurrentLinkedQueue<>();
        private volatile boolean isCommitted;

        Completion(Connection connection) {
            this.connection = connection;
        }

        @Override
        public Mono<Void> afterCommit() {
            return Mono.fromRunnable(() -> isCommitted = true);
        }

        /**
         * The status is unknown for a transaction that has joined one which had already ended. Spring neither commits nor rolls back the
         * connection for it.
         */
        @Override
        public Mono<Void> afterCompletion(int status) {
            Mono<Void> end = status == STATUS_UNKNOWN
                    ? Mono.defer(() ->
                            Mono.from(isCommitted ? connection.commitTransaction() : connection.rollbackTransaction()))
                    : Mono.empty();
            return status == STATUS_ROLLED_BACK ? end : end.doOnTerminate(() -> rows.forEach(afterCommit));
        }
    }
}
