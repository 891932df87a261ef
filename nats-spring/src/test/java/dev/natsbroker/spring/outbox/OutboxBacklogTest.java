package dev.natsbroker.spring.outbox;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.observation.SendObservations;
import dev.natsbroker.spring.outbox.table.RelayLease;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Connection;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.support.JdbcTransactionManager;

/** Long backlogs of one key: how often their rows are read, and what a refused one does to the others. */
@Tag("full")
class OutboxBacklogTest extends OutboxFixture {
    private RowReads reads;

    @Override
    String url() {
        return "jdbc:h2:mem:backlog;LOCK_TIMEOUT=60000";
    }

    /** The stream's first answer is awaited here, since a relay does not wait long for it. */
    @BeforeEach
    void countReads() throws Exception {
        reads = new RowReads(pool);
        streams.addStream(stream("BULK", "bulk").maxMessages(10).build());
        new JetStreamTemplate(connections, new PayloadConverters(), LIMIT, SendObservations.NONE)
                .publish("bulk", "first");
    }

    private void startCountedRelay() {
        OutboxDatabase counted = new OutboxDatabase(reads, new JdbcTransactionManager(reads));
        startRelay(new JdbcOutbox(counted, connections, SendObservations.NONE), new RelaySettings(OFTEN, NEVER, LIMIT));
    }

    private void commit(int rows, String key, IntFunction<String> subject, IntFunction<Object> payload) {
        inTransaction(() -> IntStream.range(0, rows)
                .forEach(row -> publisher.publishInOrder(key, subject.apply(row), payload.apply(row))));
    }

    private void commit(int rows, String key, int bytes) {
        commit(rows, key, row -> "bulk", row -> new byte[bytes]);
    }

    private void awaitPasses() {
        int before = reads.connections();
        await().until(() -> reads.connections() > before + 20);
    }

    /** The last few rows are read again if their acknowledgements come after the end of their round. */
    private void assertReadTwice(int rows) {
        assertThat(reads.byId().values())
                .hasSize(rows)
                .filteredOn(count -> count != 2)
                .hasSizeLessThan(8);
    }

    @ParameterizedTest
    @CsvSource({"3000, 10", "60, 600000"})
    void shouldReadEachRowTwice(int rows, int bytes) {
        commit(rows, "key", bytes);

        startCountedRelay();
        awaitWaiting(0);

        assertReadTwice(rows);
    }

    @Test
    void shouldReadNothingWhileAnotherInstanceHasTheLease() {
        // given
        RelayLease other = new RelayLease(database.tables(), NEVER, System::nanoTime);
        other.acquire();
        commit(1_000, "key", 10);

        // when
        startCountedRelay();
        awaitPasses();
        assertThat(reads.byId()).isEmpty();
        other.release();
        awaitWaiting(0);

        // then
        assertReadTwice(1_000);
    }

    @Test
    void shouldNotReadTheRowsBehindAParkedOneAgainAndAgain() {
        // given
        commit(3_000, "parked", 10);
        long parked = operator.queryForObject("SELECT MIN(id) FROM nats_outbox", Long.class);
        operator.update("UPDATE nats_outbox SET parked_at = created_at WHERE id = ?", parked);
        commit(1_000, "free", 10);

        // when
        startCountedRelay();
        awaitWaiting(2_999);
        awaitPasses();

        // then
        reads.byId()
                .forEach((id, count) -> assertThat(id == parked || count <= 2)
                        .as("row %d was read %d times", id, count)
                        .isTrue());
    }

    /** Each response comes after its round has ended, as from a distant stream that takes one row of a key at a time. */
    @Test
    void shouldReadFewRowsOfAKeyThatMovesSlowly() throws Exception {
        // given
        Connection connection = connections.getConnection();
        byte[] ack = "{\"stream\":\"SLOW\",\"seq\":1}".getBytes(UTF_8);
        var slow = connection.subscribe("slow");
        commit(1_000, "key", row -> "slow", row -> "x");

        // when
        startCountedRelay();
        for (int row = 0; row < 5; row++) {
            String reply = slow.nextMessage(LIMIT).getReplyTo();
            awaitPasses();
            connection.publish(reply, ack);
        }

        // then
        assertThat(reads.byId()).hasSizeLessThan(20);
    }

    /** The key changes between two streams after each run of rows. */
    @ParameterizedTest
    @ValueSource(ints = {1, 50, 61, 1_000})
    void shouldLetNothingOfItsKeyPassARefusedRow(int runLength) throws Exception {
        // given
        streams.addStream(stream("A", "a").maximumMessageSize(500).build());
        streams.addStream(stream("B", "b").maximumMessageSize(500).build());
        IntFunction<String> subject = row -> row / runLength % 2 == 0 ? "a" : "b";
        commit(120, "key", subject, row -> row == 60 ? "x".repeat(1_000) : Integer.toString(row));

        // when
        startRelay(OFTEN);
        await().until(() -> outbox.parked(10).size() == 1);
        publisher.publishInOrder("other", "out.a", "marker");
        awaitWaiting(59);

        // then
        assertThat(stored("A")).isEqualTo(numbers(60, subject, "a"));
        assertThat(stored("B")).isEqualTo(numbers(60, subject, "b"));
        outbox.discard(outbox.parked(10).get(0).id());
        awaitWaiting(0);
        assertThat(stored("A")).isEqualTo(numbers(120, subject, "a"));
        assertThat(stored("B")).isEqualTo(numbers(120, subject, "b"));
    }

    private static List<String> numbers(int below, IntFunction<String> subject, String wanted) {
        return IntStream.range(0, below)
                .filter(row -> row != 60 && subject.apply(row).equals(wanted))
                .mapToObj(Integer::toString)
                .toList();
    }
}
