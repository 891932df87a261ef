package dev.natsbroker.spring.outbox;

import static dev.natsbroker.spring.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.ListenerContext;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** After a deadlock, MySQL and MariaDB begin a new transaction, whose commit succeeds. */
@SuppressWarnings("try")
abstract class CaughtDeadlockContract extends ListenerFixture {
    private static final String LOCKED = "locked";

    @BeforeEach
    void createTables() {
        operator.execute("CREATE TABLE statistics (id INT PRIMARY KEY, n INT)");
        operator.execute("CREATE TABLE scratch (id INT)");
        operator.execute("INSERT INTO statistics VALUES (1, 0), (2, 0)");
    }

    @AfterEach
    void dropTables() {
        operator.execute("DROP TABLE effects, statistics, scratch");
    }

    private static String count(int id) {
        return "UPDATE statistics SET n = n + 1 WHERE id = " + id;
    }

    abstract static class Bank extends Writer {
        void book(String name) {
            write(name);
            try {
                switch (name) {
                    case "deadlock" -> {
                        jdbc.update(count(1));
                        calls.arguments().add(LOCKED);
                        jdbc.update(count(2));
                    }
                    case "duplicate" -> jdbc.update("INSERT INTO statistics VALUES (1, 0)");
                    case "truncate" -> jdbc.execute("TRUNCATE scratch");
                    case "commit" -> jdbc.execute("COMMIT");
                    case "nested" ->
                        with(TransactionDefinition.PROPAGATION_NESTED).executeWithoutResult(status -> {
                            jdbc.update(count(1));
                            status.setRollbackOnly();
                        });
                    default -> {}
                }
            } catch (DataAccessException e) {
                write("caught");
            }
        }

        TransactionTemplate with(int propagation) {
            TransactionTemplate other =
                    new TransactionTemplate(Objects.requireNonNull(template.getTransactionManager()));
            other.setPropagationBehavior(propagation);
            return other;
        }
    }

    static class Catches extends Bank {
        @Transactional
        @JetStreamListener(stream = "IN", consumer = "c", deadLetter = "dead.c", maxAttempts = "1")
        void on(String name) {
            book(name);
        }
    }

    static class CallsAService extends Bank {
        @Transactional
        @JetStreamListener(stream = "IN", consumer = "c", deadLetter = "dead.c", maxAttempts = "1")
        void on(String name) {
            with(TransactionDefinition.PROPAGATION_REQUIRES_NEW).executeWithoutResult(status -> book(name));
        }
    }

    /** The database rolls back the transaction that has written less, which is the listener's. */
    private void runIntoDeadlock(String... payloads) throws Exception {
        try (Connection rival = DriverManager.getConnection(url());
                Statement sql = rival.createStatement()) {
            rival.setAutoCommit(false);
            sql.execute(
                    "INSERT INTO statistics VALUES (3, 0), (4, 0), (5, 0), (6, 0), (7, 0), (8, 0), (9, 0), (10, 0)");
            sql.execute(count(2));
            publish(payloads);
            await().until(() -> calls().contains(LOCKED));
            sql.execute(count(1));
            rival.rollback();
        }
        awaitSettled();
    }

    @ParameterizedTest
    @ValueSource(classes = {Catches.class, CallsAService.class})
    void shouldFailTheAttempt(Class<?> listener) throws Exception {
        try (ListenerContext context = start(listener)) {
            runIntoDeadlock("before", "deadlock", "after");
        }

        assertThat(stored("DEAD")).containsExactly("deadlock");
        assertThat(effects()).containsExactly("before", "after");
        assertThat(new String(messages("DEAD").get(0).getHeaders().getSerialized(), UTF_8))
                .contains("has caught a deadlock");
    }

    @Test
    void shouldFailTheAttemptOfAListenerThatAlsoCommitsEarly() throws Exception {
        try (ListenerContext context = start(Catches.class)) {
            runIntoDeadlock("truncate", "deadlock", "commit");
        }

        assertThat(stored("DEAD")).containsExactly("deadlock");
        assertThat(effects()).containsExactly("truncate", "commit");
    }

    @Test
    void shouldFailTheAttemptWithALazyConnectionToAPool() throws Exception {
        LazyConnectionDataSourceProxy lazy = new LazyConnectionDataSourceProxy(pool);
        transaction = new TransactionTemplate(new JdbcTransactionManager(lazy));

        try (ListenerContext context = start(beans -> {
            beans.registerBean("lazy", JdbcTemplate.class, () -> new JdbcTemplate(lazy), bean -> bean.setPrimary(true));
            beans.register(Transactions.class, Catches.class);
        })) {
            runIntoDeadlock("deadlock");
        }

        assertThat(stored("DEAD")).containsExactly("deadlock");
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain duplicate nested", "truncate duplicate truncate plain commit"})
    void shouldAcknowledgeIfNothingWasUndone(String names) throws Exception {
        inTransaction(() -> {
            try {
                new JdbcTemplate(pool).update("INSERT INTO statistics VALUES (1, 0)");
            } catch (DataAccessException e) {
                calls().add("the connection has had a rollback before");
            }
        });
        publish(names.split(" "));

        run(Catches.class);

        assertThat(stored("DEAD")).isEmpty();
        assertThat(effects()).contains(names.split(" "));
    }

    @Test
    void shouldAcknowledgeAnOccasionalEarlyCommit() throws Exception {
        publish("plain", "truncate", "duplicate", "truncate");

        run(Catches.class);

        assertThat(stored("DEAD")).isEmpty();
    }
}
