package dev.natsbroker.broker.jetstream.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

class DelayedMessagesTest {
    @AutoClose("stop")
    private final CrashingServer server = new CrashingServer(1, false);

    DelayedMessagesTest() throws IOException {}

    private void create(String more) {
        server.insist("$JS.API.STREAM.CREATE.S", "{'name':'S','subjects':['s.>']," + more + "}");
    }

    private String publish(String delay, String header) {
        return server.insist("s.a", List.of("Nats-Schedule: @delay " + delay, header), "x", answer -> true)
                .payload();
    }

    private JsonNode stateAfter(Duration time) {
        server.run(time);
        return server.insist("$JS.API.STREAM.INFO.S", "{'subjects_filter':'s.>'}")
                .path("state");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'max_age':0                                       | 1s   | X: 1                      | set allow_msg_schedules
            'allow_msg_schedules':true,'max_age':60000000000  | 2m   | X: 1                      | max_age of 1m0s
            'allow_msg_schedules':true                        | soon | X: 1                      | neither a duration
            'allow_msg_schedules':true                        | 1s   | Nats-Rollup: all          | Nats-Rollup
            'allow_msg_schedules':true                        | 1s   | Nats-Schedule-Source: s.b | Nats-Schedule-Source
            """)
    void shouldSayWhyItCannotDelay(String config, String delay, String header, String reason) {
        create(config);

        assertThat(publish(delay, header)).contains("cannot be delayed", reason);
        assertThat(stateAfter(Duration.ZERO).path("last_seq").asInt()).isZero();
    }

    @Test
    void shouldStoreARepeatedPublishOnceAndTransformItsSubjectOnce() {
        create("'allow_msg_schedules':true,'subject_transform':{'src':'s.>','dest':'s.to.>'}");
        publish("2026-11-25T13:00:00Z", "Nats-Msg-Id: 1");
        publish("2026-11-25T13:00:00Z", "Nats-Msg-Id: 1");

        assertThat(stateAfter(Duration.ofMinutes(59)).has("subjects")).isFalse();
        assertThat(stateAfter(Duration.ofMinutes(2)).path("subjects")).hasToString("{\"s.to.a\":1}");
    }

    @Test
    void shouldBeginItsTimeToLiveWhenItIsDue() {
        create("'allow_msg_schedules':true,'allow_msg_ttl':true");
        publish("1m", "Nats-TTL: 10s");

        assertThat(stateAfter(Duration.ofSeconds(61)).has("subjects")).isTrue();
        assertThat(stateAfter(Duration.ofSeconds(11)).path("messages").asInt()).isZero();
    }

    @Test
    void shouldWaitWithoutInterestAndThenEnd() {
        create("'allow_msg_schedules':true,'retention':'interest'");
        publish("1m", "X: 1");
        server.insist("$JS.API.CONSUMER.CREATE.S.C", "{'stream_name':'S','config':{'durable_name':'C'}}");
        server.insist("$JS.API.CONSUMER.DELETE.S.C", "");

        assertThat(stateAfter(Duration.ofSeconds(30)).path("messages").asInt()).isOne();
        assertThat(stateAfter(Duration.ofSeconds(31)).path("messages").asInt()).isZero();
    }

    @Test
    void shouldNotDisplaceAnotherFromAFullStreamWhenItIsDue() {
        create("'allow_msg_schedules':true,'max_msgs':2");
        publish("2m", "X: 1");
        publish("1m", "X: 1");

        server.run(Duration.ofSeconds(61));

        assertThat(stateAfter(Duration.ofMinutes(1)).path("subjects")).hasToString("{\"s.a\":2}");
    }

    @Test
    void shouldStoreManyThatAreDueAtOnceWithoutAPause() {
        create("'allow_msg_schedules':true,'storage':'memory'");
        for (int i = 0; i < 1_100; i++) {
            publish("10m", "X: 1");
        }

        server.run(Duration.ofMinutes(11));

        assertThat(stateAfter(Duration.ofMillis(100)).path("subjects")).hasToString("{\"s.a\":1100}");
    }

    @Test
    void shouldNotBeTheLastMessageForAConsumer() {
        create("'allow_msg_schedules':true");
        server.insist("s.a", "last");
        publish("1m", "X: 1");

        server.insist(
                "$JS.API.CONSUMER.CREATE.S.C",
                "{'stream_name':'S','config':{'durable_name':'C','deliver_policy':'last'}}");

        assertThat(server.insist("$JS.API.CONSUMER.MSG.NEXT.S.C", "{'batch':1,'no_wait':true}", answer -> true)
                        .payload())
                .isEqualTo("last");
    }

    @Test
    void shouldBeCancelledByItsSequence() {
        create("'allow_msg_schedules':true");
        assertThat(publish("1m", "X: 1")).contains("\"seq\":1");

        server.insist("$JS.API.STREAM.MSG.DELETE.S", "{'seq':1,'no_erase':true}");

        assertThat(stateAfter(Duration.ofMinutes(2)).path("last_seq").asInt()).isOne();
    }
}
