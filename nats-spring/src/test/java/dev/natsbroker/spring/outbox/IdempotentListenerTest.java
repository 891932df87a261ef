package dev.natsbroker.spring.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.ListenerContext;
import dev.natsbroker.spring.listener.jetstream.Ack;
import dev.natsbroker.spring.listener.jetstream.AckMode;
import dev.natsbroker.spring.listener.jetstream.BatchFailureException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.jdbc.AutoSave;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A listener on PostgreSQL inserts a message's id, and catches the error of a duplicate. It has one attempt, so a counted failure shows. */
@Tag("full")
@Tag("databases")
@SuppressWarnings("try")
class IdempotentListenerTest extends ListenerFixture {
    @RegisterExtension
    static final DatabaseServer server = DatabaseServer.postgresql();

    @Override
    String url() {
        return server.url();
    }

    @BeforeEach
    void createTable() {
        operator.execute("CREATE TABLE handled (id TEXT PRIMARY KEY)");
        pool.setMaximumPoolSize(2);
    }

    @AfterEach
    void dropTables() {
        operator.execute("DROP TABLE effects, handled");
    }

    abstract static class Ledger extends Writer {
        boolean isNew(String id) {
            calls.arguments().add(id);
            try {
                jdbc.update("INSERT INTO handled VALUES (?)", id);
                return true;
            } catch (DuplicateKeyException e) {
                return false;
            }
        }

        void effect(String id) {
            jdbc.update("INSERT INTO effects VALUES (?)", id);
        }

        void book(String id) {
            if (isNew(id)) {
                effect(id);
            }
        }

        AutoSave autosave() {
            return Objects.requireNonNull(
                    jdbc.execute((ConnectionCallback<AutoSave>) IdempotentListenerTest::autosave));
        }
    }

    private static AutoSave autosave(Connection connection) throws SQLException {
        return connection.unwrap(PGConnection.class).getAutosave();
    }

    static class Returns extends Ledger {
        @Transactional
        @JetStreamListener(stream = "IN", consumer = "c", deadLetter = "dead.c", maxAttempts = "1")
        void on(String id) {
            book(id);
        }
    }

    static class GoesOn extends Ledger {
        @Transactional
        @JetStreamListener(stream = "IN", consumer = "c", deadLetter = "dead.c", maxAttempts = "1")
        void on(String id) {
            book(id);
            jdbc.execute("SELECT 1");
        }
    }

    static class CallsAService extends Ledger {
        @Transactional
        @JetStreamListener(stream = "IN", consumer = "c", deadLetter = "dead.c", maxAttempts = "1")
        void on(String id) {
            TransactionTemplate own = new TransactionTemplate(Objects.requireNonNull(template.getTransactionManager()));
            own.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
            if (own.execute(status -> isNew(id))) {
                effect(id);
            }
        }
    }

    static class Acknowledges extends Ledger {
        @Transactional
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                maxAttempts = "1",
                ackMode = AckMode.MANUAL)
        void on(String id, Ack ack) {
            book(id);
            ack.ack();
        }
    }

    static class HasAnInbox extends Ledger {
        @JetStreamListener(stream = "IN", consumer = "c", deadLetter = "dead.c", maxAttempts = "1", inbox = "true")
        void on(String id) {
            book(id);
        }
    }

    /** A second call for the messages that have committed would show in the calls. */
    static class HasATransactionForEach extends Ledger {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                maxAttempts = "1",
                batch = true,
                batchWait = "1h",
                batchSize = "3")
        void on(List<String> ids) {
            Map<Integer, Throwable> failures = new HashMap<>();
            for (int i = 0; i < ids.size(); i++) {
                String id = ids.get(i);
                try {
                    template.executeWithoutResult(status -> book(id));
                } catch (RuntimeException e) {
                    failures.put(i, e);
                }
            }
            if (!failures.isEmpty()) {
                throw new BatchFailureException(failures).othersCommitted();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                Returns.class,
                GoesOn.class,
                CallsAService.class,
                Acknowledges.class,
                HasAnInbox.class,
                HasATransactionForEach.class
            })
    void shouldRepeatOnlyTheFirstDuplicate(Class<?> listener) throws Exception {
        publish("a", "b", "a", "b", "c", "c");

        run(listener);

        assertThat(stored("DEAD")).isEmpty();
        assertThat(effects()).containsExactly("a", "b", "c");
        assertThat(calls()).containsExactly("a", "b", "a", "a", "b", "c", "c");
        assertPoolIsAsBefore(AutoSave.NEVER);
    }

    private void assertPoolIsAsBefore(AutoSave expected) throws SQLException {
        try (Connection one = pool.getConnection();
                Connection other = pool.getConnection()) {
            assertThat(List.of(autosave(one), autosave(other))).containsOnly(expected);
        }
    }

    static class IsConcurrent extends Ledger {
        @Transactional
        @JetStreamListener(stream = "IN", consumer = "c", deadLetter = "dead.c", maxAttempts = "1", concurrency = "4")
        void on(String id) {
            book(id);
        }
    }

    @Test
    void shouldRepeatTheCallsThatRunAtTheSameTime() throws Exception {
        publish("a a a a a a a a b b b b".split(" "));

        run(IsConcurrent.class);

        assertThat(stored("DEAD")).isEmpty();
        assertThat(effects()).containsExactlyInAnyOrder("a", "b");
    }

    static class FailsInManyWays extends Ledger {
        @Transactional
        @JetStreamListener(stream = "IN", consumer = "c", deadLetter = "dead.c", maxAttempts = "1")
        void on(String id) {
            book("known");
            if (id.equals("throws")) {
                throw new IllegalStateException(id);
            }
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean readOnly) {
                    if (id.equals("vetoes")) {
                        throw new IllegalStateException(id);
                    }
                }
            });
        }
    }

    @Test
    void shouldRestoreThePoolsOwnSettingHoweverTheTransactionEnds() throws Exception {
        try (Connection one = pool.getConnection();
                Connection other = pool.getConnection()) {
            one.unwrap(PGConnection.class).setAutosave(AutoSave.CONSERVATIVE);
            other.unwrap(PGConnection.class).setAutosave(AutoSave.CONSERVATIVE);
        }
        publish("first", "second", "throws", "vetoes");

        run(FailsInManyWays.class);

        assertThat(stored("DEAD")).containsExactly("throws", "vetoes");
        assertPoolIsAsBefore(AutoSave.CONSERVATIVE);
    }

    static class CatchesNothing extends Ledger {
        @Transactional
        @JetStreamListener(stream = "IN", consumer = "other", deadLetter = "dead.other", maxAttempts = "1")
        void on(String id) {
            calls.arguments().add(autosave());
            jdbc.update("INSERT INTO handled VALUES (?)", "other " + id);
        }
    }

    @Test
    void shouldLeaveAListenerAloneThatCatchesNothing() throws Exception {
        try (ListenerContext context = start(Returns.class, CatchesNothing.class)) {
            publish("a", "a");
            awaitSettled();
            publish("b", "b");
            awaitDeadLetters("a", "b");
        }

        assertThat(calls()).filteredOn(AutoSave.class::isInstance).hasSize(4).containsOnly(AutoSave.NEVER);
    }

    private void runLazily(DataSource target, Class<?> listener) {
        LazyConnectionDataSourceProxy lazy = new LazyConnectionDataSourceProxy(target);
        transaction = new TransactionTemplate(new JdbcTransactionManager(lazy));
        try (ListenerContext context = start(beans -> {
            beans.registerBean("lazy", JdbcTemplate.class, () -> new JdbcTemplate(lazy), bean -> bean.setPrimary(true));
            beans.register(Transactions.class, listener);
        })) {
            awaitSettled();
        }
    }

    @Test
    void shouldPassDuplicatesWithALazyConnectionToAPool() throws Exception {
        publish("a", "a", "b");

        runLazily(pool, Returns.class);

        assertThat(stored("DEAD")).isEmpty();
        assertThat(effects()).containsExactly("a", "b");
    }

    static class SelectsATenant extends Ledger {
        static final ThreadLocal<String> TENANT = new ThreadLocal<>();

        @Transactional
        @JetStreamListener(stream = "IN", consumer = "c", deadLetter = "dead.c", maxAttempts = "1")
        void on(String id) {
            TENANT.set("ann");
            try {
                book(id);
            } finally {
                TENANT.remove();
            }
        }
    }

    @Test
    void shouldNotConnectBeforeTheMethodHasSelectedItsTenant() throws Exception {
        AbstractRoutingDataSource tenants = new AbstractRoutingDataSource() {
            @Override
            protected @Nullable Object determineCurrentLookupKey() {
                if (SelectsATenant.TENANT.get() == null
                        && TransactionSynchronizationManager.isActualTransactionActive()) {
                    calls().add("no tenant");
                }
                return "ann";
            }
        };
        tenants.setTargetDataSources(Map.of("ann", pool));
        tenants.afterPropertiesSet();
        publish("a", "a", "b");

        runLazily(tenants, SelectsATenant.class);

        assertThat(calls()).doesNotContain("no tenant");
        assertThat(effects()).containsExactly("a", "b");
        assertThat(stored("DEAD")).containsExactly("a");
    }
}
