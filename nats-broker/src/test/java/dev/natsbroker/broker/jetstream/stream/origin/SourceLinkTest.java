package dev.natsbroker.broker.jetstream.stream.origin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.info.StreamSourceInfo;
import dev.natsbroker.broker.jetstream.model.DiscardPolicy;
import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.jetstream.model.StreamConfigBuilder;
import dev.natsbroker.broker.jetstream.model.StreamSource;
import dev.natsbroker.broker.jetstream.model.SubjectTransformConfig;
import dev.natsbroker.broker.jetstream.stream.LaneFixture.Received;
import dev.natsbroker.broker.jetstream.stream.OriginFixture;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SourceLinkTest {
    private OriginFixture fixture = new OriginFixture(builder -> builder.sources(List.of(StreamSource.of("O"))));

    private void startAnew(UnaryOperator<StreamConfigBuilder> change) {
        fixture.close();
        fixture = new OriginFixture(change);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private StreamSourceInfo info() {
        return fixture.lane().ask(() -> fixture.stream().sourceInfos().get(0));
    }

    private static StreamSource transformed(String name, String from, String to) {
        return new StreamSource(name, 0, null, "", List.of(new SubjectTransformConfig(from, to)), null, null);
    }

    @Test
    void shouldAskForConsumer() {
        Received request = fixture.request();

        assertThat(request.subject()).isEqualTo("$JS.API.CONSUMER.CREATE.O");
        assertThat(request.headers())
                .isEqualTo("NATS/1.0\r\nNats-Required-Api-Level: 5\r\nNats-Stream-Identity: \r\n\r\n");
        assertThat(fixture.consumer()).isEqualTo("JS_SRC_" + ShortHash.of(ShortHash.of("S A")));
        assertThat(fixture.deliverSubject()).matches("\\$JS\\.S\\.\\w{8}");
        assertThat(request.payload())
                .contains("\"deliver_policy\":\"all\"", "\"sourcing\":true")
                .contains("\"_nats.src.acc\":\"A\"", "\"_nats.src.stream\":\"S\"");
    }

    @Test
    void shouldStoreWithOwnSequencesAndSourceHeader() {
        fixture.accept(fixture.request(), 6, "identity");

        fixture.deliver(7, 1, 3, "o.a", "x", "Nats-Stream-Source: P 1 > > p", "Nats-Expected-Last-Sequence: 3", "Y: 1");
        fixture.deliver(9, 2, 1, "o.b", "y");

        assertThat(fixture.stored(1))
                .startsWith("o.a|NATS/1.0 Y: 1 Nats-Stream-Source: O 7 > > o.a identity  |x|")
                .doesNotEndWith("|1007");
        assertThat(fixture.stored(2)).startsWith("o.b|NATS/1.0 Nats-Stream-Source: O 9 > > o.b identity  |y|");
        assertThat(info().seq()).isEqualTo(9);
        assertThat(info().lag()).isZero();
    }

    @Test
    void shouldGoOnFromLastHeaderBehindRestart() {
        fixture.accept(fixture.request(), 0, "id");
        fixture.deliver(7, 1, 1, "o.a", "x");

        fixture.restart();
        Received request = fixture.request();

        assertThat(request.payload()).contains("\"deliver_policy\":\"by_start_sequence\",\"opt_start_seq\":7");
        assertThat(request.headers()).contains("Nats-Stream-Identity: id\r\n");
        assertThat(info().seq()).isEqualTo(7);
    }

    @Test
    void shouldGoOnFromItsPositionWhenEverythingIsGone() {
        fixture.accept(fixture.request(), 0, "");
        fixture.deliver(7, 1, 1, "o.a", "x");
        fixture.lane().run(() -> fixture.stream().store().remove(1, false));

        fixture.restart();

        assertThat(fixture.request().payload()).contains("\"opt_start_seq\":7");
    }

    @Test
    void shouldKnowSourcesApartByFilterAndTransform() {
        startAnew(builder -> builder.sources(
                List.of(transformed("O", "o.a", "s.a"), transformed("O", "o.b.*", "s.{{wildcard(1)}}"))));
        fixture.lane().advance(Duration.ofMillis(200));
        List<Received> requests = fixture.requests();

        assertThat(requests)
                .extracting(Received::subject)
                .allMatch(subject ->
                        subject.matches("\\$JS\\.API\\.CONSUMER\\.CREATE\\.O\\.JS_SRC_\\w{8}\\.o\\.(a|b\\.\\*)"));
        assertThat(requests.get(0).subject()).isNotEqualTo(requests.get(1).subject());
    }

    @Test
    void shouldTransformSubjects() {
        startAnew(builder -> builder.sources(List.of(transformed("O", "o.*", "s.{{wildcard(1)}}"))));
        fixture.accept(fixture.request(), 0, "");
        fixture.deliver(1, 1, 1, "o.a", "x");

        assertThat(fixture.stored(1)).startsWith("s.a|NATS/1.0 Nats-Stream-Source: O 1 o.* s.{{wildcard(1)}} o.a  |x|");
        fixture.restart();
        assertThat(fixture.request().payload()).contains("\"opt_start_seq\":1");
    }

    @Test
    void shouldFetchAgainWhatStreamHasNoSpaceFor() {
        startAnew(builder -> builder.sources(List.of(StreamSource.of("O")))
                .discard(DiscardPolicy.NEW)
                .maxMsgs(1));
        fixture.accept(fixture.request(), 0, "");
        fixture.deliver(1, 1, 2, "o.a", "x");
        fixture.deliver(2, 2, 1, "o.a", "y");

        assertThat(fixture.store().messages()).isEqualTo(1);
        assertThat(fixture.request(Duration.ofMillis(2_200)).payload()).contains("\"opt_start_seq\":1");
    }

    @Test
    void shouldSkipDuplicates() {
        startAnew(builder -> builder.sources(List.of(StreamSource.of("O"))).duplicateWindowNanos(1_000_000_000L));
        fixture.accept(fixture.request(), 0, "");
        fixture.deliver(1, 1, 3, "o.a", "x", "Nats-Msg-Id: m");
        fixture.deliver(2, 2, 2, "o.a", "y", "Nats-Msg-Id: m");
        fixture.deliver(3, 3, 1, "o.a", "z");

        assertThat(fixture.store().messages()).isEqualTo(2);
        assertThat(fixture.stored(2)).contains("|z|");
    }

    @Test
    void shouldBeginAnewWhenOriginWasRecreated() {
        fixture.accept(fixture.request(), 0, "old");
        fixture.deliver(7, 1, 1, "o.a", "x");
        fixture.restart();

        fixture.reject(fixture.request(), 400, 10225, "consumer's stream identity does not match: new");
        Received request = fixture.request(Duration.ofMillis(2_200));
        fixture.accept(request, 0, "new");
        fixture.passTime();
        fixture.deliver(1, 1, 1, "o.a", "first");

        assertThat(request.payload()).contains("\"deliver_policy\":\"all\"");
        assertThat(fixture.stored(2)).contains("O 1 > > o.a new  |first|");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCopyAllOfAnOriginThatWasRecreatedWithItsClockBehind(boolean restarts) {
        fixture.accept(fixture.request(), 0, "old");
        fixture.deliver(7, 1, 0, "o.a", "x");
        fixture.restart();
        fixture.stateTime(1_007);
        fixture.reject(fixture.request(), 400, 10225, "consumer's stream identity does not match: new");
        fixture.accept(fixture.request(Duration.ofMillis(2_200)), 0, 2, "new");
        fixture.accept(fixture.request(Duration.ZERO), 6, 0, "new");
        fixture.accept(fixture.request(Duration.ZERO), 2, 0, "new");
        if (restarts) {
            fixture.restart();
        }

        Received request = fixture.request(Duration.ofMillis(2_200));
        fixture.accept(request, 0, 2, "new");
        fixture.deliver(1, 1, 1, "o.a", "first");
        fixture.deliver(2, 2, 0, "o.a", "second");
        fixture.restart();

        assertThat(request.payload()).contains("\"deliver_policy\":\"all\"");
        assertThat(fixture.stored(2)).contains("O 1 > > o.a new  |first|");
        assertThat(fixture.request().payload()).contains("\"opt_start_seq\":2");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"restored, new, 1008", "only the clock was set back, old, 1"})
    void shouldKeepItsPositionUnlessTheOriginIsNewAndItsClockBehind(String history, String identity, long time) {
        fixture.accept(fixture.request(), 0, "old");
        fixture.deliver(1, 1, 1, "o.a", "x");
        fixture.deliver(7, 2, 0, "o.a", "y");
        fixture.restart();
        fixture.stateTime(time);

        fixture.accept(fixture.request(), 0, 3, identity);
        fixture.deliver(1, 1, 2, "o.a", "x");
        fixture.deliver(7, 2, 1, "o.a", "y");
        fixture.deliver(8, 3, 0, "o.a", "z");

        assertThat(fixture.stored(3)).contains("|z|");
    }

    @Test
    void shouldNotReadAllOfALongOriginThatWasRestored() {
        fixture.accept(fixture.request(), 0, "old");
        fixture.deliver(1, 1, 1, "o.a", "first");
        fixture.deliver(9_000, 2, 0, "o.a", "last");
        fixture.restart();
        fixture.reject(fixture.request(), 400, 10225, "consumer's stream identity does not match: new");
        fixture.accept(fixture.request(Duration.ofMillis(2_200)), 0, 9_000, "new");

        fixture.accept(fixture.request(Duration.ZERO), 8_999, 1, "new");
        fixture.accept(fixture.request(Duration.ZERO), 9_000, 0, "new");

        assertThat(fixture.request(Duration.ZERO).payload()).contains("\"opt_start_seq\":9000");
        assertThat(fixture.store().messages()).isEqualTo(2);
    }

    /** A bucket has 30,000 keys that stay, and one that was written 5,000 times since, and once more during a restart. */
    @Test
    void shouldNotReadAllOfABucketWhoseLastCopiedMessageWasOverwritten() {
        fixture.accept(fixture.request(), 0, "id");
        fixture.deliver(1, 1, 1, "o.a", "first");
        fixture.deliver(35_000, 2, 0, "o.b", "overwritten");
        fixture.restart();
        fixture.accept(fixture.request(), 34_999, 1, "id");
        Received byTime = fixture.request(Duration.ZERO);
        fixture.accept(byTime, 35_000, 1, "id");

        fixture.deliver(35_001, 1, 0, "o.b", "new");

        assertThat(byTime.payload()).contains("\"opt_start_time\":\"1970-01-01T00:00:00.000036001Z\"");
        assertThat(fixture.stored(3)).contains("|new|");
        assertThat(fixture.requests()).isEmpty();
    }

    @Test
    void shouldResumeBySequenceIfTheOriginsClockWasSetBack() {
        fixture.accept(fixture.request(), 0, "id");
        fixture.deliver(7, 1, 0, "o.a", "x");
        fixture.restart();
        fixture.accept(fixture.request(), 6, 3, "id");

        fixture.accept(fixture.request(Duration.ZERO), 9, 0, "id");

        assertThat(fixture.request(Duration.ZERO).payload()).contains("\"opt_start_seq\":7");
    }

    @Test
    void shouldKeepAConsumerWhoseDeliveriesAreSlow() {
        fixture.accept(fixture.request(), 0, 2, "id");
        for (int second = 0; second < 45; second++) {
            fixture.lane().advance(Duration.ofSeconds(1));
        }
        assertThat(info().lag()).isEqualTo(2);
        assertThat(Objects.requireNonNull(info().error()).description()).contains("does not respond");

        fixture.deliver(1, 1, 1, "o.a", "large");
        fixture.accept(fixture.requests().get(0), 0, 2, "id");
        fixture.deliver(2, 2, 0, "o.a", "next");

        assertThat(fixture.store().messages()).isEqualTo(2);
        assertThat(info().error()).isNull();
    }

    @Test
    void shouldWaitLongerForADurableConsumerThatWasTooSlow() {
        acceptAsDurable(fixture.request());
        fixture.lane().advance(Duration.ofSeconds(10));
        acceptAsDurable(fixture.request());

        fixture.lane().advance(Duration.ofSeconds(15));
        fixture.deliver(1, 1, 0, "o.a", "large");
        assertThat(fixture.stored(1)).contains("|large|");

        fixture.heartbeat();
        fixture.lane().advance(Duration.ofSeconds(10));
        assertThat(fixture.request().subject()).isEqualTo("$JS.API.CONSUMER.CREATE.O");
    }

    private void acceptAsDurable(Received request) {
        String answer = "{'name':'%s','config':{'deliver_subject':'%s','ack_policy':'flow_control'},'num_pending':1}";
        fixture.answer(
                request,
                "",
                answer.formatted(fixture.consumer(), fixture.deliverSubject()).replace('\'', '"'));
    }

    @Test
    void shouldShowAnErrorIfTheOriginNeverResponds() {
        fixture.request();

        fixture.lane().advance(Duration.ofSeconds(16));

        assertThat(Objects.requireNonNull(info().error()).description()).contains("does not respond");
    }

    @Test
    void shouldLearnTheTimestampOfAPositionThatAnOlderReleaseHasLeft() {
        fixture.accept(fixture.request(), 0, "old");
        fixture.deliver(7, 1, 0, "o.a", "x");
        fixture.lane().run(() -> fixture.stream().stop(false));
        fixture.lane().run(() -> fixture.store().note(new byte[0]));
        fixture.restart();
        fixture.accept(fixture.request(), 6, 1, "old");
        fixture.deliver(7, 1, 0, "o.a", "x");
        fixture.restart();

        fixture.reject(fixture.request(), 400, 10225, "consumer's stream identity does not match: new");
        fixture.accept(fixture.request(Duration.ofMillis(2_200)), 0, "new");
        fixture.deliver(6, 1, 2, "o.a", "w");
        fixture.deliver(7, 2, 1, "o.a", "x");
        fixture.deliver(8, 3, 0, "o.a", "y");

        assertThat(fixture.stored(2)).contains("|y|");
    }

    /** The work queue of such a server has removed the message by then. */
    @Test
    void shouldKeepTheFirstDeliveryOfAnOlderServer() {
        fixture.accept(fixture.request(), 0, "");
        fixture.deliver(7, 1, 0, "o.a", "x");
        fixture.restart();
        fixture.reject(fixture.request(), 412, 10185, "level");
        fixture.reject(fixture.request(Duration.ZERO), 412, 10185, "level");
        fixture.accept(fixture.request(Duration.ZERO), 6, 1, "");
        fixture.lane().advance(Duration.ofSeconds(3));

        fixture.deliver(9, 1, 0, "o.a", "y");

        assertThat(fixture.stored(2)).contains("|y|");
    }

    /** The last row would crash nats-server 2.9 if it were asked for a start time. */
    @ParameterizedTest
    @CsvSource({"file, 1970, true", "memory, 2026, true", "memory, 1970, false"})
    void shouldAskAnOldServerForATimeOnlyIfItCanSearchItsStream(String storage, int yearOfFirst, boolean asks) {
        var infos = fixture.lane().subscribe("$JS.API.STREAM.INFO.O");
        fixture.accept(fixture.request(), 0, "");
        fixture.deliver(7, 1, 0, "o.a", "x");
        fixture.restart();
        fixture.answer(fixture.request(), "", "{\"name\":\"n\",\"config\":{\"direct\":true}}");
        fixture.accept(fixture.request(Duration.ZERO), 6, 1, "");
        String first = fixture.consumer();

        String info = "{'config':{'storage':'%s'},'state':{'first_ts':'%s-01-01T00:00:00Z'}}";
        fixture.answer(
                infos.take().get(0), "", info.formatted(storage, yearOfFirst).replace('\'', '"'));

        assertThat(fixture.requests())
                .hasSize(asks ? 1 : 0)
                .allSatisfy(request ->
                        assertThat(request.payload()).contains("by_start_time").doesNotContain(first));
    }

    @Test
    void shouldUseANewNameIfAnOldServerStillHasTheLastConsumer() {
        fixture.reject(fixture.request(), 500, 10012, "start sequence can not be updated");

        fixture.request(Duration.ZERO);

        assertThat(fixture.consumer()).matches("JS_SRC_\\w{8}_\\w{8}");
    }

    @Test
    void shouldAskOlderServersForLessStepByStep() {
        fixture.reject(fixture.request(), 412, 10185, "level");
        Received four = fixture.request(Duration.ZERO);
        fixture.reject(four, 412, 10185, "level");
        Received none = fixture.request(Duration.ZERO);

        assertThat(four.headers()).isEqualTo("NATS/1.0\r\nNats-Required-Api-Level: 4\r\n\r\n");
        assertThat(none.headers()).isEmpty();
        assertThat(none.payload()).doesNotContain("sourcing");
    }

    @Test
    void shouldFollowConfiguration() {
        fixture.accept(fixture.request(), 0, "");
        fixture.deliver(1, 1, 1, "o.a", "x");
        String consumer = fixture.consumer();

        fixture.update(builder -> builder.sources(List.of(StreamSource.of("O"), StreamSource.of("P"))));
        assertThat(fixture.request().subject()).isEqualTo("$JS.API.CONSUMER.CREATE.P");
        fixture.update(builder -> builder.sources(List.of(StreamSource.of("P"))));

        assertThat(fixture.requests())
                .extracting(Received::subject)
                .containsExactly("$JS.API.CONSUMER.DELETE.O." + consumer);
        assertThat(fixture.lane().ask(() -> fixture.stream().sourceInfos()))
                .extracting(StreamSourceInfo::name)
                .containsExactly("P");
    }

    @Test
    void shouldMergeCounters() {
        startAnew(builder -> builder.sources(List.of(StreamSource.of("O"))).allowMsgCounter(true));
        fixture.accept(fixture.request(), 0, "");
        fixture.deliver(1, 1, 2, "c", "{\"val\":\"5\"}", "Nats-Incr: 5");
        fixture.deliver(2, 2, 1, "c", "{\"val\":\"7\"}", "Nats-Incr: 2");

        assertThat(fixture.stored(2)).contains("Nats-Counter-Sources: {\"O\":{\"c\":\"7\"}}", "|{\"val\":\"7\"}|");
    }

    @Test
    void shouldReportLagAndError() {
        assertThat(info().activeNanos()).isEqualTo(-1);
        fixture.accept(fixture.request(), 0, "");
        fixture.deliver(1, 1, 41, "o.a", "x");
        fixture.lane().advance(Duration.ofSeconds(2));

        assertThat(info().lag()).isEqualTo(40);
        assertThat(info().activeNanos()).isEqualTo(Duration.ofSeconds(2).toNanos());
        fixture.restart();
        fixture.reject(fixture.request(), 404, 10059, "stream not found");
        assertThat(Objects.requireNonNull(info().error()).errCode()).isEqualTo(10059);
    }
}
