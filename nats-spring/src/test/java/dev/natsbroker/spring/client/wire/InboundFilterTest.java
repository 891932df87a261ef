package dev.natsbroker.spring.client.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.natsbroker.spring.LogCapture;
import io.nats.client.Message;
import io.nats.client.support.IncomingHeadersProcessor;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each character of the strings here is one byte on the wire. */
class InboundFilterTest {
    private static final int MAX_LINE = 80;
    private static final String ACK = "$JS.ACK.S.c.1.1.1.1.0";
    private static final String BROKEN = hmsg("a 1", "NATS/1.0\r\nCity: K\u00c3\u00b6ln\r\n\r\n", "tea");

    @RegisterExtension
    final LogCapture log = new LogCapture();

    private long now;
    private final MessageRepair repair = new MessageRepair("test", MAX_LINE, () -> now);
    private final ByteArrayOutputStream passed = new ByteArrayOutputStream();

    private final List<String> replies = new ArrayList<>();

    private final ReplyReceiver receiver = new ReplyReceiver() {
        @Override
        public byte[] sid() {
            return Ascii.bytes("9");
        }

        @Override
        public void receive(Message reply, long size) {
            String head = reply.isStatusMessage()
                    ? "" + reply.getStatus().getCode()
                    : reply.hasHeaders() ? reply.getHeaders().getFirst("A") : "none";
            replies.add(reply.getSubject() + " " + head + " " + new String(reply.getData(), ISO_8859_1));
            passedBeforeReply = passed.size();
        }
    };

    private int passedBeforeReply;

    static Stream<String> readable() {
        return Stream.of(
                "INFO {\"server_name\":\"a b c d 5\"}\r\nPING\r\n+OK\r\n-ERR 'MSG a 1 2'\r\n",
                "MSG a 1 0\r\n\r\n",
                "MSG a 1  3\r\ntea\r\n",
                "MSG K\u00c3\u00b6ln 1 reply 3\r\ntea\r\n",
                msg("a 1", BROKEN),
                hmsg("a 1 " + ACK, "NATS/1.0\r\nA: b: c\r\nEmpty:\r\nTab:\tx\u0000\r\n\r\n", "tea"),
                hmsg("a 1", "NATS/1.0\r\n\r\n", ""),
                hmsg("a 1", "NATS/1.0 503\r\n\r\n", ""),
                hmsg("a 1 $JS.FC.S.c.x", "NATS/1.0 100 FlowControl Request\r\n\r\n", ""),
                hmsg("a 1", "NATS/1.0 408 Request Timeout\r\nNats-Pending-Messages: 1\r\n\r\n", ""),
                hmsg("a 1", "NATS/1.0\r\nLong: " + "x".repeat(5_000) + "\r\n\r\n", "tea"),
                msg("_INBOX.a 1", messageGet("NATS/1.0\r\nA: b\r\n\r\n")),
                msg("a 1 " + ACK, messageGet("a stored copy, which is not read as a response")));
    }

    @ParameterizedTest
    @MethodSource("readable")
    void shouldPassWhatTheLibraryCanRead(String wire) throws IOException {
        assertFiltered(wire, wire);
        assertThat(warnings()).isEmpty();
    }

    static Stream<Arguments> headers() {
        return Stream.of(
                arguments("NATS/1.0\r\nCity: K\u00c3\u00b6ln\r\nA: b\r\n\r\n", "City: K%C3%B6ln\r\nA: b\r\n"),
                arguments("NATS/1.0\r\nA: b\nC: d\re\r\n\r\n", "A: b%0AC: d%0De\r\n"),
                arguments("NATS/1.0\r\nno colon\r\nA: b\r\n\r\n", "A: b\r\n"),
                arguments("NATS/1.0\r\n: x\r\n\u00c3\u00a4: x\r\nx y: x\r\n folded: x\r\nA: b\r\n\r\n", "A: b\r\n"),
                arguments("First: x\r\nA: b\r\n\r\n", "A: b\r\n"),
                arguments("NATS/2.0\r\nA: b\r\n\r\n", "A: b\r\n"),
                arguments("NATS/1.0 soon\r\nA: b\r\n\r\n", "A: b\r\n"),
                arguments("NATS/1.0\r\nA: b\r\n\r\nHidden: x\r\n\r\n", "A: b\r\n"),
                arguments("NATS/1.0 409 Consumer Deleted\r\n\r\n", "Status: 409\r\nDescription: Consumer Deleted\r\n"),
                arguments("NATS", ""));
    }

    @ParameterizedTest
    @MethodSource("headers")
    void shouldKeepThePayloadAndTheOtherHeaders(String block, String kept) throws IOException {
        assertFiltered(hmsg("a 1", block, "tea"), hmsg("a 1", "NATS/1.0\r\n" + kept + "\r\n", "tea"));
        assertThat(warnings()).singleElement().asString().contains("'test'", "on 'a'");
    }

    @Test
    void shouldNotLetAStoredMessagePassForAStatus() throws IOException {
        assertFiltered(
                hmsg("a 1 " + ACK, "NATS/1.0 404\r\n\r\n", ""),
                hmsg("a 1 " + ACK, "NATS/1.0\r\nStatus: 404\r\n\r\n", ""));
        assertFiltered(
                hmsg("a 1", "NATS/1.0 404\r\nNats-Stream: S\r\n\r\n", ""),
                hmsg("a 1", "NATS/1.0\r\nStatus: 404\r\nNats-Stream: S\r\n\r\n", ""));
    }

    @Test
    void shouldRepairSubjects() throws IOException {
        assertFiltered(msg("a\rb\tc 1 " + ACK, "tea"), msg("a%0Db%09c 1 " + ACK, "tea"));
        assertFiltered(msg("a 1 re\rply", "tea"), msg("a 1", "tea"));
        assertFiltered(msg("a 1 " + "r".repeat(MAX_LINE), "tea"), msg("a 1", "tea"));
        assertFiltered(msg("s".repeat(3_000) + " 1 " + ACK, "tea"), msg("s".repeat(53) + "~ 1 " + ACK, "tea"));
    }

    @Test
    void shouldRepairTheHeadersInTheResponseToAMessageGet() throws IOException {
        assertFiltered(
                msg("_INBOX.a 1", messageGet("NATS/1.0\r\nCity: K\u00f6ln\r\n\r\n")),
                msg("_INBOX.a 1", messageGet("NATS/1.0\r\nCity: K%F6ln\r\n\r\n")));
    }

    static Stream<Arguments> replies() {
        return Stream.of(
                arguments(msg("r- 9", ""), "r- none "),
                arguments(msg("r- 9 again", BROKEN), "r- none " + BROKEN),
                arguments(hmsg("r- 9", "NATS/1.0\r\nA: b\r\n\r\n", "x".repeat(3_000)), "r- b " + "x".repeat(3_000)),
                arguments(
                        hmsg("r- 9", "NATS/1.0\r\nA: " + "b".repeat(3_000) + "\r\n\r\n", "tea"),
                        "r- " + "b".repeat(3_000) + " tea"),
                arguments(hmsg("r- 9", "NATS/1.0 503\r\nA: b\r\n\r\n", ""), "r- 503 "),
                arguments(hmsg("r- 9", "NATS/1.0\r\nA: K\u00f6ln\r\n\r\n", "tea"), "r- K%F6ln tea"),
                arguments(
                        msg("r- 9", messageGet("NATS/1.0\r\nA: K\u00f6ln\r\n\r\n")),
                        "r- none " + messageGet("NATS/1.0\r\nA: K%F6ln\r\n\r\n")));
    }

    @ParameterizedTest
    @MethodSource("replies")
    void shouldTakeRepliesAndPassTheRest(String wire, String reply) throws IOException {
        String others = msg("r- 19", "of another subscription") + "PING\r\n" + msg("r 9", "not marked");
        String last = hmsg("last- 9", "NATS/1.0\r\nA: c\r\n\r\n", "end");

        assertFiltered(wire + wire + others + wire + last, others);

        assertThat(replies).containsExactly(reply, reply, reply, "last- c end", reply, reply, reply, "last- c end");
    }

    @Test
    void shouldPassEarlierMessagesBeforeItDeliversAReply() throws IOException {
        String earlier = msg("a 1", "tea");

        filter(earlier + msg("r- 9", ""), 1_000, 1_000);

        assertThat(passedBeforeReply).isEqualTo(earlier.length());
    }

    @Test
    void shouldWarnOnceInTenSecondsAndCountTheOthers() throws IOException {
        filter(BROKEN.repeat(3), 1_000, 1_000);
        now += Duration.ofSeconds(10).toNanos();
        filter(BROKEN, 1_000, 1_000);

        assertThat(warnings()).hasSize(2);
        assertThat(warnings().get(1)).contains("header 'City' was percent-encoded", "2 more");
    }

    @Test
    void shouldLeaveNoHeaderBlockThatTheLibraryRejects() {
        long seed = 7;
        Random random = new Random(seed);
        List<String> parts =
                List.of("\r\n", "\r\n", "\r\n\r\n", "\r", "\n", " ", "\t", ":", "A: b", "x", "503", "\u00f6", "\0");
        for (int i = 0; i < 20_000; i++) {
            StringBuilder text = new StringBuilder(random.nextInt(10) == 0 ? "" : "NATS/1.0");
            random.ints(random.nextInt(8), 0, parts.size()).forEach(part -> text.append(parts.get(part)));
            byte[] block = text.append(random.nextBoolean() ? "\r\n\r\n" : "")
                    .toString()
                    .getBytes(ISO_8859_1);
            boolean isPublished = random.nextBoolean();

            byte[] passed = HeaderBlocks.isReadable(block, 0, block.length, isPublished)
                    ? block
                    : HeaderBlocks.repair(block, 0, block.length, isPublished, change -> {});

            IncomingHeadersProcessor parsed = new IncomingHeadersProcessor(passed);
            assertThat(isPublished && parsed.getStatus() != null)
                    .as("block %d of seed %d is taken for a status", i, seed)
                    .isFalse();
        }
    }

    private List<String> warnings() {
        return log.lines().stream()
                .filter(line -> line.contains("cannot read a message"))
                .toList();
    }

    /** Between other messages, and however the socket and the reader divide the bytes. */
    private void assertFiltered(String wire, String expected) throws IOException {
        String other = msg("other 2", "x");
        for (int socket : new int[] {1, 2, 7, 50, 100_000}) {
            for (int buffer : new int[] {1, 16, 64, 65_536}) {
                assertThat(filter(other + wire + wire + other, socket, buffer))
                        .as("reads of %d bytes into a buffer of %d", socket, buffer)
                        .isEqualTo(other + expected + expected + other);
            }
        }
    }

    private String filter(String wire, int socketBytes, int bufferBytes) throws IOException {
        ByteArrayInputStream socket = new ByteArrayInputStream(wire.getBytes(ISO_8859_1));
        InboundFilter filter = new InboundFilter(
                (into, offset, length) -> socket.read(into, offset, Math.min(length, socketBytes)),
                repair,
                () -> receiver);
        passed.reset();
        replies.clear();
        byte[] buffer = new byte[3 + bufferBytes];
        for (int count = filter.read(buffer, 3, bufferBytes); count >= 0; count = filter.read(buffer, 3, bufferBytes)) {
            passed.write(buffer, 3, count);
        }
        return passed.toString(ISO_8859_1);
    }

    private static String msg(String fields, String payload) {
        return "MSG " + fields + " " + payload.length() + "\r\n" + payload + "\r\n";
    }

    private static String hmsg(String fields, String block, String payload) {
        return "HMSG " + fields + " " + block.length() + " " + (block + payload).length() + "\r\n" + block + payload
                + "\r\n";
    }

    private static String messageGet(String block) {
        return "{\"type\":\"io.nats.jetstream.api.v1.stream_msg_get_response\",\"message\":{\"seq\":1,\"hdrs\":\""
                + Base64.getEncoder().encodeToString(block.getBytes(ISO_8859_1)) + "\",\"data\":\"dGVh\"}}";
    }
}
