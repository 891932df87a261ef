package dev.natsbroker.broker.jetstream.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.journal.JournalOptions;
import dev.natsbroker.broker.jetstream.journal.SyncPolicy;
import dev.natsbroker.broker.jetstream.store.file.IndexSizes;
import dev.natsbroker.broker.jetstream.store.file.segment.FileStoreOptions;
import dev.natsbroker.broker.runtime.ManualClock;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Clients never see what a loss of power can still undo. The disk syncs only when it is asked to. */
class VisibleStateTest {
    private static final EngineLife.Shape SHAPE = new EngineLife.Shape(
            1,
            true,
            new JournalOptions(1 << 16, 4096, 1024, 4, 1, SyncPolicy.ALWAYS, Duration.ofSeconds(1)),
            new FileStoreOptions(4096, 1024, 1 << 16, 2, IndexSizes.TINY));

    private final ManualClock clock = new ManualClock(Instant.parse("2026-11-25T12:00:00Z"));
    private final List<EngineLife.Heard> heard = new ArrayList<>();
    private final SimulatedDisk disk = new SimulatedDisk(1);
    private final EngineLife server = new EngineLife(disk, clock, SHAPE, 1, heard::add);

    @BeforeEach
    void startWithOneMessageAndAConsumer() throws IOException {
        disk.createDirectories(EngineLife.STORE);
        disk.syncDirectory(EngineLife.STORE.getParent());
        server.start();
        server.listenToPushes();
        ask(
                "$JS.API.STREAM.CREATE.S",
                "{\"name\":\"S\",\"subjects\":[\"s.*\"],\"storage\":\"file\",\"allow_direct\":true}");
        ask("$JS.API.CONSUMER.CREATE.S.C", consumer("\"durable_name\":\"C\",\"name\":\"C\""));
        assertThat(ask("s.a", "1")).contains("\"seq\":1");
        clock.advance(Duration.ofSeconds(1));
        server.settle();
    }

    private static String consumer(String config) {
        return "{\"stream_name\":\"S\",\"config\":{\"ack_policy\":\"explicit\"," + config + "}}";
    }

    /** Asks, and lets everything happen that needs no sync. */
    private void send(String subject, String reply, String headers, String payload) {
        server.publish(subject, reply, headers, payload);
        server.moveLanes();
    }

    private List<String> answers(String reply) {
        return heard.stream()
                .filter(each -> each.subject().equals(reply))
                .map(each -> each.headers() + each.payload())
                .toList();
    }

    private String ask(String subject, String payload) {
        heard.clear();
        send(subject, "_R.1", "", payload);
        server.settle();
        return heard.isEmpty() ? "" : heard.get(0).headers() + heard.get(0).payload();
    }

    /** The answer to a question that must not come before the next sync. */
    private String askBeforeSync(String subject, String payload) {
        send(subject, "_R.asked", "", payload);
        assertThat(answers("_R.asked")).as(subject).isEmpty();
        server.settle();
        assertThat(answers("_R.asked")).as(subject).hasSize(1);
        return answers("_R.asked").get(0);
    }

    private void publishWithoutSync() {
        send("s.a", "_R.published", "NATS/1.0\r\nNats-Msg-Id: m\r\n\r\n", "2");
        assertThat(answers("_R.published")).isEmpty();
    }

    @Test
    void shouldNotShowANewMessageInInfos() {
        publishWithoutSync();
        assertThat(askBeforeSync("$JS.API.STREAM.INFO.S", "")).contains("\"messages\":2");
    }

    @Test
    void shouldNotShowANewMessageInALostInfo() {
        publishWithoutSync();
        disk.failForce(1);
        assertThat(askBeforeSync("$JS.API.STREAM.INFO.S", "")).contains("\"err_code\":10077");
    }

    @Test
    void shouldNotShowANewMessageInTheListOfStreams() {
        publishWithoutSync();
        assertThat(askBeforeSync("$JS.API.STREAM.LIST", "")).contains("\"messages\":2");
    }

    @Test
    void shouldNotShowANewMessageInTheInfoOfAConsumer() {
        publishWithoutSync();
        assertThat(askBeforeSync("$JS.API.CONSUMER.INFO.S.C", "")).contains("\"num_pending\":2");
    }

    @Test
    void shouldNotShowANewDeliveryInTheInfoOfAConsumer() {
        send("$JS.API.CONSUMER.MSG.NEXT.S.C", "_R.pulled", "", "1");
        assertThat(askBeforeSync("$JS.API.CONSUMER.INFO.S.C", "")).contains("\"num_ack_pending\":1");
    }

    @Test
    void shouldNotShowANewConsumer() {
        send("$JS.API.CONSUMER.CREATE.S.D", "_R.created", "", consumer("\"durable_name\":\"D\",\"name\":\"D\""));
        assertThat(answers("_R.created")).isEmpty();
        assertThat(askBeforeSync("$JS.API.CONSUMER.NAMES.S", "")).contains("\"D\"");
    }

    @Test
    void shouldNotShowThatAConsumerIsDeleted() {
        send("$JS.API.CONSUMER.DELETE.S.C", "_R.deleted", "", "");
        assertThat(answers("_R.deleted")).isEmpty();
        assertThat(askBeforeSync("$JS.API.CONSUMER.INFO.S.C", "")).contains("\"err_code\":10014");
    }

    @Test
    void shouldNotShowANewStreamInTheNames() {
        send("$JS.API.STREAM.CREATE.T", "_R.created", "", "{\"name\":\"T\",\"subjects\":[\"t\"],\"storage\":\"file\"}");
        assertThat(askBeforeSync("$JS.API.STREAM.NAMES", "")).contains("\"T\"");
    }

    @Test
    void shouldNotSayThatAStreamIsMissingWhileStreamsAreChanged() {
        send("$JS.API.STREAM.CREATE.T", "_R.created", "", "{\"name\":\"T\",\"subjects\":[\"t\"],\"storage\":\"file\"}");
        assertThat(askBeforeSync("$JS.API.STREAM.INFO.NONE", "")).contains("\"err_code\":10059");
    }

    @Test
    void shouldNotShowANewMessageToWhoeverGetsIt() {
        publishWithoutSync();
        send("$JS.API.DIRECT.GET.S.s.a", "_R.direct", "", "");
        send("$JS.API.DIRECT.GET.S", "_R.batch", "", "{\"seq\":1,\"batch\":10}");
        assertThat(answers("_R.direct")).isEmpty();
        assertThat(answers("_R.batch")).isEmpty();

        assertThat(askBeforeSync("$JS.API.STREAM.MSG.GET.S", "{\"last_by_subj\":\"s.a\"}"))
                .contains("\"seq\":2");

        assertThat(answers("_R.direct")).singleElement().asString().contains("Nats-Sequence: 2");
        assertThat(answers("_R.batch")).hasSize(3);
    }

    @Test
    void shouldNotShowThatAMessageIsDeleted() {
        ask("s.a", "2");
        send("$JS.API.STREAM.MSG.DELETE.S", "_R.deleted", "", "{\"seq\":2}");
        send("$JS.API.DIRECT.GET.S.s.a", "_R.direct", "", "");
        send("$JS.API.DIRECT.GET.S", "_R.sequence", "", "{\"seq\":2}");
        assertThat(answers("_R.direct")).isEmpty();
        assertThat(answers("_R.sequence")).isEmpty();

        assertThat(askBeforeSync("$JS.API.STREAM.MSG.GET.S", "{\"seq\":2}")).contains("\"err_code\":10037");

        assertThat(answers("_R.direct")).singleElement().asString().contains("Nats-Sequence: 1");
        assertThat(answers("_R.sequence")).singleElement().asString().contains("404");
    }

    @Test
    void shouldNotAnswerADuplicateBeforeTheOriginal() {
        publishWithoutSync();
        send("s.a", "_R.again", "NATS/1.0\r\nNats-Msg-Id: m\r\n\r\n", "2");
        assertThat(answers("_R.again")).isEmpty();

        server.settle();

        assertThat(answers("_R.again")).singleElement().asString().contains("\"seq\":2", "\"duplicate\": true");
    }

    @Test
    void shouldNotDeliverANewMessage() {
        ask(
                "$JS.API.CONSUMER.CREATE.S.P",
                consumer("\"name\":\"P\",\"deliver_subject\":\"_P.1\",\"deliver_policy\":\"new\""));
        publishWithoutSync();
        assertThat(answers("s.a")).isEmpty(); // deliveries show the subject of the message

        server.settle();

        assertThat(answers("s.a")).hasSize(1);
    }

    @Test
    void shouldNotSyncForQuestionsAboutAnIdleStream() {
        long before = disk.operations();
        for (String question : List.of(
                "STREAM.INFO.S",
                "STREAM.LIST",
                "STREAM.NAMES",
                "CONSUMER.INFO.S.C",
                "CONSUMER.LIST.S",
                "DIRECT.GET.S.s.a",
                "DIRECT.GET.S.s.b")) {
            heard.clear();
            send("$JS.API." + question, "_R.1", "", "");
            assertThat(heard).as(question).hasSize(1);
        }
        clock.advance(Duration.ofSeconds(1));
        server.settle();

        assertThat(disk.operations()).isEqualTo(before);
    }
}
