package dev.natsbroker.broker.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import java.time.Instant;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** What a consumer's info says of the messages that it was due and will never acknowledge. */
@Tag("full")
class MissedMessagesTest extends ConsumerScenarioFixture {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            ,'max_msgs':2                      | max_msgs 7             | max_msgs 3
            ,'max_msgs':2,'storage':'memory'   | max_msgs 7             | max_msgs 3
            ,'max_msgs':2,'retention':'interest' | max_msgs 7           | max_msgs 3
            ,'max_bytes':70                    | max_bytes 7            | max_bytes 3
            ,'max_msgs_per_subject':1          | max_msgs_per_subject 7 | max_msgs_per_subject 4
            """)
    void shouldCountByLimitOnlyWhatAConsumerWasDue(String limit, String ofAll, String ofFiltered) {
        server.stream("S", limit);
        server.consumer("");
        server.consumer("S", "B", ",'filter_subject':'S.b'");
        server.consumer("S", "NONE", ",'filter_subject':'S.c'");
        server.consumer("S", "LATER", ",'deliver_policy':'by_start_sequence','opt_start_seq':9");
        server.publish("S.a", 1);
        server.work(1, 1, "+ACK");

        server.publish("S.a", 4);
        server.publish("S.b", 5);

        assertThat(server.missed()).isEqualTo(ofAll);
        assertThat(server.missed("S", "B")).isEqualTo(ofFiltered);
        assertThat(server.missed("S", "NONE")).isEmpty();
        assertThat(server.missed("S", "LATER")).isEqualTo(limit.contains("subject") ? "max_msgs_per_subject 1" : "");
    }

    @Test
    void shouldTellAgeFromTtlAndSayWhen() {
        server.stream("S", ",'max_age':60000000000,'allow_msg_ttl':true");
        server.consumer("");
        server.publishWith("S", "Nats-TTL: 5");
        server.publish("S", 1);
        server.pass(10);
        Await.until("the TTL", () -> server.missed().equals("msg_ttl 1"));
        server.publish("S", 1);

        server.pass(55);
        Await.until("the age", () -> server.missed().equals("max_age 1, msg_ttl 1"));
        server.pass(10);
        Await.until("the age", () -> server.missed().equals("max_age 2, msg_ttl 1"));

        JsonNode byAge = server.api("CONSUMER.INFO.S.C", "").at("/missed/0");
        assertThat(Instant.parse(byAge.path("first").asString())).isEqualTo(MonitoredBroker.START.plusSeconds(65));
        assertThat(Instant.parse(byAge.path("last").asString())).isEqualTo(MonitoredBroker.START.plusSeconds(75));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ",'filter_subjects':['S.a','S.b']"})
    void shouldCountPurgesDeletesAndRollUpsWithoutAFinding(String filter) {
        server.stream("S", ",'allow_rollup_hdrs':true");
        server.consumer(filter);
        server.publish("S.a", 5);
        server.work(1, 1, "+ACK");
        server.take();
        server.publish("S.b", 3);

        server.api("STREAM.PURGE.S", "{'filter':'S.a','keep':1}");
        server.api("STREAM.MSG.DELETE.S", "{'seq':6}");
        server.publishWith("S.b", "Nats-Rollup: sub");

        assertThat(server.missed()).isEqualTo("rollup 2, purge 3, delete 1");
        server.expectHealthy();
    }

    @Test
    void shouldCountOnlyTheLastOfEachSubjectForWhoAsksForThat() {
        server.stream("S", "");
        server.publish("S.a", 3);
        server.publish("S.b", 3);
        server.consumer(",'deliver_policy':'last_per_subject','filter_subject':'S.*'");

        server.update("S", ",'max_msgs':1");

        assertThat(server.missed()).isEqualTo("max_msgs 1");
    }

    @ParameterizedTest
    @CsvSource({"explicit, max_msgs 2", "all, max_msgs 1"})
    void shouldTakeBackWhatAClientAcknowledgesAfterItsRemoval(String policy, String left) {
        server.stream("S", ",'max_msgs':3");
        server.consumer(",'ack_policy':'" + policy + "'");
        server.publish("S", 3);
        IntStream.range(0, 3).forEach(job -> server.take());
        server.publish("S", 3);
        assertThat(server.missed()).isEqualTo("max_msgs 3");

        server.answer(2, "+ACK");
        server.answer(2, "+ACK");

        assertThat(server.missed()).isEqualTo(left);
    }

    @Test
    void shouldCountAJobThatWasGivenUpOnceAndOnlyWithoutADeadLetter() {
        server.stream("DEAD", "");
        server.stream("S", ",'max_msgs':2");
        server.consumer(",'max_deliver':1");
        server.consumer("S", "KEEPS", ",'max_deliver':1,'metadata':{'broker.dead_letter':'DEAD'}");
        server.publish("S", 2);
        for (int job = 1; job <= 2; job++) {
            server.take();
            server.client().request("$JS.API.CONSUMER.MSG.NEXT.S.KEEPS", "1");
        }
        server.pass(31);
        server.awaitLast("DEAD", 2);
        assertThat(server.missed()).isEqualTo("max_deliver 2");

        server.answer(2, "+ACK");
        server.publish("S", 2);

        assertThat(server.missed()).isEqualTo("max_deliver 1");
        assertThat(server.missed("S", "KEEPS")).isEmpty();
    }

    @Test
    void shouldCountNothingThatAWorkQueueRemovesOnItsAck() {
        server.stream("S", ",'retention':'workqueue','max_msgs':2");
        server.consumer("");
        server.publish("S", 3);

        server.work(2, 2, "+ACK");
        server.work(3, 3, "+TERM");

        assertThat(server.missed()).isEqualTo("max_msgs 1");
    }

    @Test
    void shouldKeepTheCountOverARestartAndAReset() {
        server.stream("S", ",'max_msgs':2");
        server.consumer("");
        server.publish("S", 5);
        JsonNode before = server.api("CONSUMER.INFO.S.C", "").path("missed");

        server.restartOn(disk);
        server.api("CONSUMER.RESET.S.C", "");

        assertThat(server.api("CONSUMER.INFO.S.C", "").path("missed")).isEqualTo(before);
        server.publish("S", 1);
        assertThat(server.missed()).isEqualTo("max_msgs 4");
    }

    /** Many publishes arrive at once and during the syncs, so that blocks are full, or are written in the middle of the lane's batches. */
    @ParameterizedTest
    @CsvSource({"3, true", "6, false", "9, true", "14, false"})
    void shouldNeitherLoseNorDoubleTheCountInACrash(int operations, boolean isPowerCut) {
        server.stream("S", ",'max_msgs':10");
        server.consumer(",'filter_subject':'S.a'");
        server.publish("S.a", 12);
        disk.takeImageAfter(operations, isPowerCut);
        String message = "PUB S.a unread 5000\r\n" + "x".repeat(5_000) + "\r\n";
        while (!disk.isImageTaken()) {
            server.client().send(message.repeat(500));
        }

        server.restartOn(disk.image(isPowerCut));

        long last = server.api("STREAM.INFO.S", "").at("/state/last_seq").asLong();
        assertThat(server.missed()).isEqualTo("max_msgs " + (last - 10));
    }
}
