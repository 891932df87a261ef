package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.observation.NatsObservation;
import dev.natsbroker.spring.observation.SendObservations;
import dev.natsbroker.spring.transaction.DeferredMessages;
import dev.natsbroker.spring.transaction.MessageLimits;
import dev.natsbroker.spring.transaction.Outbox;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import java.util.List;
import java.util.Objects;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Writes messages to the table {@code nats_outbox} on the connection of the caller's transaction, or else in a transaction of its own. An
 * {@link OutboxRelay} publishes them. Thread-safe.
 *
 * <p>The messages of one key are published in the order in which they were added, if one transaction added them, or if the earlier one had
 * committed when the later one was added. Otherwise either may come first.
 *
 * @since 0.4.0
 */
public final class JdbcOutbox implements Outbox {
    private final OutboxDatabase database;
    private final OutboxTable table;
    private final NatsConnectionFactory connections;
    private final MessageLimits limits;
    private final SendObservations observations;
    private final Wakeup wakeup = new Wakeup();

    /**
     * Creates an outbox for the messages of one connection.
     *
     * @param observations observe the writing of each message, which is stored with the trace headers that they add
     */
    public JdbcOutbox(OutboxDatabase database, NatsConnectionFactory connections, SendObservations observations) {
        this.database = database;
        this.table = new OutboxTable(database.tables());
        this.connections = connections;
        this.limits = new MessageLimits(connections);
        this.observations = observations;
    }

    @Override
    public void add(String key, Message message) {
        Message own = DeferredMessages.of(message.getSubject(), message.getHeaders(), message.getData());
        Headers headers = Objects.requireNonNull(own.getHeaders());
        observations
                .of(NatsObservation.PUBLISH, own.getSubject(), null, headers)
                .observe(() -> {
                    limits.requireFitsStream(own, 0);
                    inTransaction(() -> {
                        table.insert(database.inCurrentTransaction().jdbc(), NewRow.of(key, own));
                        wakeAfterCommit();
                    });
                });
    }

    private void inTransaction(Runnable work) {
        boolean isActive = TransactionSynchronizationManager.isActualTransactionActive();
        if (isActive && TransactionSynchronizationManager.isSynchronizationActive()) {
            work.run();
            return;
        }
        TransactionTemplate own = new TransactionTemplate(database.transactionManager());
        if (isActive) {
            // It has completed, and is calling e.g. a @TransactionalEventListener: nothing that joins it would commit.
            own.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        }
        own.executeWithoutResult(status -> work.run());
    }

    private void wakeAfterCommit() {
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(new Completion());
        }
    }

    /** Counts the rows, which reads the whole table. */
    public Backlog backlog() {
        return table.backlog();
    }

    /** Returns up to {@code limit} parked messages, the oldest first. */
    public List<ParkedMessage> parked(int limit) {
        return table.parked(limit);
    }

    /** Has a parked message published again; returns false if no parked message has this id. */
    public boolean retry(long id) {
        boolean isFound = table.unpark(id);
        wakeup.signal();
        return isFound;
    }

    /** Deletes a parked message, so that its key continues; returns false if no parked message has this id. */
    public boolean discard(long id) {
        boolean isFound = table.deleteParked(id);
        wakeup.signal();
        return isFound;
    }

    OutboxDatabase database() {
        return database;
    }

    NatsConnectionFactory connections() {
        return connections;
    }

    Wakeup wakeup() {
        return wakeup;
    }

    /** Follows the transaction of one row. Owned by that transaction's thread. */
    private final class Completion implements TransactionSynchronization {
        private boolean isBeforeCommit;

        @Override
        public void beforeCompletion() {
            isBeforeCommit = true;
        }

        @Override
        public void afterCompletion(int status) {
            if (status == STATUS_COMMITTED && !isBeforeCommit) {
                // The row may be from an afterCommit callback, where Spring still shows the transaction as active.
                database.commitRemainder();
            }
            if (status != STATUS_ROLLED_BACK) {
                wakeup.signal();
            }
        }
    }
}
