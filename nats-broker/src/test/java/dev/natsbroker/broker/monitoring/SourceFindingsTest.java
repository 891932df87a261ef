package dev.natsbroker.broker.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Causes the findings of mirrors and sources, follows their remedies, and ends healthy. */
@Tag("full")
class SourceFindingsTest extends ConsumerScenarioFixture {

    @Test
    void shouldFindAMirrorWithoutOrigin() {
        server.stream("M", ",'mirror':{'name':'S'}");
        server.pass(31);
        server.expectRemedy("Create the origin", "problem source_failing");

        server.stream("S", "");
        server.publish("S", 1);
        server.awaitLast("M", 1);
        server.expectHealthy();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            ,'max_msg_size':1                                                        | Raise the size limit
            ,'max_msgs_per_subject':1,'discard':'new','discard_new_per_subject':true | Raise the limit
            """)
    void shouldFindASourceWhoseStreamRejectsTheNextMessage(String limit, String remedy) {
        String sources = ",'sources':[{'name':'S'}]";
        server.stream("S", "");
        server.client().send("PUB S 2\r\nxx\r\n".repeat(2));
        server.stream("M", sources + limit);
        awaitFinding(remedy);

        server.update("M", sources);
        server.awaitLast("M", 2);
        server.pass(15 * 60);
        awaitFinding("\"ok\"");
    }

    private void awaitFinding(String text) {
        Await.until(text, () -> {
            server.pass(1);
            return server.broker().get("/findingsz").body().contains(text);
        });
    }

    /** A rate limit of the consumer stands for a slow network. */
    @Test
    void shouldFindAMirrorThatLags() {
        String link =
                ",'ack_policy':'flow_control','deliver_subject':'link','flow_control':true,'idle_heartbeat':1000000000";
        server.stream("S", ",'storage':'memory','max_msg_size':10");
        server.client().send("PUB S 1\r\nx\r\n".repeat(10_200));
        server.consumer(link + ",'rate_limit_bps':800");
        server.stream("M", ",'mirror':{'name':'S','consumer':{'name':'C','deliver_subject':'link'}}");
        awaitFinding("check the network");

        server.consumer(link);
        server.awaitLast("M", 10_200);
        awaitFinding("\"ok\"");
    }

    @Test
    void shouldFindWhatAnOriginRemovesBeforeItsMirrorHasCopiedIt() {
        server.stream("S", ",'max_msgs':1");
        server.stream("M", ",'mirror':{'name':'S'}");
        server.publish("S", 1);
        server.awaitLast("M", 1);
        server.client().send("PUB S 1\r\nx\r\n".repeat(500));
        assertThat(server.expect("warning source_missed").toString())
                .contains("Stream S has removed", "Raise the stream's max_msgs");

        server.update("S", ",'max_msgs':1000");
        server.client().send("PUB S 1\r\nx\r\n".repeat(500));
        server.awaitLast("M", 1_001);
        server.pass(15 * 60);
        awaitFinding("\"ok\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {",'mirror':{'name':'S'}", ",'sources':[{'name':'S'}]"})
    void shouldFindWhatAnOriginHasRemovedDuringAnInterruption(String origin) {
        server.stream("S", ",'max_msgs':2");
        server.stream("M", origin);
        server.publish("S", 1);
        server.awaitLast("M", 1);
        server.restartOn(disk); // it connects again only when the clock moves
        server.publish("S", 5);
        awaitFinding(
                "The origin has removed up to 3 messages by a limit or a purge while this stream was not connected to it.");
        awaitFinding("Raise the limits of the origin");

        server.update("S", ",'max_msgs':100");
        server.pass(15 * 60);
        awaitFinding("\"ok\"");
    }

    @Test
    void shouldNotCountWhatTheConsumersMissThatAMirrorHasLeftBehind() {
        server.stream("S", ",'max_msgs_per_subject':1");
        server.stream("M", ",'mirror':{'name':'S'}");
        server.publish("S", 1);
        server.awaitLast("M", 1);
        server.restartOn(disk);

        for (int last = 2; last <= 3; last++) {
            server.publish("S", 1);
            server.awaitLast("M", last);
        }

        server.expectHealthy();
    }

    @Test
    void shouldFindAMirrorWhoseOriginWasCreatedAgain() {
        server.stream("S", "");
        server.stream("M", ",'mirror':{'name':'S'}");
        server.publish("S", 2);
        server.awaitLast("M", 2);
        server.api("STREAM.DELETE.S", "");
        server.stream("S", "");
        server.publish("S", 3);
        awaitFinding("delete it and create it again");

        server.api("STREAM.DELETE.M", "");
        server.stream("M", ",'mirror':{'name':'S'}");

        server.awaitLast("M", 3);
        awaitFinding("\"ok\"");
    }

    @Test
    void shouldSourceAllOfANewOriginThroughAConfiguredConsumer() {
        for (int round = 1; round <= 2; round++) {
            server.stream("S", ",'retention':'workqueue'");
            server.consumer(
                    ",'ack_policy':'flow_control','deliver_subject':'link','flow_control':true,'idle_heartbeat':1000000000");
            server.stream("M", ",'sources':[{'name':'S','consumer':{'name':'C','deliver_subject':'link'}}]");

            server.publish("S", 3);

            server.awaitLast("M", 3L * round);
            server.api("STREAM.DELETE.S", "");
        }
    }

    @Test
    void shouldNotTakeALongHeartbeatForSilence() {
        server.stream("S", "");
        server.consumer(",'ack_policy':'flow_control','deliver_subject':'link','idle_heartbeat':60000000000");
        server.stream("M", ",'mirror':{'name':'S','consumer':{'name':'C','deliver_subject':'link'}}");
        server.publish("S", 1);
        server.awaitLast("M", 1);

        for (int seconds = 0; seconds < 50; seconds += 5) {
            server.pass(5);
            assertThat(server.broker().get("/findingsz").body()).doesNotContain("source_failing");
        }
    }
}
