package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.monitoring.refusals.Counted.assertCounted;
import static dev.natsbroker.broker.refusal.RefusalCause.CONDITION_NOT_MET;
import static dev.natsbroker.broker.refusal.RefusalCause.MESSAGE_INVALID;
import static dev.natsbroker.broker.refusal.RefusalCause.REQUEST_DECLINED;
import static dev.natsbroker.broker.refusal.RefusalCause.REQUEST_DROPPED;
import static dev.natsbroker.broker.refusal.RefusalCause.REQUEST_FAILED;
import static dev.natsbroker.broker.refusal.RefusalCause.REQUEST_LIMIT;
import static dev.natsbroker.broker.refusal.RefusalCause.SCHEDULE_FAILED;
import static dev.natsbroker.broker.refusal.RefusalCause.STORAGE_LIMIT;
import static dev.natsbroker.broker.refusal.RefusalCause.STREAM_BUSY;
import static dev.natsbroker.broker.refusal.RefusalCause.STREAM_FULL;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.monitoring.findings.Finding;
import dev.natsbroker.broker.monitoring.findings.FindingKind;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.Await;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What streams and the API refuse is counted, also when nobody waits for the response. */
@Tag("full")
class JetStreamRefusalsTest extends RefusalFixture {

    private JetStreamWire withStream(String fields) {
        start("");
        JetStreamWire wire = jetStream();
        createStream(wire, fields);
        return wire;
    }

    @Test
    void shouldFindAFullStreamThatDropsPublishesWithoutAReplySubject() {
        JetStreamWire wire = withStream("'max_msgs':1,'discard':'new'");
        repeat(3, () -> wire.post("S", "x"));
        assertThat(wire.publish("S", "x")).contains("maximum messages exceeded");
        wire.api("STREAM.UPDATE.S", "{'name':'S','subjects':['S'],'max_msgs':100,'discard':'new'}");
        assertThat(wire.publish("S", "x")).doesNotContain("error");

        Finding finding = expectFinding(assertCounted(refusals(), STREAM_FULL), FindingKind.MESSAGES_REFUSED);
        assertThat(finding.title()).isEqualTo("Stream S has refused 3 messages at its limits");
        expectHealthyLater();
    }

    @Test
    void shouldKeepAFindingOfWhatWasRefusedWhileTheStorageWasFull() {
        start("", "accounts { A { users: [{user: a, password: p}], jetstream { max_file: 1000 } } }");
        JetStreamWire wire = nats("a");
        createStream(wire, "");
        assertThat(wire.publish("S", "x".repeat(2000))).contains("10002");
        server.advance(Duration.ofMinutes(2));

        expectFinding(assertCounted(refusals(), STORAGE_LIMIT), FindingKind.MESSAGES_REFUSED);
        expectHealthyLater();
    }

    @Test
    void shouldFindAMessageThatTheStreamDoesNotAllow() {
        withStream("'max_msg_size':1").publish("S", "xx");

        expectFinding(assertCounted(refusals(), MESSAGE_INVALID), FindingKind.MESSAGES_REFUSED);
    }

    @Test
    void shouldNotFindTheConflictsOfOptimisticUpdates() {
        JetStreamWire wire = withStream("'max_msgs_per_subject':1,'discard':'new','discard_new_per_subject':true");
        wire.publish("S", "x");
        repeat(10, () -> wire.publish("S", "x", "Nats-Expected-Last-Sequence: 7"));
        repeat(10, () -> wire.publish("S", "x"));

        assertCounted(refusals(), CONDITION_NOT_MET);
        assertThat(refusals().total(CONDITION_NOT_MET)).isEqualTo(20);
        expectHealthy();
    }

    @Test
    void shouldCountWhatAFullQueueDrops() {
        server = keep(EmbeddedServer.start(conf("").replace("jetstream {", "jetstream { max_buffered_msgs: 1,")));
        JetStreamWire wire = jetStream();
        createStream(wire, "");
        wire.consumer("S", "C", "");

        wire.raw("PUB S 0\r\n\r\n".repeat(100));
        assertCounted(refusals(), STREAM_BUSY);
        wire.raw("PUB $JS.ACK.S.C.1.1.1.0.0 0\r\n\r\n".repeat(100));
        assertThat(assertCounted(refusals(), REQUEST_DROPPED).text()).contains("$JS.ACK.S.C");
    }

    @Test
    void shouldCountAScheduleWhoseMessageIsRejected() {
        JetStreamWire wire = withStream("'allow_msg_schedules':true");
        // The subject of the schedule becomes a header of its message, for which there is no room.
        assertThat(wire.publish(
                        "S." + "p".repeat(300),
                        "",
                        "Nats-Schedule: @every 1s",
                        "Nats-Schedule-Target: S.due",
                        "A: " + "x".repeat(65_300)))
                .doesNotContain("error");
        Await.until("the schedule", () -> {
            server.advance(Duration.ofSeconds(1));
            return refusals().total(SCHEDULE_FAILED) > 0;
        });

        assertCounted(refusals(), SCHEDULE_FAILED);
    }

    @Test
    void shouldNotFindQuestionsWhetherSomethingExists() {
        JetStreamWire wire = withStream("");
        repeat(10, () -> wire.api("STREAM.INFO.NONE", ""));
        repeat(10, () -> wire.api("STREAM.CREATE.S", "{'name':'S','max_msgs':1}"));

        assertCounted(refusals(), REQUEST_DECLINED);
        expectHealthy();
    }

    @Test
    void shouldFindAClientThatRepeatsInvalidRequests() {
        JetStreamWire wire = withStream("");
        wire.consumer("S", "C", "'max_batch':1");
        repeat(10, () -> wire.api("STREAM.CREATE.T", "{"));
        repeat(3, () -> wire.next(wire.pull("S", "C", "2")));
        repeat(3, () -> wire.ask("$JS.API.DIRECT.GET.S", "{"));

        expectFinding(assertCounted(refusals(), REQUEST_FAILED), FindingKind.REQUESTS_REFUSED);
        assertThat(refusals().total(REQUEST_FAILED)).isEqualTo(16);
    }

    @Test
    void shouldFindAConsumerThatCannotBeCreatedAtALimit() {
        JetStreamWire wire = withStream("'max_consumers':1");
        wire.consumer("S", "C", "");
        wire.api("CONSUMER.CREATE.S.D", "{'stream_name':'S','config':{'durable_name':'D'}}");
        expectFinding(assertCounted(refusals(), REQUEST_LIMIT), FindingKind.REQUESTS_REFUSED);

        wire.api("CONSUMER.DELETE.S.C", "");
        wire.consumer("S", "D", "");
        expectHealthyLater();
    }

    /** Each operation has at most one response, so the errors that the client sees and the counts must be equal. */
    @Test
    void shouldCountEachErrorThatAClientReceivesExactlyOnce() {
        start("", user("permissions { publish: {deny: secret}, subscribe: {deny: secret} }"));
        createStream(
                nats("a"), "'max_msgs':5,'discard':'new','max_msg_size':100,'allow_atomic':true,'allow_direct':true");
        nats("a").consumer("S", "C", "'max_batch':1");
        List<String> subjects = List.of(
                "S",
                "secret",
                "nobody",
                "$JS.API.STREAM.INFO.S",
                "$JS.API.STREAM.INFO.T",
                "$JS.API.STREAM.CREATE.S",
                "$JS.API.STREAM.PURGE.S",
                "$JS.API.STREAM.MSG.GET.S",
                "$JS.API.CONSUMER.CREATE.S.D",
                "$JS.API.CONSUMER.PAUSE.S.X",
                "$JS.API.STREAM.LEADER.STEPDOWN.S",
                "$JS.API.STREAM.SNAPSHOT.S");
        List<String> bodies = List.of("", "{", "{\"seq\":9}", "{\"name\":\"T\"}", "x".repeat(101));
        List<String> headers = List.of(
                "A: b",
                "Nats-TTL: 1s",
                "Nats-Rollup: all",
                "Nats-Expected-Stream: T",
                "Nats-Expected-Last-Sequence: 99",
                "Nats-Batch-Id: b",
                "Nats-Incr: +1",
                "Nats-Required-Api-Level: 99");
        RawClient client =
                client(USER, "\"headers\":true,\"no_responders\":true").send("SUB reply 1\r\n");
        long before = total();
        long errors = 0;

        for (String subject : subjects) {
            for (String body : bodies) {
                for (String header : headers) {
                    String block = "NATS/1.0\r\n" + header + "\r\n\r\n";
                    client.send("HPUB %s reply %d %d\r\n%s%s\r\n"
                            .formatted(subject, block.length(), block.length() + body.length(), block, body));
                    errors += isError(client) ? 1 : 0;
                    assertThat(total() - before)
                            .as("%s %s %s", subject, header, body)
                            .isEqualTo(errors);
                }
            }
        }
        assertThat(errors).isGreaterThan(300);
    }

    private static boolean isError(RawClient client) {
        String line = client.readLine();
        if (line.startsWith("-ERR")) {
            return true;
        }
        String[] words = line.strip().split(" ", -1);
        String body = new String(client.receive(Integer.parseInt(words[words.length - 1]) + 2), UTF_8);
        return body.startsWith("NATS/1.0 5") || body.contains("\"error\":");
    }

    private long total() {
        return Arrays.stream(RefusalCause.values()).mapToLong(refusals()::total).sum();
    }
}
