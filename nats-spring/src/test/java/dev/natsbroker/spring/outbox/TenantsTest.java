package dev.natsbroker.spring.outbox;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.observation.SendObservations;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** An outbox behind a DataSource that routes by a value of the thread. */
@Tag("full")
class TenantsTest extends OutboxFixture {

    private final String run = UUID.randomUUID().toString();
    private final InheritableThreadLocal<DataSource> current = new InheritableThreadLocal<>();
    private final Map<String, DataSource> named = new ConcurrentHashMap<>();

    @Override
    String url() {
        return "jdbc:h2:mem:" + run + ";DB_CLOSE_DELAY=-1";
    }

    /** Not Spring's router, since libraries bring their own. */
    @BeforeEach
    void route() {
        DataSource router = new AbstractDataSource() {
            @Override
            public java.sql.Connection getConnection() throws SQLException {
                return Objects.requireNonNullElse(current.get(), pool).getConnection();
            }

            @Override
            public java.sql.Connection getConnection(String user, String password) throws SQLException {
                return getConnection();
            }
        };
        JdbcTransactionManager manager = new JdbcTransactionManager(router);
        transaction = new TransactionTemplate(manager);
        database = new OutboxDatabase(router, manager);
        database.setTenants(() -> named);
        outbox = new JdbcOutbox(database, connections, SendObservations.NONE);
        publisher = publisherOf(outbox);
    }

    private DataSource emptyDatabase(String name) {
        return new DriverManagerDataSource("jdbc:h2:mem:" + name + run + ";DB_CLOSE_DELAY=-1;PASSWORD=secret");
    }

    private static DataSource migrated(DataSource own) {
        new OutboxDatabase(own, new JdbcTransactionManager(own)).createTables();
        return own;
    }

    private void as(DataSource tenant, Runnable work) {
        current.set(tenant);
        try {
            inTransaction(work);
        } finally {
            current.remove();
        }
    }

    private void publishAs(DataSource tenant, String value) {
        as(tenant, () -> publisher.publish("out.a", value));
    }

    @Test
    void shouldRelayEachNamedDatabaseOnce() throws Exception {
        // given
        DataSource acme = migrated(emptyDatabase("acme"));
        named.putAll(Map.of("acme", acme, "acme-too", acme, "main", pool));
        database.requireTables();
        publishAs(acme, "acme");
        publishAs(pool, "main");
        assertThat(outbox.databases()).containsOnlyKeys("default", "acme");
        assertThat(outbox.backlog().waiting().count()).isEqualTo(2);

        // when: by a thread that has a tenant
        current.set(acme);
        startRelay(NEVER);
        current.remove();
        publishAs(acme, "without polling");

        // then
        awaitWaiting(0);
        assertThat(stored("OUT")).containsExactlyInAnyOrder("acme", "main", "without polling");
    }

    @Test
    void shouldRefuseADatabaseUntilItIsNamedAndHasTheTables() throws Exception {
        // given
        DataSource acme = emptyDatabase("acme");
        startRelay(OFTEN);
        assertThatThrownBy(() -> publishAs(acme, "unnamed"))
                .isInstanceOf(IllegalTransactionStateException.class)
                .hasMessageContainingAll("jdbc:h2:mem:acme", "OutboxTenants")
                .hasMessageNotContaining("secret");

        named.put("acme", acme);
        await().until(() -> outbox.unavailableTenants().containsKey("acme"));
        assertThatThrownBy(() -> publishAs(acme, "no tables")).hasMessageContaining("cannot be opened: [acme]");
        assertThatThrownBy(outbox::backlog).hasMessageContainingAll("'acme'", "needs the tables");

        // when
        migrated(acme);
        await().until(() -> outbox.unavailableTenants().isEmpty());
        publishAs(acme, "sent");

        // then
        awaitWaiting(0);
        assertThat(stored("OUT")).containsExactly("sent");
    }

    @Test
    void shouldRollBackIfAnUnnamedTenantPublishesBeforeTheCommit() {
        // given
        DataSource acme = emptyDatabase("acme");
        new JdbcTemplate(acme).execute("CREATE TABLE orders (id INT)");
        DataSource router =
                Objects.requireNonNull(((JdbcTransactionManager) database.transactionManager()).getDataSource());

        // when
        assertThatThrownBy(() -> as(acme, () -> {
                    new JdbcTemplate(router).update("INSERT INTO orders VALUES (1)");
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void beforeCommit(boolean readOnly) {
                            publisher.publish("out.a", "1");
                        }
                    });
                }))
                .hasMessageContaining("OutboxTenants");

        // then
        assertThat(new JdbcTemplate(acme).queryForList("SELECT id FROM orders")).isEmpty();
    }

    @Test
    void shouldKeepTheRowsOfATenantThatLeavesUntilItReturns() throws Exception {
        // given
        DataSource acme = emptyDatabase("acme");
        named.put("acme", acme);
        database.createTables();
        startRelay(OFTEN);
        named.clear();
        await().until(() -> outbox.databases().size() == 1);
        assertThatThrownBy(() -> publishAs(acme, "gone")).isInstanceOf(IllegalTransactionStateException.class);
        publisherOf(new JdbcOutbox(
                        new OutboxDatabase(acme, new JdbcTransactionManager(acme)), connections, SendObservations.NONE))
                .publish("out.a", "left");

        // when
        named.put("acme", acme);

        // then
        await().until(() -> stored("OUT"), List.of("left")::equals);
    }

    @Test
    void shouldSendWhatAListenerPublishesAfterTheCommitOfAnUnnamedTenant() throws Exception {
        // given
        startRelay(NEVER);

        // when
        as(
                emptyDatabase("acme"),
                () -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCompletion(int status) {
                        publisher.publish("out.a", "1");
                    }
                }));

        // then
        awaitWaiting(0);
        assertThat(stored("OUT")).containsExactly("1");
    }

    @Test
    void shouldRecordCountAndPruneInEachTenantsInbox() throws Exception {
        // given
        DataSource acme = migrated(emptyDatabase("acme"));
        named.put("acme", acme);
        database.requireTables();
        JdbcInbox inbox = new JdbcInbox(outbox);
        inbox.inTransaction(own -> own.record("c", "1"));
        current.set(acme);
        inbox.inTransaction(own -> assertThat(own.record("c", "1")).isTrue());
        current.remove();
        assertThat(inbox.rows().count()).isEqualTo(2);
        new JdbcTemplate(acme).update("UPDATE nats_inbox SET created_at = DATEADD(DAY, -2, created_at)");
        InboxPruner pruner = new InboxPruner(inbox, Duration.ofDays(1));

        // when
        pruner.start();

        // then
        await().until(() -> inbox.rows().count() == 1);
        pruner.stop();
    }

    @Test
    void shouldUseATenantsOwnSchemaOnlyIfItIsNamed() throws Exception {
        // given
        operator.execute("CREATE SCHEMA acme; CREATE SCHEMA other");
        DataSource acme = migrated(new DriverManagerDataSource(url() + ";SCHEMA=acme"));
        DataSource other = migrated(new DriverManagerDataSource(url() + ";SCHEMA=other"));
        named.put("acme", acme);
        database.requireTables();

        // when
        publishAs(acme, "acme");
        publishAs(other, "other");

        // then
        assertThat(outbox.databases().values())
                .extracting(rows -> rows.backlog().waiting().count())
                .containsExactly(1L, 1L);
        startRelay(NEVER);
        awaitWaiting(0);
        assertThat(stored("OUT")).containsExactlyInAnyOrder("acme", "other");
    }
}
