package dev.natsbroker.broker.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.monitoring.refusals.Counted;
import dev.natsbroker.broker.refusal.Refusal;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.Await;
import java.time.Instant;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Causes the findings of consumers and dead letters, follows their remedies, and ends healthy. */
@Tag("full")
class ConsumerFindingsTest extends ConsumerScenarioFixture {

    private static final String DEAD_LETTERS = ",'metadata':{'broker.dead_letter':'DEAD'}";
    private static final int HOUR = 3_600;

    @Test
    void shouldFindAConsumerThatTerminatesAllItsJobsUntilJobsSucceed() {
        server.jobs(50, "");
        server.work(1, 50, "+TERM");
        server.pass(60);

        JsonNode finding = server.expect("problem consumer_failing");
        assertThat(finding.path("title").asString()).isEqualTo("Consumer C of S fails all its messages");
        assertThat(finding.path("cause").asString()).startsWith("The last 50 messages were terminated");
        assertThat(Instant.parse(finding.path("since").asString())).isEqualTo(MonitoredBroker.START);
        assertThat(server.broker().get("/healthz").statusCode()).isEqualTo(200);

        server.publish("S", 40);
        server.work(51, 51, "+ACK");
        server.expectRemedy("when messages succeed", "warning consumer_failing");
        server.work(52, 90, "+ACK");
        server.expectHealthy();
    }

    @Test
    void shouldFindAConsumerThatHasExhaustedAllItsJobsAlsoAfterARestart() {
        server.jobs(5, ",'max_deliver':1");
        IntStream.range(0, 5).forEach(job -> server.take());
        server.pass(31);
        server.expect("problem consumer_failing");
        server.pass(1);
        Counted.assertCounted(server.broker().view().refusals(), RefusalCause.MESSAGE_GIVEN_UP);
        server.restartOn(disk);
        server.expect("problem consumer_failing");

        server.publish("S", 1);
        server.work(6, 6, "+ACK");
        server.expectRemedy("ends 15 minutes after", "warning consumer_gave_up");
        server.pass(16 * 60);
        server.expectHealthy();
    }

    @ParameterizedTest
    @ValueSource(strings = {"reset the consumer to sequence 1", "delete the jobs"})
    void shouldFindAJobThatAWorkQueueKeepsAfterItWasGivenUp(String remedy) {
        server.stream("S", ",'retention':'workqueue'");
        server.consumer(",'max_deliver':1");
        server.publish("S", 3);
        server.work(1, 1, "+ACK");
        server.work(2, 2, "-NAK");
        server.work(3, 3, "+ACK");
        server.pass(HOUR);
        server.expectRemedy(remedy, "warning consumer_gave_up");

        if (remedy.startsWith("reset")) {
            server.api("CONSUMER.RESET.S.C", "{'seq':1}");
            server.work(2, 2, "+ACK");
            assertThat(server.broker().json("/jsz?consumers=true").findValues("num_missed"))
                    .allMatch(missed -> missed.asLong() == 0);
        } else {
            server.api("STREAM.MSG.DELETE.S", "{'seq':2}");
        }
        server.expectHealthy();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Create a consumer", "purge them"})
    void shouldFindJobsThatNoConsumerTakes(String remedy) {
        server.stream("S", ",'retention':'workqueue'");
        server.consumer("S", "A", ",'filter_subject':'S.a'");
        server.publish("S.b", 2);
        server.expectHealthy();
        server.pass(31);
        assertThat(server.expect("warning jobs_unclaimed").toString()).contains("holds 2 jobs", remedy);

        if (remedy.startsWith("Create")) {
            server.consumer(",'filter_subject':'S.b'");
        } else {
            server.api("STREAM.PURGE.S", "{'filter':'S.b'}");
        }
        server.expectHealthy();
    }

    @Test
    void shouldNotTakeAScheduleForAJob() {
        server.stream("S", ",'retention':'workqueue','allow_msg_schedules':true");
        server.consumer(",'filter_subject':'S.due'");
        String headers = "NATS/1.0\r\nNats-Schedule: @every 1h\r\nNats-Schedule-Target: S.due\r\n\r\n";
        try (WireClient planner = server.broker().connect(",\"headers\":true")) {
            planner.send("HPUB S.plan %d %<d\r\n%s\r\n".formatted(headers.length(), headers));
        }
        server.publish("S.b", 1);
        server.pass(31);

        assertThat(server.expect("warning jobs_unclaimed").toString()).contains("holds 1 job ");
    }

    @Test
    void shouldFindAConsumerThatLosesMessagesToALimit() {
        server.stream("S", ",'max_msgs':2");
        server.consumer("");
        server.publish("S", 5);
        server.work(4, 5, "+ACK");
        assertThat(server.expect("problem consumer_missed").toString())
                .contains("has missed 3 messages", "Raise the stream's max_msgs", "ends 15 minutes after");
        server.pass(1);
        Refusal counted = Counted.assertCounted(server.broker().view().refusals(), RefusalCause.MESSAGE_MISSED);
        assertThat(counted.count()).isEqualTo(3);
        assertThat(server.broker().logLines())
                .anyMatch(line -> line.endsWith("> C' has missed 3 messages that a limit removed (max_msgs)"));

        server.update("S", ",'max_msgs':100");
        server.publish("S", 5);
        server.work(6, 10, "+ACK");
        server.pass(15 * 60);
        server.expectHealthy();
    }

    @Test
    void shouldNotBlameAConsumerThatFinishesAMessageAfterItsRemoval() {
        server.stream("S", ",'max_msgs':1");
        server.consumer("");
        server.publish("S", 1);
        server.take();
        server.publish("S", 1);

        server.answer(1, "+ACK");

        server.expectHealthy();
    }

    @Test
    void shouldFindNothingWhereValuesAreMeantToBeOverwritten() {
        server.stream("CACHE", ",'max_msgs':1");
        server.stream("KV_B", ",'max_msgs_per_subject':1,'discard':'new'");
        server.consumer("KV_B", "WATCHER", ",'ack_policy':'none'");
        server.stream("S", ",'max_msgs_per_subject':1");
        server.consumer(",'deliver_policy':'last_per_subject','filter_subject':'S.*'");

        server.publish("CACHE", 3);
        server.publish("KV_B.key", 3);
        server.publish("S.a", 3);

        assertThat(server.missed("KV_B", "WATCHER")).isEqualTo("max_msgs_per_subject 2");
        server.pass(1);
        assertThat(server.broker().view().refusals().total(RefusalCause.MESSAGE_MISSED))
                .isZero();
        server.expectHealthy();
    }

    @ParameterizedTest
    @ValueSource(strings = {"redrive", "delete them"})
    void shouldFindDeadLetters(String remedy) {
        server.stream("DEAD", "");
        server.jobs(1, DEAD_LETTERS);
        server.work(1, 1, "+TERM");
        server.expectRemedy(remedy, "warning dead_letters");

        if (remedy.equals("redrive")) {
            server.ask("$BROKER.API.REDRIVE.START.DEAD", "");
            server.work(1, 1, "+ACK");
            Await.until("the end of the redrive", () -> {
                server.pass(1);
                return server.api("STREAM.INFO.DEAD", "").at("/state/messages").asInt() == 0;
            });
        } else {
            server.api("STREAM.PURGE.DEAD", "");
        }
        server.expectHealthy();
    }

    @Test
    void shouldFindTheConsumerOfDeadLettersWhoseStreamThisServerDoesNotLead() {
        server.stream("DEAD", "");
        server.jobs(1, DEAD_LETTERS);
        server.work(1, 1, "+TERM");
        server.awaitLast("DEAD", 1);
        server.expect("warning dead_letters");

        server.api("STREAM.DELETE.DEAD", "");
        server.expectRemedy("ends 15 minutes after", "warning dead_letters");
        server.pass(15 * 60);
        server.expectHealthy();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Create a stream", "make room"})
    void shouldFindDeadLettersThatNoStreamStores(String remedy) {
        if (remedy.equals("make room")) {
            server.stream("DEAD", ",'max_msgs_per_subject':1,'discard':'new','discard_new_per_subject':true");
            server.publish("DEAD", 1);
        }
        server.jobs(1, DEAD_LETTERS);
        server.take();
        server.client().send("PUB $JS.ACK.S.C.1.1.1.0.0 5\r\n+TERM\r\n");
        Await.until(
                "the finding", () -> server.broker().get("/findingsz").body().contains(remedy));

        if (remedy.equals("make room")) {
            server.update("DEAD", "");
        } else {
            server.stream("DEAD", "");
        }
        server.awaitLast("DEAD", remedy.equals("make room") ? 2 : 1);
        server.api("STREAM.PURGE.DEAD", "");
        server.pass(15 * 60);
        server.expectHealthy();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Start the application", "delete the consumer"})
    void shouldFindAConsumerWhoseApplicationHasStoppedInItsWork(String remedy) {
        server.jobs(3, "");
        server.work(1, 1, "+ACK");
        server.pass(29);
        server.expectHealthy();
        server.pass(2);
        assertThat(server.expect("problem consumer_no_client").toString())
                .contains("No client asks for its 2 messages.", remedy);

        if (remedy.startsWith("Start")) {
            server.work(2, 2, "+ACK");
        } else {
            server.api("CONSUMER.DELETE.S.C", "");
        }
        server.expectHealthy();
    }

    @Test
    void shouldFindAPushConsumerWithoutSubscriberUnlessItIsPaused() {
        server.jobs(1, ",'deliver_subject':'out'");
        server.pass(6);
        assertThat(server.expect("problem consumer_no_client").path("cause").asString())
                .contains("subscribes to out");

        server.api("CONSUMER.PAUSE.S.C", "{'pause_until':'2030-01-01T00:00:00Z'}");
        server.expectHealthy();
    }

    @Test
    void shouldLearnThePausesOfABatchJobAndFindItWhenItIsOverdue() {
        server.jobs(2, "");
        server.work(1, 2, "+ACK");
        server.publish("S", 2);
        server.pass(HOUR);
        server.expect("warning consumer_no_client");
        server.work(3, 4, "+ACK");

        for (int i = 0; i < 4; i++) {
            server.publish("S", 100);
            server.pass(HOUR / 2);
            server.expectHealthy();
        }

        server.pass(1);
        server.expect("problem consumer_no_client");
    }

    @Test
    void shouldNotTakeAServiceForABatchJob() {
        server.jobs(0, "");
        for (int i = 0; i < 50; i++) {
            server.client().send("PUB $JS.API.CONSUMER.MSG.NEXT.S.C unread 16\r\n{\"no_wait\":true}\r\n");
            server.api("CONSUMER.INFO.S.C", "");
            server.pass(20);
        }
        server.publish("S", 1);
        server.expectHealthy();

        server.pass(11);

        server.expect("problem consumer_no_client");
    }

    @Test
    void shouldFindAConsumerAtMaxAckPendingButNotOneThatSignalsProgress() {
        server.jobs(2, ",'max_ack_pending':1");
        server.take();
        for (int i = 0; i < 3; i++) {
            server.pass(20);
            server.answer(1, "+WPI");
        }
        server.expectHealthy();
        server.pass(31);
        server.take();
        server.expectRemedy("sends acks", "problem consumer_stalled");

        server.answer(1, "+ACK");
        server.expectHealthy();
    }

    @Test
    void shouldFindAKeyThatBlocksAllOthers() {
        String ordered =
                ",'max_ack_pending':2,'max_ack_pending_per_subject':[{'filter_subject':'S.*','wildcards':[1],'max_ack_pending':1}]";
        server.stream("DEAD", "");
        server.jobs(0, ordered);
        server.publish("S.a", 4);
        server.take();
        server.pass(31);
        server.take();
        server.client().send("SUB waiting 9\r\nPUB $JS.API.CONSUMER.MSG.NEXT.S.C waiting 1\r\n1\r\n");
        server.expectRemedy("Set max_deliver and dead letters", "problem consumer_stalled");

        server.client().send("UNSUB 9\r\n");
        server.consumer(ordered + DEAD_LETTERS + ",'max_deliver':2");
        server.answer(1, "-NAK");
        server.work(2, 4, "+ACK");
        server.api("STREAM.PURGE.DEAD", "");
        server.expectHealthy();
    }

    @Test
    void shouldFindAConsumerWhoseWorkTakesLongerThanItsAckWait() {
        server.jobs(1, "");
        server.take();
        server.pass(31);
        server.take();
        server.expectRemedy("Raise ack_wait", "problem consumer_redelivering");

        server.consumer(",'ack_wait':120000000000");
        server.pass(60);
        server.answer(1, "+ACK");
        server.expectHealthy();
    }

    @Test
    void shouldFindAMessageThatAlwaysFails() {
        server.jobs(1, "");
        IntStream.range(0, 10).forEach(delivery -> server.work(1, 1, "-NAK"));
        server.expectRemedy("set max_deliver", "warning consumer_redelivering");

        server.consumer(",'max_deliver':11");
        server.work(1, 1, "-NAK");
        server.pass(15 * 60);
        server.expectHealthy();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ",'max_deliver':1000"})
    void shouldNameAMessageThatAlwaysFailsBehindAPostponedOneUntilItIsSkipped(String limit) {
        server.jobs(2, limit);
        server.work(1, 1, "-NAK 24h");
        IntStream.range(0, 9).forEach(delivery -> server.work(2, 2, "-NAK"));
        server.expectHealthy();

        server.work(2, 2, "-NAK 1m");

        assertThat(server.expect("warning consumer_redelivering").toString())
                .contains("Message 2 is still unacknowledged after 10 deliveries", "terminate it");
        server.answer(2, "+TERM");
        server.expectHealthy();
    }

    @Test
    void shouldFindNothingInDelayedRetries() {
        server.jobs(1, "");
        for (int seconds : new int[] {1, 60, HOUR}) {
            server.take();
            server.expectHealthy();
            server.answer(1, "-NAK " + seconds + 's');
            server.pass(seconds - 1);
            server.expectHealthy();
            server.pass(1);
        }
    }

    @Test
    void shouldFindNothingInABackOffUntilItRepeatsItsLastStep() {
        server.jobs(1, ",'backoff':[1000000000,3600000000000]");
        server.take();
        server.pass(1);
        server.take();
        server.pass(HOUR - 1);
        server.expectHealthy();

        server.pass(1);
        server.take();

        server.expect("problem consumer_redelivering");
    }

    @Test
    void shouldWarnOfDelayedRetriesThatKeepOtherMessagesBack() {
        server.jobs(2, ",'max_ack_pending':1");
        server.work(1, 1, "-NAK 1h");
        server.pass(31);
        server.client().send("SUB waiting 9\r\nPUB $JS.API.CONSUMER.MSG.NEXT.S.C waiting 1\r\n1\r\n");
        server.expectRemedy("Raise max_ack_pending", "warning consumer_stalled");

        server.client().send("UNSUB 9\r\n");
        server.consumer(",'max_ack_pending':10");
        server.work(2, 2, "+ACK");
        server.expectHealthy();
    }

    @Test
    void shouldFindABacklogThatKeepsGrowingButNotABurst() {
        server.jobs(110, "");
        for (int job = 1; job <= 2; job++) {
            server.pass(30);
            server.work(job, job, "+ACK");
            server.expectHealthy();
            server.publish("S", 20);
        }
        server.pass(30);
        server.work(3, 3, "+ACK");
        server.expectRemedy("make them faster", "warning consumer_behind");

        server.work(4, 30, "+ACK");
        server.pass(30);
        server.expectHealthy();
    }
}
