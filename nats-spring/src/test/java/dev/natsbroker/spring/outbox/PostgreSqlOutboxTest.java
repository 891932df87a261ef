package dev.natsbroker.spring.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.outbox.table.RelayLease;
import dev.natsbroker.spring.outbox.table.Scope;
import dev.natsbroker.spring.outbox.table.Tables;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The contract, and the {@link LowWaterMark}. */
@Tag("full")
@Tag("databases")
class PostgreSqlOutboxTest extends OutboxContract {
    @RegisterExtension
    static final DatabaseServer server = DatabaseServer.postgresql();

    private static final int SENT = 10_000;
    private static final int FEW_PAGES = 30;

    private final AtomicLong time = new AtomicLong();
    private RowReads driver;
    private Tables tables;
    private Poller poller;

    @Override
    String url() {
        return server.url();
    }

    @BeforeEach
    void createPoller() {
        pollThrough(new RowReads(pool));
    }

    private void pollThrough(RowReads source) {
        driver = source;
        tables = database.tables().in(driver);
        poller = new Poller(tables, new RelayLease(tables, NEVER, time::get), Duration.ofSeconds(1), time::get);
    }

    private List<Long> dueAfterPolls(int polls) {
        IntStream.range(1, polls).forEach(i -> dueAfterPolls(1));
        time.addAndGet(Duration.ofSeconds(1).toNanos());
        return poller.poll(List.of()).due().stream().map(Poll.Row::id).toList();
    }

    private void insert(int rows) {
        operator.update("INSERT INTO nats_outbox (key_hash, ordering_key, subject, headers, payload, bytes, created_at)"
                + " SELECT i % 100, '', 'out.a', repeat('x', 100), '', 0, now() FROM generate_series(1, " + rows
                + ") i");
    }

    private void send(int rows) {
        insert(rows);
        dueAfterPolls(1);
        operator.update("DELETE FROM nats_outbox WHERE ordering_key = ''");
    }

    private Connection openTransaction() throws SQLException {
        Connection connection = DriverManager.getConnection(url());
        connection.setAutoCommit(false);
        connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
        on(connection).queryForList("SELECT 1 FROM nats_outbox");
        return connection;
    }

    private static JdbcTemplate on(Connection connection) {
        return new JdbcTemplate(new SingleConnectionDataSource(connection, true));
    }

    /** By PostgreSQL's count of the buffers that the latest statement needs. The first run fills the session's caches. */
    private void assertFewPages(boolean areFew) {
        String explain = "EXPLAIN (ANALYZE, BUFFERS) "
                + driver.statements().get(driver.statements().size() - 1);
        String plan = tables.autoCommit(jdbc -> {
            jdbc.queryForList(explain);
            return String.join("\n", jdbc.queryForList(explain, String.class));
        });
        Matcher buffers = Pattern.compile("Buffers: shared hit=(\\d+)").matcher(plan);
        long pages = buffers.find() ? Long.parseLong(buffers.group(1)) : 0;
        assertThat(pages < FEW_PAGES).as("%s", plan).isEqualTo(areFew);
    }

    @ParameterizedTest
    @CsvSource({"64, false", "64, true", "3, true", "2, true", "1, true", "0, true"})
    void shouldNotVisitTheSentRowsThatASnapshotKeeps(int rowsOfParkedKey, boolean hasStatistics) throws Exception {
        try (Connection snapshot = openTransaction()) {
            // given
            IntStream.range(0, rowsOfParkedKey).forEach(i -> insertUnannounced("parked", "1"));
            operator.update("UPDATE nats_outbox SET parked_at = now() WHERE id = 1");
            on(snapshot).update("INSERT INTO nats_outbox_lease VALUES (2, NULL, now())"); // it writes elsewhere, too
            dueAfterPolls(1);
            send(SENT);
            if (hasStatistics) {
                operator.execute("ANALYZE nats_outbox");
            }
            OutboxTable table = new OutboxTable(tables);
            table.entries(Scope.WHOLE_TABLE, Long.MIN_VALUE, Long.MAX_VALUE, Batch.MAX_ROWS);
            assertFewPages(false);

            // then
            assertThat(dueAfterPolls(2)).isEmpty();
            assertFewPages(true);
            assertThat(table.backlog().waiting().count()).isEqualTo(Math.max(0, rowsOfParkedKey - 1));
            assertFewPages(true);
            assertThat(table.parked(10)).hasSize(Math.min(1, rowsOfParkedKey));
            assertFewPages(true);
            insert(100);
            assertThat(table.entries(poller.scopeOfBatches(), Long.MIN_VALUE, Long.MAX_VALUE, Batch.MAX_ROWS))
                    .hasSize(100);
            assertFewPages(true);
            long last = operator.queryForObject("SELECT MAX(id) FROM nats_outbox", Long.class);
            table.delete(List.of(new OutboxTable.Sent(last, 0)));
            assertFewPages(true);

            operator.update("UPDATE nats_outbox SET parked_at = NULL WHERE id = 1");
            assertThat(dueAfterPolls(1).contains(1L)).isEqualTo(rowsOfParkedKey > 0);
        }
    }

    @Test
    void shouldFindARowThatCommitsAfterManyPolls() throws Exception {
        try (Connection late = openTransaction()) {
            // given
            send(10);
            dueAfterPolls(3);
            new OutboxTable(tables).insert(on(late), row("key", "late"));
            send(10);
            assertThat(dueAfterPolls(5)).isEmpty();

            // when
            late.commit();

            // then
            assertThat(dueAfterPolls(5)).containsExactly(11L);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "TRUNCATE nats_outbox RESTART IDENTITY",
                "ALTER TABLE nats_outbox ALTER COLUMN id RESTART",
                "SELECT setval('nats_outbox_id_seq', 1, false)"
            })
    void shouldFindRowsWhoseIdsBeginAgain(String restart) {
        // given
        send(10);
        dueAfterPolls(3);
        assertThat(tables.scope().mark()).contains("THEN 10 ");

        // when
        operator.execute(restart);
        insert(restart.contains("setval") ? 2 : 20);

        // then
        assertThat(dueAfterPolls(1)).startsWith(1L, 2L);
    }

    @Test
    void shouldFindARowThatIsRestoredWithItsOldId() {
        // given
        send(10);
        dueAfterPolls(3);

        // when
        operator.update(
                "INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at)"
                        + " OVERRIDING SYSTEM VALUE VALUES (3, 1, '', 'out.a', '', '', 0, now())");
        time.addAndGet(Poller.BETWEEN_FULL_SCANS.toNanos());

        // then
        assertThat(dueAfterPolls(2)).containsExactly(3L);
    }

    @Test
    void shouldPollWithARoleThatMayOnlyUseTheTables() {
        // given
        operator.execute("CREATE ROLE plain LOGIN");
        operator.execute("GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO plain");
        pollThrough(new RowReads(new DriverManagerDataSource(url().replace("user=test", "user=plain"))));

        // then
        send(10);
        assertThat(dueAfterPolls(3)).isEmpty();
        assertThat(tables.scope().mark()).contains("THEN 10 ");

        operator.execute("REVOKE SELECT ON pg_locks FROM PUBLIC");
        insert(1);
        assertThat(dueAfterPolls(2)).containsExactly(11L);
        assertThat(tables.scope().mark()).isNull();
    }
}
