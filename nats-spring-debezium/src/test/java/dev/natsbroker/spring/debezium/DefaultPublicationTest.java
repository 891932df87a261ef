package dev.natsbroker.spring.debezium;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@Tag("full")
@Tag("capture")
class DefaultPublicationTest extends CatalogFixture {
    private static final String ORDERS = "table.include.list=public.orders.*";

    @Test
    void shouldAddTablesThatComeToMatchAndRemoveNone() {
        PostgresDatabase newer = source("table.include.list=public.returns");
        newer.maintainPublication();
        assertThat(published()).isEmpty();

        run("CREATE TABLE \"Returns\" (id INT PRIMARY KEY); CREATE TABLE heir () INHERITS (orders)");
        newer.maintainPublication();
        source(ORDERS).maintainPublication();
        newer.maintainPublication();

        assertThat(published()).containsOnly("Returns", "orders");
    }

    @Test
    void shouldHaveTheTablesOfSignalsAndHeartbeats() {
        run("CREATE TABLE signals (id TEXT PRIMARY KEY); CREATE TABLE beats (n INT)");

        source(
                        ORDERS,
                        "signal.data.collection=public.signals",
                        "heartbeat.action.query=INSERT INTO beats(n) VALUES (1)")
                .maintainPublication();

        assertThat(published()).containsOnly("orders", "signals", "beats");
    }

    @ParameterizedTest
    @ValueSource(strings = {"LOCK orders_a", "INSERT INTO orders_a VALUES (1)"})
    void shouldAddATableAfterTheTransactionsThatChangeIt(String change) throws SQLException {
        source(ORDERS).maintainPublication();
        run("CREATE TABLE orders_a (n INT); CREATE TABLE orders_b (n INT)");
        try (Connection migration = jdbc.getDataSource().getConnection();
                Statement statement = migration.createStatement()) {
            statement.execute("BEGIN; " + change);
            source(ORDERS).maintainPublication();
            statement.execute("COMMIT");
        }
        assertThat(source(ORDERS).catalog().problems())
                .singleElement()
                .asString()
                .contains("[public.orders_a] are missed");

        source(ORDERS).maintainPublication();

        assertThat(published()).containsOnly("orders", "orders_a", "orders_b");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void shouldKeepAnExistingOneAndWarnOfTheWritesThatItBreaks(CapturedOutput output) {
        run("CREATE TABLE clicks (n INT); CREATE PUBLICATION pub FOR ALL TABLES");
        PostgresDatabase source = source(ORDERS);

        source.maintainPublication();
        source.maintainPublication();

        assertThat(source.catalog().problems()).isEmpty();
        assertThat(source.catalog().publishesAllTables()).isTrue();
        assertThat(output).containsOnlyOnce("refuses updates and deletes in public.clicks");
    }

    @Test
    void shouldLeaveItToDebeziumIfAModeIsSet() {
        source("publication.autocreate.mode=filtered").maintainPublication();

        assertThat(published()).isEmpty();
    }

    @Test
    void shouldCreateADroppedOneAgainButNotAtOnce() {
        PostgresDatabase source = source();
        source.maintainPublication();
        createSlot();
        run("DROP PUBLICATION pub");

        source.maintainPublication();
        assertThat(published()).isEmpty();

        await().pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> {
            source.maintainPublication();
            assertThat(published()).containsOnly("orders");
        });
    }

    @Test
    void shouldNameTheStatementThatItMayNotRun() {
        PostgresDatabase source = source(ORDERS, createUser());
        assertThatThrownBy(source::maintainPublication)
                .hasMessageContainingAll("permission denied", "CREATE PUBLICATION pub FOR TABLE ONLY public.orders");

        run("GRANT CREATE ON DATABASE " + name + " TO " + name + "; ALTER TABLE orders OWNER TO " + name);
        source.maintainPublication();

        assertThat(published()).containsOnly("orders");
    }

    private List<String> published() {
        return jdbc.queryForList("SELECT tablename FROM pg_publication_tables", String.class);
    }
}
