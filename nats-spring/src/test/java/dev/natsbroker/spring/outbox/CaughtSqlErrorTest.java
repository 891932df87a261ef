package dev.natsbroker.spring.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.ListenerContext;
import dev.natsbroker.spring.listener.jetstream.BatchFailureException;
import io.r2dbc.spi.ConnectionFactories;
import io.r2dbc.spi.ConnectionFactory;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.r2dbc.connection.R2dbcTransactionManager;
import org.springframework.r2dbc.core.DatabaseClient;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** After an error, PostgreSQL answers a commit with a rollback, which its JDBC driver does not report. */
@Tag("full")
@Tag("databases")
@SuppressWarnings("try")
class CaughtSqlErrorTest extends ListenerFixture {
    @RegisterExtension
    static final DatabaseServer server = DatabaseServer.postgresql();

    private static final String INSERT_KNOWN = "INSERT INTO customers VALUES ('known')";

    @Override
    String url() {
        return server.url();
    }

    @BeforeEach
    void createCustomer() {
        operator.execute("CREATE TABLE customers (name TEXT PRIMARY KEY)");
        operator.execute(INSERT_KNOWN);
    }

    @AfterEach
    void dropTables() {
        operator.execute("DROP TABLE effects, customers");
    }

    abstract static class Payments extends Writer {
        /** Returns whether there was no error. */
        boolean addCustomerOf(String name) {
            try {
                jdbc.update("INSERT INTO customers VALUES (?)", name);
                return true;
            } catch (DuplicateKeyException e) {
                return false;
            }
        }

        boolean book(String name) {
            write(name);
            return addCustomerOf(name);
        }

        TransactionTemplate with(int propagation) {
            TransactionTemplate other =
                    new TransactionTemplate(Objects.requireNonNull(template.getTransactionManager()));
            other.setPropagationBehavior(propagation);
            return other;
        }
    }

    static class Catches extends Payments {
        @Transactional
        @SendTo("out.booked")
        @JetStreamListener(stream = "IN", consumer = "c", deadLetter = "dead.c", maxAttempts = "1")
        String on(String name) {
            book(name);
            return name;
        }
    }

    static class CatchesInATemplate extends Payments {
        @JetStreamListener(stream = "IN", consumer = "c", deadLetter = "dead.c", maxAttempts = "1")
        void on(String name) {
            template.executeWithoutResult(status -> book(name));
        }
    }

    static class CatchesInABatch extends Payments {
        @Transactional
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                maxAttempts = "1",
                batch = true,
                batchWait = "1h",
                batchSize = "2")
        void on(List<String> names) {
            names.forEach(this::book);
        }
    }

    static class NamesItAndWantsToCommit extends Payments {
        @Transactional(noRollbackFor = BatchFailureException.class)
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                maxAttempts = "1",
                batch = true,
                batchWait = "1h",
                batchSize = "2")
        void on(List<String> names) {
            for (String name : names) {
                if (!book(name)) {
                    throw new BatchFailureException(Map.of(names.indexOf(name), new IOException())).othersCommitted();
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Catches.class, CatchesInATemplate.class, CatchesInABatch.class})
    void shouldKeepWhatWasWrittenBeforeTheError(Class<?> listener) throws Exception {
        publish("new", "known");

        run(listener);

        assertThat(effects()).containsExactly("new", "known");
        assertThat(stored("DEAD")).isEmpty();
    }

    @Test
    void shouldPublishTheResultOfARepeatedCallOnce() throws Exception {
        publish("known");

        run(Catches.class);

        assertThat(calls()).containsExactly("known", "known");
        assertThat(stored("OUT")).containsExactly("known");
    }

    @Test
    void shouldFailOnlyTheMessageWhoseErrorWasCaught() throws Exception {
        publish("new", "known");

        run(NamesItAndWantsToCommit.class);

        assertThat(effects()).containsExactly("new");
        assertThat(stored("DEAD")).containsExactly("known");
        assertThat(stored("OUT")).doesNotContain("known");
    }

    static class ThrowsACheckedException extends Payments {
        @Transactional
        @JetStreamListener(stream = "IN", consumer = "c", deadLetter = "dead.c", maxAttempts = "1")
        void on(String name) throws IOException {
            book(name);
            throw new IOException("its own words");
        }
    }

    @Test
    void shouldKeepTheExceptionOfTheMethod() throws Exception {
        publish("known");

        run(ThrowsACheckedException.class);

        assertThat(new String(messages("DEAD").get(0).getHeaders().getSerialized(), UTF_8))
                .contains("its own words");
    }

    static class RollsBackToASavepoint extends Payments {
        @Transactional
        @JetStreamListener(stream = "IN", consumer = "c", deadLetter = "dead.c", maxAttempts = "1")
        void on(String name) {
            write(name);
            with(TransactionDefinition.PROPAGATION_NESTED).executeWithoutResult(status -> {
                if (!addCustomerOf(name)) {
                    status.setRollbackOnly();
                }
            });
        }
    }

    static class CatchesInAReadOnlyTransaction extends Payments {
        @Transactional
        @JetStreamListener(stream = "IN", consumer = "c", deadLetter = "dead.c", maxAttempts = "1")
        void on(String name) {
            write(name);
            TransactionTemplate lookUp = with(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
            lookUp.setReadOnly(true);
            lookUp.executeWithoutResult(status -> {
                try {
                    jdbc.execute("SELECT 1 / 0");
                } catch (RuntimeException e) {
                    calls.arguments().add(e);
                }
            });
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {RollsBackToASavepoint.class, CatchesInAReadOnlyTransaction.class})
    void shouldAcknowledgeIfTheErrorHasUndoneNothing(Class<?> listener) throws Exception {
        publish("known");

        run(listener);

        assertThat(effects()).containsExactly("known");
        assertThat(stored("DEAD")).isEmpty();
    }

    @Test
    void shouldLeaveTheTransactionsOfOtherThreadsAlone() {
        try (ListenerContext context = start(Catches.class)) {
            inTransaction(() -> context.bean(Catches.class).book("known"));
        }

        assertThat(calls()).containsExactly("known");
    }

    static class UsesNoDatabase {
        @Transactional
        @JetStreamListener(stream = "IN", consumer = "c", deadLetter = "dead.c", maxAttempts = "1")
        void on(String name) {}
    }

    @Test
    void shouldNotMakeALazyConnectionConnect() throws Exception {
        LazyConnectionDataSourceProxy lazy = new LazyConnectionDataSourceProxy();
        lazy.setTargetDataSource(new DriverManagerDataSource("jdbc:none"));
        lazy.setDefaultAutoCommit(true);
        lazy.setDefaultTransactionIsolation(TransactionDefinition.ISOLATION_READ_COMMITTED);
        transaction = new TransactionTemplate(new JdbcTransactionManager(lazy));
        publish("new");

        run(UsesNoDatabase.class);

        assertThat(stored("DEAD")).isEmpty();
    }

    static class Reactive {
        private final DatabaseClient r2dbc;

        Reactive(DatabaseClient r2dbc) {
            this.r2dbc = r2dbc;
        }

        @Transactional("reactive")
        @JetStreamListener(stream = "IN", consumer = "c", deadLetter = "dead.c", maxAttempts = "1")
        Mono<Void> on(String name) {
            return r2dbc.sql(INSERT_KNOWN).then().onErrorComplete();
        }
    }

    /** That driver reports the rollback itself. */
    @Test
    void shouldFailTheMessageWithR2dbc() throws Exception {
        ConnectionFactory r2dbc = ConnectionFactories.get(
                url().replace("jdbc:postgresql://", "r2dbc:postgresql://test@").replace("?user=test", ""));
        publish("known");

        try (ListenerContext context = start(beans -> {
            beans.registerBean(DatabaseClient.class, () -> DatabaseClient.create(r2dbc));
            beans.registerBean("reactive", R2dbcTransactionManager.class, () -> new R2dbcTransactionManager(r2dbc));
            beans.register(Transactions.class, Reactive.class);
        })) {
            awaitSettled();
        }

        assertThat(stored("DEAD")).containsExactly("known");
    }
}
