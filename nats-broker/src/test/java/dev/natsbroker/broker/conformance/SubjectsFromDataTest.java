package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Subjects that come in headers or JSON have passed no decoder, and the server writes them into control lines. A blank or a line end in one
 * would forge operations, on a route for any account.
 */
class SubjectsFromDataTest {
    @AutoClose
    private TestServer server;

    @AutoClose
    private JetStreamWire client;

    @BeforeEach
    void start(@TempDir Path folder) {
        server = TestServer.start("jetstream { store_dir: '" + folder + "' }");
        client = new JetStreamWire(server);
        assumeTrue(server.hasManualClock());
    }

    @ParameterizedTest
    @ValueSource(strings = {"S.a b", "S.a\tb", "S.a\nPING", "S.a\rb"})
    void shouldRejectSuchATargetOfASchedule(String target) {
        client.stream("S", "'allow_msg_schedules':true");

        assertThat(client.publish(
                        "S.plan", "", "Nats-Schedule: @at 2030-01-01T00:00:00Z", "Nats-Schedule-Target: " + target))
                .contains("target is invalid");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'subjects':['t'],'republish':{'src':'t','dest':'BAD'}",
                "'subjects':['t.*'],'republish':{'src':'t.*','dest':'BAD.{{wildcard(1)}}'}",
                "'subjects':['t'],'subject_transform':{'src':'t','dest':'BAD'}",
                "'sources':[{'name':'O','subject_transforms':[{'src':'t','dest':'BAD'}]}]",
                "'sources':[{'name':'O','filter_subject':'BAD'}]",
                "'sources':[{'name':'O','subject_transforms':[{'src':'BAD','dest':'t'}]}]",
                "'sources':[{'name':'O','external':{'api':'BAD'}}]",
                "'sources':[{'name':'O','external':{'api':'a','deliver':'BAD'}}]",
                "'mirror':{'name':'O','filter_subject':'BAD'}",
                "'mirror':{'name':'O','external':{'api':'BAD'}}",
                "'mirror':{'name':'BAD','external':{'api':'a'}}",
                "'mirror':{'name':'O','external':{'api':'a','deliver':'BAD'}}"
            })
    void shouldRejectOneInAStream(String fields) {
        for (String bad : List.of("a b", "a\\r\\nPING")) {
            assertThat(client.api("STREAM.CREATE.T", "{'name':'T'," + fields.replace("BAD", bad) + "}"))
                    .as(bad)
                    .contains("\"error\"");
        }
    }

    /** Makes a mirror of an origin that the client plays, and answers its request for a consumer. */
    private void playOrigin(String deliverSubject) {
        int requests = client.listen("origin.CONSUMER.CREATE.>");
        client.api(
                "STREAM.CREATE.M", "{'name':'M','storage':'memory','mirror':{'name':'O','external':{'api':'origin'}}}");
        server.advance(Duration.ofSeconds(1));
        client.post(
                client.next(requests).reply(), "{'name':'c','config':{'deliver_subject':'" + deliverSubject + "'}}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a b", "a\\r\\nPING", "a..b", ""})
    void shouldNotSubscribeToOneThatAnOriginNames(String subject) {
        playOrigin(subject);

        assertThat(client.api("STREAM.INFO.M", "")).contains("invalid consumer create response");
    }

    @Test
    void shouldNotPublishToOneThatAHeartbeatNames() {
        playOrigin("deliveries");
        client.api("STREAM.INFO.M", "");
        int replies = client.listen("$JS.FC.*");

        for (String subject : List.of("$JS.FC.a b", "$JS.FC.a\nPING", "$JS.FC.marker")) {
            String block = "NATS/1.0 100 Idle Heartbeat\r\nNats-Consumer-Stalled: " + subject + "\r\n\r\n";
            client.raw("HPUB deliveries " + block.length() + ' ' + block.length() + "\r\n" + block + "\r\n");
        }

        assertThat(client.next(replies).subject()).isEqualTo("$JS.FC.marker");
    }
}
