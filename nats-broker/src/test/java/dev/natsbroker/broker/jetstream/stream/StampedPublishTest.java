package dev.natsbroker.broker.jetstream.stream;

import static dev.natsbroker.broker.jetstream.stream.TestProducer.FALLBACK_ID;
import static dev.natsbroker.broker.jetstream.stream.TestProducer.OPEN;
import static dev.natsbroker.broker.jetstream.stream.TestProducer.REPEAT;
import static dev.natsbroker.broker.jetstream.stream.TestProducer.STRICT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.model.PersistMode;
import dev.natsbroker.broker.jetstream.model.RetentionPolicy;
import dev.natsbroker.broker.jetstream.model.StorageType;
import dev.natsbroker.broker.jetstream.model.StreamConfigBuilder;
import dev.natsbroker.broker.jetstream.stream.LaneFixture.Inbox;
import dev.natsbroker.broker.jetstream.stream.LaneFixture.Received;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of docs/internals/producers.md. */
class StampedPublishTest {
    private static final String GAP = "\"code\":409,\"err_code\":11001";
    private static final String PASSED = "\"code\":409,\"err_code\":11002";
    private static final String FORGOTTEN = "\"code\":409,\"err_code\":11003";
    private static final String REFUSED = "Nats-Expected-Stream: other";

    private final TestProducer producer = new TestProducer("_INBOX.a.", 1);
    private StreamFixture fixture = new StreamFixture(builder -> builder.storage(StorageType.FILE));

    @AfterEach
    void close() {
        fixture.close();
    }

    private void use(UnaryOperator<StreamConfigBuilder> config) {
        fixture.close();
        fixture = new StreamFixture(config);
    }

    private void post(String reply, String... headers) {
        fixture.lane().publish("s.1", reply, StreamFixture.block(headers), "");
    }

    private List<String> answers() {
        fixture.sync();
        return fixture.answers().stream().map(Received::payload).toList();
    }

    private String send(String reply, String... headers) {
        post(reply, headers);
        return String.join(" ", answers());
    }

    private String send(long number, long behind, int flags, String... headers) {
        return send(producer.reply(number, behind, flags), headers);
    }

    private void open(String... headers) {
        producer.opened(send(producer.open(), headers));
    }

    private static String plain(long sequence) {
        return "{\"stream\":\"S\",\"seq\":" + sequence + '}';
    }

    private static String ordered(long sequence) {
        return "{\"stream\":\"S\",\"seq\":" + sequence + ",\"ordered\":true}";
    }

    @Test
    void shouldGiveTheSameKeyToARepeatedFirstMessageOnceThatIsDurable() {
        post(producer.open());
        post(producer.reply(1, 0, OPEN | REPEAT));

        assertThat(fixture.answers()).isEmpty();
        List<String> acks = answers();
        assertThat(acks).hasSize(2).containsOnly(acks.get(0));
        assertThat(acks.get(0).replaceAll("[0-9a-f]{32}", "K").replace("\\u003e", ">"))
                .isEqualTo(
                        "{\"stream\":\"S\",\"seq\":1,\"ordered\":true,\"producer\":{\"key\":\"K\",\"subjects\":[\"s.>\"]}}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "async", "memory"})
    void shouldStoreEachNumberOnceAndInOrder(String kind) {
        use(builder -> builder.storage(kind.equals("memory") ? StorageType.MEMORY : StorageType.FILE)
                .persistMode(kind.equals("async") ? PersistMode.ASYNC : PersistMode.DEFAULT));
        open();

        assertThat(send(3, 1, 0)).contains(GAP);
        assertThat(send(2, 0, REPEAT)).isEqualTo(ordered(2));
        assertThat(send("_INBOX.other")).isEqualTo(plain(3));
        assertThat(send(3, 1, REPEAT)).isEqualTo(ordered(4));
        fixture.restart();
        assertThat(send(2, 0, REPEAT)).isEqualTo(ordered(2));
        assertThat(send(3, 1, 0)).isEqualTo(ordered(4));
        assertThat(send(4, 2, 0)).isEqualTo(ordered(5));
    }

    @Test
    void shouldAcknowledgeInRunsButNotTogetherWithAWrongTag() {
        open();

        post(producer.reply(2, 0, 0));
        post(producer.reply(3, 1, 0));
        fixture.lane().publish("s.1", null, "", "");
        post(producer.reply(4, 2, 0));
        post(new TestProducer("_INBOX.a.", 1).reply(5, 3, 0));

        long proof = producer.tag(2, 0, 0) + producer.tag(3, 1, 0) + producer.tag(4, 2, 0);
        assertThat(answers())
                .containsExactly(
                        "{\"stream\":\"S\",\"seq\":2,\"runs\":[2,2,2,4,5,1],\"proof\":" + proof + ",\"ordered\":true}",
                        plain(6));
    }

    @Test
    void shouldAcknowledgeARepeatOnlyWhenTheOriginalIsDurable() {
        open();

        post(producer.reply(2, 0, 0));
        post(producer.reply(2, 0, REPEAT));

        assertThat(fixture.answers()).isEmpty();
        assertThat(answers()).containsExactly(ordered(2), ordered(2));
    }

    @Test
    void shouldPassANumberThatTheProducerHasGivenUp() {
        open();

        assertThat(send(5, 0, 0)).isEqualTo(ordered(2));
        assertThat(send(2, 0, 0)).contains(FORGOTTEN);
        assertThat(fixture.state().messages()).isEqualTo(2);
    }

    @Test
    void shouldTellARepeatWhyItsMessageWasRefused() {
        open();
        send(2, 0, 0, "Nats-Expected-Last-Sequence: 7");

        assertThat(send(2, 0, REPEAT, "Nats-Expected-Last-Sequence: 7")).contains("10071");
    }

    @Test
    void shouldUseUpTheNumberOfARefusedMessage() {
        open();

        assertThat(send(2, 0, 0, REFUSED)).contains("10060");
        assertThat(send(3, 1, 0)).isEqualTo(ordered(2));
        assertThat(send(2, 0, REPEAT)).contains(PASSED);
    }

    @Test
    void shouldLetNothingPassAStrictMessageThatIsRefused() {
        open();

        assertThat(send(2, 0, STRICT, REFUSED)).contains("10060");
        fixture.diskFull(true);
        assertThat(send(2, 0, STRICT)).contains("10023");
        fixture.diskFull(false);
        assertThat(send("_INBOX.other")).isEqualTo(plain(2));

        assertThat(send(3, 1, STRICT)).contains(GAP);
        assertThat(send(2, 0, STRICT)).isEqualTo(ordered(3));
    }

    @Test
    void shouldReportADuplicateForEveryRepeatOfAnId() {
        String duplicate = "{\"stream\":\"S\",\"seq\":2,\"duplicate\": true,\"ordered\":true}";
        open();
        send(2, 0, 0, "Nats-Msg-Id: one");

        assertThat(send(3, 1, STRICT, "Nats-Msg-Id: one")).isEqualTo(duplicate);
        assertThat(send(4, 2, 0)).isEqualTo(ordered(3));
        assertThat(send(2, 0, REPEAT, "Nats-Msg-Id: one")).isEqualTo(duplicate);
        assertThat(send(3, 1, REPEAT, "Nats-Msg-Id: one")).isEqualTo(duplicate);
    }

    @Test
    void shouldStoreTheFirstMessageWithoutItsFallbackId() {
        use(builder -> builder.maxMsgSize(20));

        send(producer.reply(1, 0, OPEN | FALLBACK_ID), "Nats-Msg-Id: 0123456789");
        send(new TestProducer("_INBOX.a.", 2).reply(1, 0, OPEN | FALLBACK_ID), "Nats-Msg-Id: 9876543210", "A: b");

        assertThat(fixture.headers(1)).isEmpty();
        assertThat(fixture.headers(2)).isEqualTo(StreamFixture.block("A: b"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRecognizeTheFirstMessageOfAForgottenProducerByItsFallbackId(boolean isSkipped) {
        use(builder -> builder.retention(isSkipped ? RetentionPolicy.INTEREST : RetentionPolicy.LIMITS));
        send(1, 0, OPEN | FALLBACK_ID, "Nats-Msg-Id: one");

        fixture.lane().run(fixture.store().producers()::forgetAll);

        assertThat(send(1, 0, OPEN | REPEAT | FALLBACK_ID, "Nats-Msg-Id: one"))
                .contains("\"seq\":1,\"duplicate\": true,\"ordered\":true");
        assertThat(send("_INBOX.other", "Nats-Expected-Last-Msg-Id: one")).isEqualTo(plain(2));
    }

    @Test
    void shouldEvictNoProducerForFirstMessagesThatItRefuses() {
        open();
        send(2, 0, 0);
        send("_INBOX.other");

        for (int name = 0; name < 10_000; name++) {
            post(new TestProducer("_INBOX.b.", name).open(), REFUSED);
        }

        assertThat(answers()).hasSize(10_000).allMatch(answer -> answer.contains("10060"));
        assertThat(send(2, 0, REPEAT)).isEqualTo(ordered(2));
    }

    @Test
    void shouldAnswerADuplicateOnAFullDiskWithoutLoggingItsProducer() {
        send("_INBOX.other", "Nats-Msg-Id: one");
        fixture.diskFull(true);

        assertThat(send(producer.open(), "Nats-Msg-Id: one")).contains("\"seq\":1,\"duplicate\": true");
        assertThat(fixture.store().producers().isEmpty()).isTrue();
    }

    @Test
    void shouldGiveAKeyIfAnOlderLeaderHasStoredTheFirstMessage() {
        send("_INBOX.older", "Nats-Msg-Id: one");

        String ack = send(1, 0, OPEN | REPEAT | FALLBACK_ID, "Nats-Msg-Id: one");
        producer.opened(ack);

        assertThat(ack).contains("\"seq\":1,\"duplicate\": true,\"ordered\":true");
        assertThat(send(2, 0, REPEAT)).isEqualTo(ordered(2));
    }

    @Test
    void shouldGiveNoKeyAndKeepTheIdIfTheSubjectsAreTooLong() {
        open();
        fixture.update(builder -> builder.subjects(List.of("s.>", "t".repeat(4094))));

        assertThat(send(new TestProducer("_INBOX.a.", 2).reply(1, 0, OPEN | FALLBACK_ID), "Nats-Msg-Id: one"))
                .isEqualTo(plain(2));
        assertThat(fixture.headers(2)).contains("Nats-Msg-Id: one");
        assertThat(send(1, 0, OPEN | REPEAT)).as("a known producer").contains("\"seq\":1,\"ordered\":true");
    }

    @Test
    void shouldKeepNoProducersWithoutAcknowledgements() {
        use(builder -> builder.noAck(true));

        post(producer.open());
        post(producer.open());

        assertThat(fixture.state().messages()).isEqualTo(2);
        assertThat(fixture.store().producers().hasSecret()).isFalse();
    }

    @Test
    void shouldRememberMessagesThatAreGoneOrWereNeverWanted() {
        use(builder -> builder.retention(RetentionPolicy.INTEREST));
        open();
        send(2, 0, 0);

        fixture.lane().run(() -> fixture.store().purge(new byte[] {'>'}, 100, 0));

        assertThat(send(3, 1, 0)).isEqualTo(ordered(100));
        assertThat(send(2, 0, REPEAT)).isEqualTo(ordered(2));
    }

    @Test
    void shouldCountOnceAndTellTheTotalAgain() {
        String total = "{\"stream\":\"S\",\"seq\":2,\"val\":\"5\",\"ordered\":true}";
        use(builder -> builder.allowMsgCounter(true));
        open("Nats-Incr: +2");

        assertThat(send(2, 0, 0, "Nats-Incr: +3")).isEqualTo(total);
        assertThat(send(2, 0, REPEAT, "Nats-Incr: +3")).isEqualTo(total);
    }

    @Test
    void shouldRollUpOnce() {
        use(builder -> builder.allowRollup(true));
        open();

        assertThat(send(2, 0, 0, "Nats-Rollup: all")).isEqualTo(ordered(2));
        send(3, 1, 0);
        assertThat(send(2, 0, REPEAT, "Nats-Rollup: all")).isEqualTo(ordered(2));
        assertThat(fixture.state().messages()).isEqualTo(2);
    }

    @Test
    void shouldIgnoreTheStampOfABatch() {
        use(builder -> builder.allowAtomic(true));
        open();

        assertThat(send(2, 0, 0, "Nats-Batch-Id: b", "Nats-Batch-Sequence: 1", "Nats-Batch-Commit: 1"))
                .contains("\"seq\":2")
                .doesNotContain("ordered");
        assertThat(send(2, 0, 0)).isEqualTo(ordered(3));
    }

    @Test
    void shouldKnowAProducerBehindAnyGateway() {
        Inbox gateways = fixture.lane().subscribe("_GR_.>");
        open();
        send(2, 0, 0);

        send("_GR_.AAAAAA.BBBBBB." + producer.reply(2, 0, REPEAT));

        assertThat(gateways.take()).map(Received::payload).containsExactly(ordered(2));
    }

    @Test
    void shouldForgetAProducerThatIsIdleForADay() {
        TestProducer busy = new TestProducer("_INBOX.b.", 1);
        busy.opened(send(busy.open()));
        open();

        for (int hour = 0; hour < 26; hour++) {
            assertThat(send(busy.reply(2, 0, REPEAT))).isEqualTo(ordered(3));
            fixture.advance(Duration.ofHours(1));
        }

        assertThat(send(7, 0, REPEAT)).contains(FORGOTTEN);
        assertThat(send(8, 1, 0)).contains(GAP);
        assertThat(send(8, 0, 0)).isEqualTo(ordered(4));
        assertThat(send(7, 0, REPEAT)).contains(FORGOTTEN);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "$SEQAAAAAAABAAAAAAACAAABAAAAAAAAA", // a first message with another number
                "$SEQAAAAAAABAAAAAAABAABBAAAAAAAAA", // it waits for number 0
                "$SEQAAAAAA=BAAAAAAABAAABAAAAAAAAA",
                "$SEQAAAAAAABAAAAAAABAAABAAAA.AAAA",
                "$SEQAAAAAAABAAAAAAABAAABAAAAAAAA",
                "x$SEQAAAAAAABAAAAAAABAAABAAAAAAAAA",
                "$SEZAAAAAAABAAAAAAABAAABAAAAAAAAA"
            })
    void shouldTakeAMalformedStampForNone(String token) {
        assertThat(send("_INBOX." + token)).isEqualTo(plain(1));
        assertThat(send("_INBOX.$SEQAAAAAAABAAAAAAABAAABAAAAAAAAA")).contains("\"key\"");
    }
}
