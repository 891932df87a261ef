package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Where a consumer starts, and what it counts. */
class ConsumerPositionsTest extends JetStreamConformance {
    private static final String LAST_PER_SUBJECT = "'deliver_policy':'last_per_subject','ack_policy':'none'";

    /** A watcher of a bucket has the initial values when a message announces no more. */
    @ParameterizedTest
    @CsvSource({"1, 2 3 4", "3, 1 2 4", "4, 1 2 3"})
    void shouldNotCountAPurgedLastMessageOfASubject(int purged, String left) {
        assumeFalse(TestServer.isReference(), "nats-server stalls at the purged message");

        // given
        String stream = "KEYS" + purged;
        js.stream(stream, "");
        List.of(1, 2, 3, 4).forEach(key -> js.publish(stream + '.' + key, "" + key));
        js.consumer(stream, "watcher", LAST_PER_SUBJECT + ",'filter_subject':'" + stream + ".*'");

        // when
        js.api("STREAM.PURGE." + stream, "{'filter':'" + stream + '.' + purged + "'}");

        // then
        List<JetStreamWire.Message> messages = new ArrayList<>();
        for (int pending = 3; pending > 0; pending--) {
            assertThat(js.info(stream, "watcher").path("num_pending").asInt()).isEqualTo(pending);
            messages.add(js.fetch(stream, "watcher"));
        }
        assertThat(messages).extracting(JetStreamWire.Message::payload).containsExactly(left.split(" "));
        assertThat(messages).extracting(message -> message.token(8)).containsExactly("2", "1", "0");
    }

    @Test
    void shouldStartALastPerSubjectConsumerOfAnEmptyStreamAtItsFirstSequence() {
        js.stream("EMPTY", "'first_seq':7");

        JsonNode info = js.consumer("EMPTY", "C", LAST_PER_SUBJECT + ",'filter_subject':'EMPTY.a'");

        assertThat(info.at("/delivered/stream_seq").asInt()).isEqualTo(6);
    }

    /** The stream has a message on each of a, b, c and d. */
    @ParameterizedTest
    @CsvSource({"a c, 2000, 0, 2", "b c, 2000, 1, 2", "c, 2000, 2, 1", "d, 2000, 0, 1", "a b, 2200, 4, 0"})
    void shouldStartAtTheFirstMatchAfterTheStartTime(String keys, int year, int delivered, int pending) {
        String stream = "TIME" + keys.replace(" ", "");
        js.stream(stream, "");
        List.of("a", "b", "c", "d").forEach(key -> js.publish(stream + '.' + key, ""));
        String filters = keys.replaceAll("\\w", "'" + stream + ".$0'").replace(' ', ',');

        JsonNode info = js.consumer(
                stream,
                "C",
                "'deliver_policy':'by_start_time','opt_start_time':'%d-01-01T00:00:00Z','filter_subjects':[%s]"
                        .formatted(year, filters));

        assertThat(info.at("/delivered/stream_seq").asInt()).isEqualTo(delivered);
        assertThat(info.path("num_pending").asInt()).isEqualTo(pending);
    }

    @Test
    void shouldCountAMessageThatHadItsOnlyDeliveryAsRedeliveredOnceMoreAreAllowed() {
        js.stream("ONCE", "");
        js.publish("ONCE.a", "");
        js.consumer("ONCE", "C", "'max_deliver':1");
        js.ack(js.fetch("ONCE", "C"), "-NAK");
        until("the message is given up", () -> {
            js.next(js.pull("ONCE", "C", "{'no_wait':true}"));
            return js.info("ONCE", "C").path("num_ack_pending").asInt() == 0;
        });
        assertThat(js.info("ONCE", "C").path("num_redelivered").asInt()).isZero();

        JsonNode info = js.consumer("ONCE", "C", "'max_deliver':2");

        assertThat(info.path("num_redelivered").asInt()).isOne();
    }

    @Test
    void shouldRejectAnUpdateThatOverlapsInAWorkQueueBeforeAnyOtherFault() {
        js.stream("WORK", "'retention':'workqueue'");
        js.consumer("WORK", "A", "'filter_subject':'WORK.a'");
        js.consumer("WORK", "B", "'filter_subject':'WORK.b'");

        JsonNode response = js.apiJson(
                "CONSUMER.CREATE.WORK.A",
                "{'stream_name':'WORK','config':{'durable_name':'A','ack_policy':'all','filter_subject':'WORK.*'}}");

        assertThat(response.at("/error/err_code").asInt()).isEqualTo(10100);
    }
}
