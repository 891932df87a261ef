package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.TraceClient.DISABLED;
import static dev.natsbroker.broker.conformance.TraceClient.ONLY;
import static dev.natsbroker.broker.conformance.TraceClient.TRACED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.natsbroker.broker.json.GoJson;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.compression.SnappyFrameDecoder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** What one server reports on traced messages: the same as nats-server 2.15.1. */
class MessageTraceTest {
    private static final String SAMPLED = "traceparent: 00-4bf9-00f0-01";

    @AutoClose
    private final TestServer server = TestServer.start("""
        server_name: S
        accounts {
          A {
            users: [{ user: a, password: p },
              { user: d, password: p, permissions { publish { deny: secret }, subscribe { deny: w.secret } } }]
            msg_trace: reports
            mappings { old: new }
            exports: [{ stream: "news.>" }]
            imports: [{ service: { account: B, subject: open }, to: b.open }, { service: { account: B, subject: shut } }]
          }
          B {
            users: [{ user: b, password: p }]
            exports: [{ service: open, allow_trace: true }, { service: shut }]
            imports: [{ stream: { account: A, subject: news.open }, prefix: a, allow_trace: true },
              { stream: { account: A, subject: news.shut } }]
          }
          C { users: [{ user: c, password: p }], msg_trace { dest: reports, sampling: "50%" } }
        }
        """);

    @AutoClose
    private final TraceClient reports = new TraceClient(server, "a", "reports");

    @AutoClose
    private final TraceClient publisher = new TraceClient(server, "a", "own");

    @AutoClose
    private final TraceClient limited = new TraceClient(server, "d", "new", "new q", "w.*");

    @AutoClose
    private final TraceClient other = new TraceClient(server, "b", ">");

    /** Reports keep their order, so one that is not there before the next will not come. */
    private void expectNoReport() {
        publisher.publish("last", TRACED);
        assertThat(reports.events()).containsExactly("in kind=0 name=a acc=A subj=last");
    }

    @Test
    void shouldReportTheWayOfAMessage() {
        publisher.publish("old", "X: 1", TRACED, "X: 2");

        JsonNode report = reports.report();
        assertThat(report.at("/server/name").asString()).isEqualTo("S");
        assertThat(report.path("request"))
                .hasToString("{\"header\":{\"Nats-Trace-Dest\":[\"reports\"],\"X\":[\"1\",\"2\"]},\"msgsize\":50}");
        assertThat(TraceClient.events(report))
                .containsExactly(
                        "in kind=0 name=a acc=A subj=old",
                        "sm to=new",
                        "eg kind=0 name=d sub=new",
                        "eg kind=0 name=d sub=new queue=q");
        assertThat(limited.received()).contains("HMSG new 0 50 50", "HMSG new 1 50 50");
    }

    @ParameterizedTest
    @ValueSource(strings = {"true", "1", "ON"})
    void shouldNotDeliverWhatIsOnlyTraced(String value) {
        publisher.publish("w.1", TRACED, "Nats-Trace-Only: " + value);

        assertThat(reports.events()).endsWith("eg kind=0 name=d sub=w.*");
        assertThat(limited.received()).isEmpty();
    }

    @Test
    void shouldFindTheHeaderAtEveryPosition() {
        for (int length = 0; length < 40; length++) {
            publisher.publish("none", "Nats-Trace: " + "t".repeat(length), TRACED);

            assertThat(reports.events()).hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nats-trace-dest: reports",
                "X-" + TRACED,
                "Nats-Trace-Dest: ",
                DISABLED,
                "traceparent: 00-4bf9-00f0-00",
                "traceparent: 01"
            })
    void shouldDeliverWhatAsksForNoTrace(String header) {
        publisher.publish("w.1", header, ONLY);

        assertThat(limited.received()).contains(header);
        expectNoReport();
    }

    @Test
    void shouldSayWhyAMessageIsNotDelivered() {
        publisher.publish("own", TRACED);
        publisher.publish("w.secret", TRACED);
        limited.publish("secret", TRACED);

        assertThat(reports.events()).endsWith("eg kind=0 name=a sub=own error=Not delivered because of no echo");
        assertThat(reports.events())
                .endsWith("eg kind=0 name=d sub=w.* error=Not delivered because subscription denies this subject");
        assertThat(reports.events())
                .containsExactly(
                        "in kind=0 name=d acc=A subj=secret error=Permissions Violation for Publish to \"secret\"");
    }

    @Test
    void shouldRejectADestinationThatThePublisherMayNotPublishTo() {
        assertThat(limited.publish("own", "Nats-Trace-Dest: secret"))
                .containsExactly("-ERR 'Permissions Violation for Publish to \"secret\"'");
        assertThat(publisher.received()).isEmpty();
    }

    @Test
    void shouldNotReportToWhatIsNoSubject() {
        assumeFalse(TestServer.isReference());

        publisher.publish("none", "Nats-Trace-Dest: w.a b");
        publisher.publish("none", "Nats-Trace-Dest: w." + "x".repeat(5000));
        publisher.publish("none", "Nats-Trace-Dest: w.fine");

        assertThat(limited.next()).contains("w.fine");
    }

    @Test
    void shouldTraceAndDeliverWhatTraceContextHasSampled() {
        publisher.publish("b.open", "TraceParent: 00-4bf9-00f0-03", ONLY);

        assertThat(reports.events()).endsWith("eg kind=0 name=b acc=B sub=>");
        assertThat(other.received()).isNotEmpty();
    }

    @Test
    void shouldTraceTheShareThatTheAccountWants() {
        try (TraceClient sender = new TraceClient(server, "c");
                TraceClient receiver = new TraceClient(server, "c", "x");
                TraceClient watcher = new TraceClient(server, "c", "reports")) {
            sender.send(("HPUB x" + TraceClient.body(SAMPLED)).repeat(100));
            sender.publish("last", TRACED);

            int traced = 0;
            while (watcher.events().size() > 1) {
                traced++;
            }
            assertThat(traced).isBetween(1, 99);
            assertThat(receiver.received()).filteredOn(DISABLED::equals).hasSize(100 - traced);
        }
    }

    @Test
    void shouldFollowAStreamWhereTheImporterAllowsIt() {
        publisher.publish("news.open", TRACED);
        publisher.publish("news.shut", TRACED);

        assertThat(reports.events()).endsWith("se acc=B to=a.news.open", "eg kind=0 name=b acc=B sub=news.open");
        assertThat(reports.events()).endsWith("se acc=B to=news.shut");
        assertThat(other.received()).contains("HMSG a.news.open 0 38 38", "HMSG news.shut 0 38 38");
    }

    @Test
    void shouldFollowARequestWhereTheExporterAllowsIt() {
        publisher.publish("b.open", TRACED);
        assertThat(reports.events()).endsWith("si acc=B from=b.open to=open", "eg kind=0 name=b acc=B sub=>");
        assertThat(other.next()).contains("Nats-Trace-Dest: _R_.").doesNotContain(TRACED);

        publisher.publish("shut", TRACED);
        assertThat(reports.events()).endsWith("si acc=B from=shut to=shut");
        assertThat(other.next()).contains(DISABLED).doesNotContain(TRACED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"news.open", "news.shut", "b.open", "shut"})
    void shouldKeepFromOtherAccountsWhatIsOnlyTraced(String subject) {
        publisher.publish(subject, TRACED, ONLY);

        assertThat(other.received()).isEmpty();
    }

    @Test
    void shouldNotLetARequesterSayWhoItIs() {
        publisher.publish("shut", "Nats-Request-Info: {\"acc\":\"C\"}");

        assertThat(other.next()).containsOnlyOnce("Nats-Request-Info").contains("{\"acc\":\"A\"");
    }

    @Test
    void shouldCompressAReportWithGzip() throws IOException {
        publisher.publish("none", TRACED, "Accept-Encoding: gzip");

        byte[] report = new GZIPInputStream(new ByteArrayInputStream(compressed("gzip"))).readAllBytes();
        assertThat(TraceClient.events(GoJson.tree(report))).hasSize(1);
    }

    @Test
    void shouldCompressAReportOfSeveralChunksWithSnappy() {
        String value = "abcdefg".repeat(10_000);
        publisher.publish("none", TRACED, "Accept-Encoding: snappy", "X: " + value);

        EmbeddedChannel decoder = new EmbeddedChannel(new SnappyFrameDecoder(true));
        decoder.writeInbound(Unpooled.wrappedBuffer(compressed("snappy")));
        String report = decoder.inboundMessages().stream()
                .map(chunk -> ((ByteBuf) chunk).toString(StandardCharsets.UTF_8))
                .collect(Collectors.joining());
        decoder.finishAndReleaseAll();
        assertThat(report).contains(value).endsWith("}]}");
    }

    private byte[] compressed(String encoding) {
        String[] parts = reports.next().split("\r\n\r\n", 2);
        assertThat(parts[0]).endsWith("Content-Encoding: " + encoding);
        return parts[1].getBytes(StandardCharsets.ISO_8859_1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "5 | to be a string or a map",
                "\"a.*\" | Trace destination \"a.*\" is not valid",
                "{ dest: a, sampling: 0 } | sampling value 0 is invalid, needs to be [1..100]",
                "{ dest: a, sampling: x } | Invalid trace destination sampling value \"x\"",
                "{ to: a } | Unknown field \"to\""
            })
    void shouldRejectWrongOptions(String value, String error) {
        assertThatThrownBy(() -> TestServer.start("accounts { A { msg_trace: " + value + " } }"))
                .hasMessageContaining(error);
    }

    @Test
    void shouldSayWhatAStreamDoes(@TempDir Path store) {
        try (TestServer storing = TestServer.start(
                        "jetstream { store_dir: '" + store + "' }", "authorization { user: a, password: p }");
                JetStreamWire api = new JetStreamWire(storing, "\"user\":\"a\",\"pass\":\"p\",\"headers\":true");
                TraceClient sender = new TraceClient(storing, "a");
                TraceClient watcher = new TraceClient(storing, "a", "reports")) {
            api.stream(
                    "J",
                    "'subjects':['j'],'storage':'memory','allow_direct':true,'subject_transform':{'src':'j','dest':'k'}");
            api.stream("I", "'subjects':['i'],'storage':'memory','retention':'interest'");

            sender.publish("j", TRACED, ONLY, "Nats-Msg-Id: 1");
            assertThat(watcher.events()).endsWith("js stream=J subject=k");
            sender.publish("j", TRACED, "Nats-Msg-Id: 1");
            assertThat(watcher.events()).endsWith("js stream=J subject=k");
            sender.publish("j", TRACED, "Nats-Msg-Id: 1");
            assertThat(watcher.events()).endsWith("js stream=J error=msgid is duplicate");
            sender.publish("j", TRACED, "Nats-Expected-Stream: X");
            assertThat(watcher.events()).endsWith("js stream=J error=expected stream does not match");
            sender.publish("i", TRACED);
            assertThat(watcher.events()).endsWith("js stream=I subject=i nointerest=true");

            assertThat(api.state("J").path("messages").asInt()).isEqualTo(1);
            sender.send("PUB $JS.API.DIRECT.GET.J.k reports 0\r\n\r\n");
            assertThat(watcher.next()).contains(DISABLED).doesNotContain(TRACED);
        }
    }

    @Test
    void shouldSayWhyAStreamRefuses(@TempDir Path store) {
        Map<String, String> errors = Map.of(
                "Nats-Expected-Last-Sequence: 10",
                "error=last sequence mismatch: 10 vs 1",
                "Nats-Expected-Last-Subject-Sequence: 9",
                "error=last sequence by subject mismatch: 9 vs 1",
                "Nats-Expected-Last-Msg-Id: z",
                "error=last msgid mismatch: \"z\" vs \"a\"",
                "Nats-TTL: 1s",
                "error=message TTL disabled",
                "Nats-Rollup: all",
                "error=rollup not permitted",
                "Nats-Incr: 1",
                "error=message counters is disabled (10168)",
                "Long: " + "x".repeat(300),
                "error=maximum payload exceeded",
                "Short: x",
                "subject=j error=maximum messages exceeded");
        try (TestServer storing = TestServer.start(
                        "jetstream { store_dir: '" + store + "' }", "authorization { user: a, password: p }");
                JetStreamWire api = new JetStreamWire(storing, "\"user\":\"a\",\"pass\":\"p\",\"headers\":true");
                TraceClient sender = new TraceClient(storing, "a");
                TraceClient watcher = new TraceClient(storing, "a", "reports")) {
            api.stream("J", "'subjects':['j'],'storage':'memory','max_msg_size':300,'max_msgs':1,'discard':'new'");
            sender.publish("j", TRACED, "Nats-Msg-Id: a");
            assertThat(watcher.events()).endsWith("js stream=J subject=j");

            errors.forEach((header, error) -> {
                sender.publish("j", TRACED, header);

                assertThat(watcher.events()).endsWith("js stream=J " + error);
            });
        }
    }

    @Test
    void shouldEndTheTraceOfAResponseWithItsAccount() {
        try (TraceClient requester = new TraceClient(server, "a", "news.shut");
                TraceClient service = new TraceClient(server, "b");
                TraceClient watcher = new TraceClient(server, "b", "reports", "news.shut")) {
            requester.send("PUB b.open news.shut 0\r\n\r\n");
            String reply = other.received().get(0).split(" ", -1)[3];

            service.publish(reply, TRACED);

            assertThat(requester.next()).contains(DISABLED);
            // The report is all that comes: a response is not exported as a stream.
            assertThat(watcher.events())
                    .contains("si acc=A from=" + reply + " to=news.shut")
                    .hasSize(3);
            assertThat(watcher.received()).isEmpty();
        }
    }
}
