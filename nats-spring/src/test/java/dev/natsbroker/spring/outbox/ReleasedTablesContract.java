package dev.natsbroker.spring.outbox;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.outbox.RecordedOutbox.BEHIND_PARKED;
import static dev.natsbroker.spring.outbox.RecordedOutbox.LONG_KEY;
import static dev.natsbroker.spring.outbox.RecordedOutbox.PARKED;
import static dev.natsbroker.spring.outbox.RecordedOutbox.POSTPONED;
import static dev.natsbroker.spring.outbox.RecordedOutbox.WAITING;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.outbox.RecordedOutbox.Published;
import dev.natsbroker.spring.release.Releases;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.api.MessageInfo;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

/** The tables and rows that a release has left in a database go on working as they are. {@link TableRecorder} made them. */
abstract class ReleasedTablesContract extends OutboxFixture {
    static final List<String> RELEASES = Releases.since("0.4.0");

    @RegisterExtension
    static final BrokerFixture source = BrokerFixture.inVirtualTime();

    private String script;
    private boolean hasKeysInHeaders;

    private void load(String release) throws Exception {
        hasKeysInHeaders = Releases.since("0.5.0").contains(release);
        script = read("release/" + release + '/'
                + TableRecorder.fileName(database.tables().dialect()));
        operator.execute("DROP TABLE nats_outbox, nats_outbox_lease, nats_inbox");
        new ResourceDatabasePopulator(false, false, UTF_8.name(), new ByteArrayResource(script.getBytes(UTF_8)))
                .execute(Objects.requireNonNull(operator.getDataSource()));
        // The next attempt is due, whatever this machine's clock says.
        operator.update("UPDATE nats_outbox SET retry_at = '2020-01-01 00:00:00' WHERE retry_at IS NOT NULL");
        database.requireTables();
        streams.addStream(stream("LATE", "late.>").build());
        streams.addStream(stream("SMALL", "small.>").build());
    }

    /** A checkout may have changed the line ends, which are part of the column {@code headers}. */
    private static String read(String name) throws IOException {
        return new ClassPathResource(name, ReleasedTablesContract.class)
                .getContentAsString(UTF_8)
                .replace("\r\n", "\n");
    }

    @ParameterizedTest
    @FieldSource("RELEASES")
    void shouldSendTheWaitingRowsOfAReleaseOnceAndBeforeNewOnes(String release) throws Exception {
        // given: unlike a stream, a subscription also sees a repeat
        load(release);
        Subscription attempts = connections.getConnection().subscribe("out.waiting.>");
        publisher.publishInOrder(LONG_KEY, "out.waiting.new", "new");
        publisher.publish(POSTPONED.subject(), "new");
        assertThat(keysOf("out.waiting.%")).isOne();
        assertThat(keysOf("late.%")).isOne();

        // when
        startRelay(NEVER);

        // then
        awaitWaiting(BEHIND_PARKED.size());
        List<MessageInfo> sent = messages("OUT", "out.waiting.");
        assertThat(sent).hasSize(WAITING.size() + 1);
        for (int i = 0; i < WAITING.size(); i++) {
            assertThatItIsUnchanged(sent.get(i), WAITING.get(i));
        }
        assertThat(stored("LATE")).containsExactly("late", "new");
        assertThatItIsUnchanged(messages("LATE").get(0), POSTPONED);
        connections.getConnection().publish("out.waiting.marker", null);
        for (MessageInfo message : sent) {
            assertThat(attempts.nextMessage(LIMIT))
                    .extracting(Message::getSubject)
                    .isEqualTo(message.getSubject());
        }
        assertThat(attempts.nextMessage(LIMIT)).extracting(Message::getSubject).isEqualTo("out.waiting.marker");
    }

    @ParameterizedTest
    @FieldSource("RELEASES")
    void shouldKeepTheParkedRowsOfAReleaseUntilTheyAreRetriedOrDiscarded(String release) throws Exception {
        // given: their stream would take them by now
        load(release);
        publisher.publishInOrder("ann", "small.ann.new", "new");
        OutboxRelay relay = startRelay(NEVER);
        awaitWaiting(BEHIND_PARKED.size() + 1);
        relay.stop();
        assertThat(stored("SMALL")).isEmpty();
        List<ParkedMessage> parked = outbox.parked(10);
        assertThat(parked)
                .extracting(ParkedMessage::key, ParkedMessage::subject)
                .containsExactly(tuple("ann", "small.ann.large"), tuple("bob", "small.bob.large"));
        assertThat(parked.get(0).reason()).contains("size exceeds maximum");

        // when
        assertThat(outbox.retry(parked.get(0).id())).isTrue();
        assertThat(outbox.discard(parked.get(1).id())).isTrue();
        startRelay(NEVER);

        // then
        assertThatOnlyBobsParkedRowIsMissing("small.ann.large", "small.ann.next", "small.ann.new");
    }

    @ParameterizedTest
    @FieldSource("RELEASES")
    void shouldRetryAndDiscardTheParkedRowsOfAReleaseWithTheSqlOfTheManual(String release) throws Exception {
        // given
        load(release);
        List<Long> ids = operator.query(
                "SELECT id, ordering_key, subject, reason FROM nats_outbox WHERE parked_at IS NOT NULL ORDER BY id",
                (row, number) -> row.getLong("id"));

        // when
        operator.update("UPDATE nats_outbox SET parked_at = NULL WHERE id = " + ids.get(0));
        operator.update("DELETE FROM nats_outbox WHERE id = " + ids.get(1));
        startRelay(NEVER);

        // then
        assertThatOnlyBobsParkedRowIsMissing("small.ann.large", "small.ann.next");
    }

    private void assertThatOnlyBobsParkedRowIsMissing(String... subjectsOfAnn) throws Exception {
        awaitWaiting(0);
        assertThat(outbox.parked(10)).isEmpty();
        List<MessageInfo> ofAnn = messages("SMALL", "small.ann.");
        assertThat(ofAnn).map(MessageInfo::getSubject).containsExactly(subjectsOfAnn);
        assertThatItIsUnchanged(ofAnn.get(0), PARKED.get(0));
        assertThat(messages("SMALL", "small.bob."))
                .singleElement()
                .satisfies(message -> assertThatItIsUnchanged(message, BEHIND_PARKED.get(1)));
    }

    @ParameterizedTest
    @FieldSource("RELEASES")
    void shouldNotHandleAgainWhatAReleaseHasRecordedInTheInbox(String release) throws Exception {
        // given
        load(release);

        // when
        List<String> handled = new RecordedInbox(source, outbox).deliver("new");

        // then
        assertThat(handled).containsExactly("new");
        assertThat(new JdbcInbox(outbox).rows().count()).isEqualTo(RecordedInbox.ORDERS.size() + 1);
        assertThat(keysOf(RecordedInbox.RESULTS)).isOne();
        startRelay(NEVER);
        awaitWaiting(BEHIND_PARKED.size());
        assertThat(messages("OUT", RecordedInbox.RESULTS))
                .map(result -> new String(result.getData(), UTF_8))
                .hasSize(RecordedInbox.ORDERS.size() + 1)
                .startsWith(RecordedInbox.ORDERS.toArray(String[]::new))
                .endsWith("new");
    }

    /** New rows keep their order with old ones only if a key still has the same hash. */
    private int keysOf(String subjects) {
        return operator.queryForList("SELECT DISTINCT key_hash FROM nats_outbox WHERE subject LIKE ?", subjects)
                .size();
    }

    private List<MessageInfo> messages(String stream, String prefix) throws Exception {
        return messages(stream).stream()
                .filter(message -> message.getSubject().startsWith(prefix))
                .toList();
    }

    private void assertThatItIsUnchanged(MessageInfo sent, Published published) {
        assertThat(sent.getSubject()).isEqualTo(published.subject());
        assertThat(Objects.requireNonNullElse(sent.getData(), new byte[0])).isEqualTo(published.payload());
        Headers expected = new Headers(published.headers()).put("Nats-Msg-Id", idOf(published));
        if (hasKeysInHeaders && published.key() != null) {
            expected.put(
                    "Nats-Msg-Key", URLEncoder.encode(published.key(), UTF_8).replace("+", "%20"));
        }
        assertThat(sent.getHeaders()).isEqualTo(expected);
    }

    /** The release has generated most ids, so they are read from its row. */
    private String idOf(Published message) {
        Matcher row = Pattern.compile("(?s)'" + Pattern.quote(message.subject()) + "', '.*?Nats-Msg-Id:([^\n]+)")
                .matcher(script);
        assertThat(row.find()).as(message.subject()).isTrue();
        return row.group(1);
    }
}
