package dev.natsbroker.spring.outbox;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

import com.zaxxer.hikari.HikariDataSource;
import dev.natsbroker.spring.LogCapture;
import dev.natsbroker.spring.observation.SendObservations;
import java.sql.SQLException;
import java.util.List;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** What is published in the callbacks of a transaction, or beside another DataSource's, on a pool of one connection. */
abstract class TransactionPhasesContract extends RelayContract {

    @RegisterExtension
    final LogCapture log = new LogCapture();

    private final TransactionTemplate otherDatabase =
            new TransactionTemplate(new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")));

    private void usePoolOfOne(boolean autoCommit) {
        pool.close();
        pool = new HikariDataSource();
        pool.setJdbcUrl(url());
        pool.setMaximumPoolSize(1);
        pool.setAutoCommit(autoCommit);
        JdbcTransactionManager manager = new JdbcTransactionManager(pool);
        transaction = new TransactionTemplate(manager);
        database = new OutboxDatabase(pool, manager);
        outbox = new JdbcOutbox(database, connections, SendObservations.NONE);
        publisher = publisherOf(outbox);
    }

    /** As Spring calls a {@code @TransactionalEventListener}. */
    private static void afterCompletion(IntConsumer listener) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                listener.accept(status);
            }
        });
    }

    private static void afterCommit(Runnable callback) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                callback.run();
            }
        });
    }

    private void publish(String name) {
        publisher.publishInOrder("key", "out." + name, name);
    }

    private void breakConnection() {
        try {
            DataSourceUtils.getConnection(pool)
                    .unwrap(java.sql.Connection.class)
                    .close();
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
        pool.getHikariPoolMXBean().softEvictConnections();
    }

    /** The committed rows. */
    private List<String> written() {
        return operator.query("SELECT subject FROM nats_outbox ORDER BY id", (row, number) -> row.getString(1)).stream()
                .map(subject -> subject.substring("out.".length()))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldHaveCommittedWhatListenersPublishWhenTheTransactionReturns(boolean autoCommit) {
        // given
        usePoolOfOne(autoCommit);
        TransactionTemplate readOnly = new TransactionTemplate(database.transactionManager());
        readOnly.setReadOnly(true);

        // when
        inTransaction(() -> {
            afterCompletion(status -> publish("completed"));
            afterCommit(() -> publish("committed"));
            publish("within");
        });
        transaction.executeWithoutResult(status -> {
            publish("never");
            afterCompletion(ended -> publish("rolledBack"));
            status.setRollbackOnly();
        });
        readOnly.executeWithoutResult(status -> afterCompletion(ended -> publish("read")));

        // then
        assertThat(written()).containsExactly("within", "committed", "completed", "rolledBack", "read");
        assertThat(log.lines()).singleElement().asString().contains("out.committed", "BEFORE_COMMIT");
        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldFollowATransactionalMethodThatAListenerCalls(boolean autoCommit) {
        // given
        usePoolOfOne(autoCommit);

        // when
        inTransaction(() -> {
            afterCompletion(ended -> inTransaction(() -> publish("joined")));
            afterCompletion(ended -> transaction.executeWithoutResult(status -> {
                publish("never");
                status.setRollbackOnly();
            }));
            afterCompletion(ended -> publish("afterThem"));
        });

        // then
        assertThat(written()).containsExactly("joined", "afterThem");
    }

    @Test
    void shouldFollowANewTransactionThatAListenerBegins() {
        // given
        TransactionTemplate own = new TransactionTemplate(database.transactionManager());
        own.setPropagationBehavior(PROPAGATION_REQUIRES_NEW);

        // when
        inTransaction(() -> afterCompletion(ended -> {
            own.executeWithoutResult(status -> publish("own"));
            own.executeWithoutResult(status -> {
                publish("never");
                status.setRollbackOnly();
            });
            publish("afterThem");
        }));

        // then
        assertThat(written()).containsExactly("own", "afterThem");
    }

    @Test
    void shouldKeepTheMessagesOfAManagerThatItDoesNotKnow() {
        // given
        usePoolOfOne(false);
        TransactionTemplate unknown = new TransactionTemplate(new JdbcTransactionManager(pool));

        // when
        unknown.executeWithoutResult(status -> {
            afterCommit(() -> publish("committed"));
            afterCompletion(ended -> publish("completed"));
            afterCompletion(ended -> unknown.executeWithoutResult(joined -> publish("joined")));
        });

        // then
        await().until(() -> written().size() == 3);
        assertThat(written()).containsExactlyInAnyOrder("committed", "completed", "joined");
    }

    @Test
    void shouldWriteLaterIfTheConnectionBreaksAfterTheCommit() throws Exception {
        // given
        usePoolOfOne(true);
        OutboxRelay relay = startRelay(NEVER);

        // when
        inTransaction(() -> afterCompletion(ended -> {
            breakConnection();
            publish("first");
            publish("second");
        }));
        relay.stop();
        startRelay(NEVER);

        // then
        awaitWaiting(0);
        assertThat(stored("OUT")).containsExactly("first", "second");
        assertThat(log.lines()).anyMatch(line -> line.contains("out.first") && line.contains("waits in memory"));
    }

    @Test
    void shouldCountARowThatCannotBeWrittenAfterTheCommitAndHoldItsKey() {
        // given
        usePoolOfOne(true);
        operator.execute("ALTER TABLE nats_outbox ADD CONSTRAINT refusing CHECK (subject <> 'out.refused')");

        // when
        inTransaction(() -> afterCompletion(ended -> publish("refused")));
        inTransaction(() -> afterCompletion(ended -> publish("next")));

        // then
        assertThat(outbox.backlog().waiting().count()).isEqualTo(2);
        assertThat(written()).isEmpty();
        operator.execute("ALTER TABLE nats_outbox DROP CONSTRAINT refusing");
        await().until(this::written, List.of("refused", "next")::equals);
    }

    @Test
    void shouldParkWhatIsTooLargeAfterTheCommit() {
        // when
        inTransaction(() -> afterCompletion(ended -> {
            publisher.publish("out.large", "x".repeat(1024 * 1024));
            publisher.publish("out." + "long".repeat(1100), "1");
        }));
        startRelay(NEVER);

        // then
        await().until(() -> outbox.backlog().parked().count() == 2);
    }

    @Test
    void shouldRefuseTheTransactionOfAnotherDataSource() {
        // given
        usePoolOfOne(false);
        Runnable refused = () -> assertThatThrownBy(() -> publish("never"))
                .isInstanceOf(IllegalTransactionStateException.class)
                .hasMessageContaining("does not include the outbox's DataSource");

        // when
        otherDatabase.executeWithoutResult(status -> {
            refused.run();
            new JdbcTemplate(pool).execute("SELECT 1"); // binds a connection that nobody commits
            refused.run();
        });
        inTransaction(() -> {
            otherDatabase.executeWithoutResult(status -> refused.run());
            publish("resumed");
        });
        otherDatabase.executeWithoutResult(status -> inTransaction(() -> publish("innermost")));

        // then
        assertThat(written()).containsExactly("resumed", "innermost");
    }

    @Test
    void shouldJoinItsTransactionWithinOneThatDoesNotSynchronize() {
        // given
        JdbcTransactionManager messaging = new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
        messaging.setTransactionSynchronization(JdbcTransactionManager.SYNCHRONIZATION_NEVER);
        TransactionTemplate inner = new TransactionTemplate(messaging);

        // when
        transaction.executeWithoutResult(outer -> {
            inner.executeWithoutResult(status -> publish("never"));
            outer.setRollbackOnly();
        });
        inTransaction(() -> inner.executeWithoutResult(status -> publish("joined")));

        // then
        assertThat(outbox.backlog().waiting().count()).isOne();
        assertThat(written()).containsExactly("joined");
    }

    @Test
    void shouldLeaveNothingOnTheThreadIfSpringGivesUpBeforeTheCommit() {
        assertThatThrownBy(() -> inTransaction(() ->
                        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                            @Override
                            public void beforeCommit(boolean readOnly) {
                                throw new IllegalTransactionStateException("refused");
                            }
                        })))
                .hasMessage("refused");

        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
    }

    @Test
    void shouldPublishAfterAnotherDataSourcesCommitWithoutCommittingItsOwn() {
        // given
        usePoolOfOne(false);
        otherDatabase.executeWithoutResult(status -> afterCompletion(ended -> publish("alone")));
        assertThat(written()).containsExactly("alone");

        // when
        transaction.executeWithoutResult(outer -> {
            publish("never");
            otherDatabase.executeWithoutResult(status -> afterCompletion(ended -> publish("inner")));
            outer.setRollbackOnly();
        });

        // then
        await().until(this::written, List.of("alone", "inner")::equals);
    }
}
