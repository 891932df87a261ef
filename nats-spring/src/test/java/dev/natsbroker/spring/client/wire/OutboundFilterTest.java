package dev.natsbroker.spring.client.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.natsbroker.spring.client.PublishPack;
import dev.natsbroker.spring.client.StreamMessage;
import dev.natsbroker.spring.client.Timeouts;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class OutboundFilterTest {
    private static final String SINGLES =
            "PUB a.b in.$RUN9_5 2\r\nhi\r\nHPUB c in.$RUN10_5 17 18\r\nNATS/1.0\r\nK:v\r\n\r\nx\r\nPUB d in.$RUN100_5 0\r\n\r\n";

    private final QueuedPacks queued = QueuedPacks.create();
    private final StringBuilder socket = new StringBuilder();
    private final OutboundFilter filter =
            new OutboundFilter((bytes, length) -> socket.append(new String(bytes, 0, length, ISO_8859_1)));

    private static StreamMessage message(String subject, @Nullable Headers headers, String payload) {
        return new StreamMessage(subject, headers, payload.getBytes(ISO_8859_1), Timeouts.of(Duration.ZERO));
    }

    private static Stamp stamp(long number) {
        return new Stamp(Stamp.NO_SESSION, number, 0, 0, 0, 5);
    }

    /** The payload of an envelope. */
    private String pack() {
        PublishPack pack = new PublishPack("in.");
        pack.add(message("a.b", null, "hi"), stamp(9), null);
        pack.add(message("c", new Headers().put("K", "v"), "x"), stamp(10), null);
        pack.add(message("d", new Headers(), ""), stamp(100), null);
        return new String(pack.moveTo(queued), ISO_8859_1);
    }

    private String envelope() {
        return publish(OutboundFilter.PACK_SUBJECT, pack());
    }

    private static String publish(String subject, String payload) {
        return "PUB " + subject + ' ' + payload.length() + "\r\n" + payload + "\r\n";
    }

    private String written(String operations) throws IOException {
        socket.setLength(0);
        filter.write((operations + "left from an earlier write").getBytes(ISO_8859_1), operations.length());
        return socket.toString();
    }

    private void begin() throws IOException {
        assertThat(written(publish(OutboundFilter.BEGIN_SUBJECT, ""))).isEmpty();
    }

    @Test
    void shouldDropWhatTheProducerHasSentForAnEarlierSocket() throws IOException {
        String single = publish("a in" + OutboundFilter.INBOX_MARK + ".$RUN1_5", "x");
        String foreign = publish("a in.$RUN1_5", "x");
        String rest = "PING\r\n" + single + foreign;

        assertThat(written(envelope() + rest + publish(OutboundFilter.BEGIN_SUBJECT, "") + envelope() + rest))
                .isEqualTo("PING\r\n" + foreign + SINGLES + "PING\r\n" + single + foreign);
    }

    @Test
    void shouldWriteAPackAsSinglePublishes() throws IOException {
        begin();

        assertThat(written(envelope())).isEqualTo(SINGLES);
        assertThat(written("PING\r\n" + envelope() + envelope() + publish("e", "y") + envelope() + "SUB f 1\r\n"))
                .isEqualTo("PING\r\n" + SINGLES + SINGLES + publish("e", "y") + SINGLES + "SUB f 1\r\n");
    }

    @Test
    void shouldKeepTheOrderAndTheBytesOfLargePacksWhoseArraysAreUsedAgain() throws IOException {
        begin();
        PublishPack pack = new PublishPack("in.");
        for (int round = 0; round < 3; round++) {
            StringBuilder sent = new StringBuilder();
            StringBuilder expected = new StringBuilder();
            for (int i = 0; i < 3; i++) {
                String payload = Integer.toString(3 * round + i).repeat(100_000);
                pack.add(message("a", null, payload), stamp(i), null);
                String reference = new String(pack.moveTo(queued), ISO_8859_1);
                sent.append("PING\r\n").append(publish(OutboundFilter.PACK_SUBJECT, reference));
                expected.append("PING\r\n").append(publish("a in.$RUN" + i + "_5", payload));
            }

            assertThat(written(sent.toString())).isEqualTo(expected.toString());
        }
    }

    @Test
    void shouldTakeOperationsInPiecesOfAnySize() throws IOException {
        begin();
        for (int size = 1; size < 100; size++) {
            String operations = "PING\r\n" + envelope() + SINGLES + envelope();
            StringBuilder all = new StringBuilder();
            for (int at = 0; at < operations.length(); at += size) {
                all.append(written(operations.substring(at, Math.min(at + size, operations.length()))));
            }

            assertThat(all).hasToString("PING\r\n" + SINGLES.repeat(3));
        }
    }

    @Test
    void shouldForgetAPackThatALaterOneHasPassed() throws IOException {
        begin();
        String lost = envelope();

        assertThat(written(envelope())).isEqualTo(SINGLES);

        assertThatIOException().isThrownBy(() -> written(lost));
    }

    @Test
    void shouldRemoveHeadersThatWereAddedToTheEnvelope() throws IOException {
        begin();
        String headers = "NATS/1.0\r\ntraceparent:1\r\n\r\n";
        String sizes = headers.length() + " " + (headers.length() + pack().length());

        assertThat(written("HPUB " + OutboundFilter.PACK_SUBJECT + ' ' + sizes + "\r\n" + headers + pack() + "\r\n"))
                .isEqualTo(SINGLES);
    }

    @Test
    void shouldLeaveOtherMessagesAloneWhateverTheyContain() throws IOException {
        String operations = publish("a", "\r\n" + publish(OutboundFilter.PACK_SUBJECT, pack()))
                + publish(OutboundFilter.PACK_SUBJECT + "x", pack());

        assertThat(written(operations)).isEqualTo(operations);
    }

    @Test
    void shouldPackOnlyPlainSubjects() {
        assertThat(PublishPack.isPlain("orders.$1.a-b")).isTrue();
        assertThat(new String[] {"", ".a", "a.", "a..b", "a b", "a\r\nPING", "a\tb", "K\u00f6ln"})
                .noneMatch(PublishPack::isPlain);
    }
}
