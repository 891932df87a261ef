package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.natsbroker.broker.jetstream.api.archive.ArchiveEntry;
import dev.natsbroker.broker.jetstream.api.archive.ArchiveWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** An archive is a client's input: a restore gets no more than a publisher or a request for a consumer would. */
class RestoreLimitsTest {
    private static final int PIECE = 8 << 10;

    @TempDir
    private Path folder;

    @AutoClose
    private TestServer server;

    @AutoClose
    private RawClient sender;

    @AutoClose
    private JetStreamWire client;

    private void start(String serverLimits, String accountLimits) {
        server = TestServer.start(
                "max_payload: 16KB",
                "jetstream { store_dir: '" + folder.resolve("store") + "'\n" + serverLimits + " }",
                "accounts { A { jetstream { max_streams: 10, " + accountLimits
                        + " }, users: [{user: a, password: a}] } }",
                "no_auth_user: a");
        client = new JetStreamWire(server);
        sender = server.connect().answeringPings().send("SUB answers 1\r\n");
    }

    private static byte[] bytes(String text) {
        return JetStreamWire.quoted(text).getBytes(StandardCharsets.UTF_8);
    }

    private static ArchiveEntry message(long sequence, String subject, int size) {
        return new ArchiveEntry(bytes(subject), 1_700_000_000_000_000_000L, sequence, new byte[0], new byte[size]);
    }

    private static List<ArchiveEntry> kibibytes(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(i -> message(i, "S.a", 1024))
                .toList();
    }

    private static ArchiveEntry consumer(String name, String fields) {
        return ArchiveEntry.file(
                ArchiveEntry.CONSUMERS + name,
                1,
                bytes("{'config':{'durable_name':'" + name + "','name':'" + name + "','ack_policy':'explicit'" + fields
                        + "},'state':{'delivered':{'consumer_seq':0,'stream_seq':0},"
                        + "'ack_floor':{'consumer_seq':0,'stream_seq':0}}}"));
    }

    private String restore(String storage, List<ArchiveEntry> entries) {
        return restoreWith("'storage':'" + storage + "'", entries);
    }

    /** Restores the stream S from an archive whose state claims no bytes; returns the last answer. */
    private String restoreWith(String fields, List<ArchiveEntry> entries) {
        ArchiveWriter archive = new ArchiveWriter();
        long consumers = entries.stream().filter(entry -> !entry.isMessage()).count();
        archive.add(
                ArchiveEntry.file(ArchiveEntry.STATE, 1, bytes("{'first_seq':1,'consumer_count':" + consumers + "}")));
        entries.forEach(archive::add);
        archive.end();
        byte[] all = archive.take();
        String subject = client.apiJson("STREAM.RESTORE.S", "{'config':{'name':'S','subjects':['S.>']," + fields + "}}")
                .path("deliver_subject")
                .asString();
        for (int at = 0; at < all.length; at += PIECE) {
            String answer = send(subject, Arrays.copyOfRange(all, at, Math.min(all.length, at + PIECE)));
            if (!answer.isEmpty()) {
                return answer;
            }
        }
        return send(subject, new byte[0]);
    }

    private String send(String subject, byte[] piece) {
        sender.send("PUB " + subject + " answers " + piece.length + "\r\n")
                .send(piece)
                .send("\r\n");
        String line = sender.readLine();
        byte[] answer = sender.receive(Integer.parseInt(line.substring(line.lastIndexOf(' ') + 1)));
        sender.expect("\r\n");
        return new String(answer, StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @CsvSource({
        "memory, '', max_mem: 64KB, insufficient memory resources",
        "file, '', max_file: 64KB, insufficient storage resources",
        "memory, max_memory_store: 64KB, '', insufficient memory resources",
        "file, max_file_store: 64KB, '', insufficient storage resources"
    })
    @Tag("full")
    void shouldRejectMoreBytesThanTheLimit(String storage, String ofServer, String ofAccount, String error) {
        start(ofServer, ofAccount);

        assertThat(restore(storage, kibibytes(100))).contains(error);
    }

    @ParameterizedTest
    @ValueSource(strings = {"memory", "file"})
    @Tag("full")
    void shouldGiveBackWhatARejectedRestoreHasTaken(String storage) {
        start("", "max_mem: 256KB, max_file: 256KB");
        assumeFalse(TestServer.isReference(), "nats-server keeps the beginning of the stream");
        assertThat(restore(storage, kibibytes(300))).contains("\"error\"");

        assertThat(restore(storage, kibibytes(200))).doesNotContain("\"error\"");

        assertThat(client.apiJson("INFO", "")
                        .path(storage.equals("file") ? "storage" : "memory")
                        .asLong())
                .isEqualTo(client.state("S").path("bytes").asLong());
    }

    @ParameterizedTest
    @ValueSource(strings = {"memory", "file"})
    void shouldDeliverWhatWasRestoredBeforeAnythingIsPublished(String storage) {
        start("", "");
        assertThat(restore(storage, kibibytes(2))).doesNotContain("\"error\"");

        client.apiJson(
                "CONSUMER.CREATE.S.C", "{'stream_name':'S','config':{'durable_name':'C','ack_policy':'explicit'}}");

        assertThat(client.api("CONSUMER.MSG.NEXT.S.C", "{'batch':1,'no_wait':true}"))
                .hasSize(1024);
    }

    @ParameterizedTest
    @CsvSource({"file, 10047", "memory, 10028"})
    void shouldNotBeginARestoreThatCannotBeReserved(String storage, int code) {
        start("", "max_mem: 64KB, max_file: 64KB");

        JsonNode answer = client.apiJson(
                "STREAM.RESTORE.S", "{'config':{'name':'S','max_bytes':100000,'storage':'" + storage + "'}}");

        assertThat(answer.at("/error/err_code").asInt(0)).isEqualTo(code);
    }

    @Test
    void shouldNotBeginToRestoreOneStreamTooMany() {
        start("", "");
        IntStream.range(0, 10).forEach(i -> client.stream("T" + i, "'storage':'memory'"));

        JsonNode answer = client.apiJson("STREAM.RESTORE.S", "{'config':{'name':'S'}}");

        assertThat(answer.at("/error/err_code").asInt(0)).isEqualTo(10027);
    }

    @ParameterizedTest
    @ValueSource(strings = {"100000", "9223372036854775807", "18446744073709551615"})
    void shouldRejectAnArchiveThatAnnouncesTooManyBytes(String bytes) {
        start("", "max_file: 64KB");
        ArchiveWriter archive = new ArchiveWriter();
        archive.add(ArchiveEntry.file(ArchiveEntry.STATE, 1, bytes("{'bytes':" + bytes + "}")));
        archive.end();
        String subject = client.apiJson("STREAM.RESTORE.S", "{'config':{'subjects':['S.>']}}")
                .path("deliver_subject")
                .asString();

        assertThat(send(subject, archive.take()) + send(subject, new byte[0])).contains("\"err_code\":10047");
    }

    @Test
    void shouldLeaveOutTheConsumerOfAMirrorThatAnArchiveOfTheLastReleaseHolds() {
        assumeFalse(TestServer.isReference(), "nats-server refuses such an archive");
        start("", "");

        String answer = restore("file", List.of(consumer("a", ""), consumer("JS_MIRROR_b", ",'direct':true")));

        assertThat(answer).contains("\"consumer_count\":1");
        assertThat(client.apiJson("CONSUMER.INFO.S.JS_MIRROR_b", "").has("error"))
                .isTrue();
    }

    @Test
    void shouldRejectAMessageAboveMaxPayload() {
        start("", "");

        assertThat(restore("memory", List.of(message(1, "S.a", (16 << 10) + 1))))
                .contains("message sequence 1 exceeds maximum payload size");
    }

    @ParameterizedTest
    @CsvSource({"24, '\"messages\":1'", "128, exceeds maximum payload size"})
    void shouldRestoreACapturedResponseThatBase64HasEnlarged(int kibibytes, String answer) {
        assumeFalse(TestServer.isReference(), "nats-server has no such exception");
        start("", "");
        byte[] response =
                Arrays.copyOf(bytes("{'type':'io.nats.jetstream.api.v1.stream_msg_get_response'"), kibibytes << 10);

        assertThat(restore("memory", List.of(new ArchiveEntry(bytes("S.a"), 1, 1, new byte[0], response))))
                .contains(answer);
    }

    /** Deliveries carry the subject in a control line, also those to other servers. */
    @ParameterizedTest
    @ValueSource(strings = {"S.a b", "S.a\r\nPING", "S.a\tb", ""})
    void shouldRejectASubjectThatNobodyCouldPublishTo(String subject) {
        start("", "");
        assumeFalse(TestServer.isReference(), "nats-server does not check the subject");

        assertThat(restore("memory", List.of(message(1, subject, 1)))).contains("invalid subject");
    }

    @Test
    void shouldRestoreConsumersUpToTheLimit() {
        start("", "max_consumers: 2");

        assertThat(restore("file", List.of(consumer("a", ""), consumer("b", ""))))
                .doesNotContain("\"error\"");

        assertThat(client.state("S").path("consumer_count").asInt()).isEqualTo(2);
    }

    @Test
    void shouldRestoreConsumersThatExistedBeforeTheLimitOfTheStreamWasLowered() {
        assumeFalse(TestServer.isReference(), "nats-server cannot restore such a backup");
        start("", "");

        assertThat(restoreWith("'max_consumers':1", List.of(consumer("a", ""), consumer("b", ""))))
                .doesNotContain("\"error\"");
    }

    @Test
    void shouldRejectMoreConsumersThanTheLimit() {
        start("", "max_consumers: 1");

        assertThat(restore("file", List.of(consumer("a", ""), consumer("b", ""))))
                .contains("maximum consumers limit reached");
    }

    @ParameterizedTest
    @ValueSource(strings = {"../../../../../outside", "a/b", "a.b", "a b", "*"})
    @Tag("full")
    void shouldRejectAConsumerWithAnInvalidName(String name) {
        start("", "");

        assertThat(restore("file", List.of(consumer(name, "")))).contains("failed to add consumer");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a b", "a\\r\\nPING", "a.*", "S.loop"})
    void shouldRejectAConsumerWithAnInvalidDeliverSubject(String subject) {
        start("", "");

        assertThat(restore("memory", List.of(consumer("a", ",'deliver_subject':'" + subject + "'"))))
                .contains("failed to add consumer");
    }

    @Test
    void shouldEndARestoreAtAChunkWithoutAReplySubject() {
        start("", "max_mem: 1MB");
        String subject = client.apiJson("STREAM.RESTORE.S", "{'config':{'name':'S','storage':'memory'}}")
                .path("deliver_subject")
                .asString();
        int ended = client.listen("$JS.EVENT.ADVISORY.STREAM.RESTORE_COMPLETE.S");

        client.post(subject, "chunk");

        client.next(ended);
        assertThat(client.ask(subject, "chunk").status()).isEqualTo("503");
    }
}
