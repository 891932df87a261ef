package dev.natsbroker.spring.outbox;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.observation.SendObservations;
import dev.natsbroker.spring.outbox.table.Dialect;
import dev.natsbroker.spring.outbox.table.NewRow;
import dev.natsbroker.spring.outbox.table.RelayLease;
import dev.natsbroker.spring.outbox.table.Tables;
import dev.natsbroker.spring.transaction.DeferredMessages;
import dev.natsbroker.spring.transaction.TransactionalPublisher;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;

/** What a relay costs, how it shares the tables, and which tables it uses, on every database. */
abstract class RelayContract extends ReleasedTablesContract {

    static NewRow row(String key, String text) {
        return NewRow.of(key, DeferredMessages.of("out.a", null, text.getBytes(UTF_8)));
    }

    /** As an instance that dies after its commit. */
    void insertUnannounced(String key, String text) {
        new OutboxTable(database.tables()).insert(operator, row(key, text));
    }

    Poller poller() {
        return new Poller(database.tables(), new RelayLease(database.tables(), NEVER, () -> 0), NEVER, () -> 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void shouldCostTwoStatementsBeyondTheInsertOfAMessage(int instances) throws Exception {
        // given: the stream has answered once, so that no answer comes late, and each relay has made its first poll
        OutboxRelay first = startRelay(NEVER);
        publisher.publish("out.a", "first");
        awaitWaiting(0);
        first.stop();
        RowReads driver = new RowReads(pool);
        List<TransactionalPublisher> publishers = new ArrayList<>();
        for (int i = 0; i < instances; i++) {
            JdbcOutbox instance = new JdbcOutbox(
                    new OutboxDatabase(driver, new JdbcTransactionManager(driver)), connections, SendObservations.NONE);
            publishers.add(publisherOf(instance));
            int before = driver.statements().size();
            startRelay(instance, new RelaySettings(NEVER, NEVER, LIMIT));
            await().until(() -> driver.statements().size() > before);
        }
        int before = driver.statements().size();

        // when
        for (int i = 1; i <= 6; i++) {
            publishers.get(i % instances).publish("out.a", new byte[i * 50_000]);
            int deletes = i;
            await().until(() -> driver.statements().stream()
                            .filter(sql -> sql.startsWith("DELETE"))
                            .count()
                    == deletes);
        }

        // then: only a stream that is slow to answer adds statements, which set retry_at
        List<String> statements = driver.statements().stream().skip(before).toList();
        long slowAnswers =
                statements.stream().filter(sql -> sql.contains("SET retry_at")).count();
        assertThat(statements).hasSizeBetween(6 * 3, 6 * 3 + 4 * (int) slowAnswers);
        assertThat(statements).noneMatch(sql -> sql.contains("SET holder"));
        assertThat(messages("OUT")).hasSize(7);
    }

    @Test
    void shouldPollWithOneStatementThatPassesOverParkedKeys() {
        // given
        inTransaction(() -> IntStream.range(0, 2 * Poll.MAX_ROWS).forEach(i -> publisher.publish("out.a", "parked")));
        long parked = operator.queryForObject("SELECT MIN(id) FROM nats_outbox", Long.class);
        operator.update("UPDATE nats_outbox SET parked_at = created_at WHERE id = ?", parked);
        RowReads driver = new RowReads(pool);
        Tables tables = database.tables().in(driver);
        Poller poller = new Poller(tables, new RelayLease(tables, NEVER, () -> 0), NEVER, () -> 0);
        poller.poll(List.of());
        int before = driver.statements().size();

        // then
        assertThat(poller.poll(List.of())).isEqualTo(new Poll(List.of(), false, false));
        assertThat(driver.statements()).hasSize(before + 1);

        operator.update("UPDATE nats_outbox SET parked_at = NULL");
        assertThat(poller.poll(List.of()).due())
                .first()
                .extracting(Poll.Row::id)
                .isEqualTo(parked);
    }

    @Test
    void shouldSendTheRowOfADeadInstanceBeforeItsOwnOfThatKey() throws Exception {
        // given
        startRelay(NEVER);
        publisher.publishInOrder("key", "out.a", "1");
        awaitWaiting(0);

        // when
        insertUnannounced("key", "2");
        publisher.publishInOrder("key", "out.a", "3");
        awaitWaiting(0);
        insertUnannounced("other", "4");
        publisher.publishInOrder("key", "out.a", "5");

        // then
        awaitWaiting(0);
        assertThat(stored("OUT")).startsWith("1", "2", "3").containsExactlyInAnyOrder("1", "2", "3", "4", "5");
    }

    @Test
    void shouldSendNothingWhileAnotherRelayHasTheLease() {
        // given
        NewRow row = row("key", "1");
        List<Wakeup.OwnRow> own = List.of(Wakeup.OwnRow.of(row));
        new OutboxTable(database.tables()).insert(operator, row);
        RelayLease other = new RelayLease(database.tables(), NEVER, () -> 0);

        // then
        other.acquire();
        assertThat(poller().poll(own).isLeased()).isTrue();
        assertThat(poller().poll(own).due().get(0).message()).isNull();
        other.release();
        assertThat(poller().poll(own).isLeased()).isFalse();
        assertThat(poller().poll(own).due().get(0).message()).isNotNull();
    }

    private OutboxDatabase created(TableNames names) {
        OutboxDatabase named = new OutboxDatabase(pool, database.transactionManager(), names);
        named.createTables();
        named.requireTables();
        return named;
    }

    private void dropSchema(String schema) {
        Dialect dialect = database.tables().dialect();
        operator.execute("DROP SCHEMA " + dialect.quote(schema) + (dialect == Dialect.MYSQL ? "" : " CASCADE"));
    }

    @Test
    void shouldUseASchemaAndAPrefixAndWarnOfTheRowsThatTheyLeaveBehind() throws Exception {
        // given
        insertUnannounced("key", "left behind");
        new JdbcInbox(outbox).inTransaction(inbox -> inbox.record("c", "1"));
        operator.execute("CREATE SCHEMA " + database.tables().dialect().quote("My-Shop"));
        try {
            // when
            OutboxDatabase named = created(new TableNames("My-Shop", "Shop_"));
            JdbcOutbox renamed = new JdbcOutbox(named, connections, SendObservations.NONE);
            assertThat(named.tables().warnOfOtherTables())
                    .usingElementComparator(String.CASE_INSENSITIVE_ORDER)
                    .containsExactly(
                            database.tables().outbox(), database.tables().inbox());
            OutboxRelay relay = startRelay(renamed, new RelaySettings(OFTEN, NEVER, LIMIT));
            new JdbcInbox(renamed).inTransaction(inbox -> {
                inbox.record("c", "1");
                publisherOf(renamed).publish("out.a", "new");
            });

            // then
            await().until(() -> renamed.backlog().waiting().count() == 0);
            relay.stop();
            assertThat(stored("OUT")).containsExactly("new");
            assertThat(operator.queryForObject(named.tables().estimateInboxRows(), Long.class))
                    .isNotNull();
        } finally {
            dropSchema("My-Shop");
        }
    }

    @Test
    void shouldWriteToTheRelayedTableOnAConnectionThatIsSwitchedToATenant() throws Exception {
        // given: the tenant's migrations have created the tables there too
        String tenant = database.tables().dialect() == Dialect.H2 ? "TENANT" : "tenant";
        created(new TableNames(tenant, "nats_"));
        try {
            // when
            inTransaction(() -> new JdbcTemplate(pool).execute((ConnectionCallback<String>) connection -> {
                String before = switchTo(connection, tenant);
                publisher.publish("out.a", "1");
                return switchTo(connection, before);
            }));

            // then
            assertThat(operator.queryForList("SELECT id FROM nats_outbox")).hasSize(1);
        } finally {
            dropSchema(tenant);
        }
    }

    /** Returns the schema that the connection had. */
    private String switchTo(Connection connection, String schema) throws SQLException {
        boolean isCatalog = database.tables().dialect() == Dialect.MYSQL;
        String before = isCatalog ? connection.getCatalog() : connection.getSchema();
        if (isCatalog) {
            connection.setCatalog(schema);
        } else {
            connection.setSchema(schema);
        }
        return before;
    }
}
