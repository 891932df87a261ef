package dev.natsbroker.spring.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.impl.Headers;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class OutboundFilterTest {
    private static final String SINGLES =
            "PUB a.b in.$RUN9_5 2\r\nhi\r\nHPUB c in.$RUN10_5 17 18\r\nNATS/1.0\r\nK:v\r\n\r\nx\r\nPUB d in.$RUN100_5 0\r\n\r\n";

    private final StringBuilder socket = new StringBuilder();
    private final OutboundFilter filter =
            new OutboundFilter((bytes, length) -> socket.append(new String(bytes, 0, length, UTF_8)));

    private static StreamMessage message(String subject, @Nullable Headers headers, String payload) {
        return new StreamMessage(subject, headers, payload.getBytes(UTF_8), Timeouts.of(Duration.ZERO));
    }

    private static Stamp stamp(long number) {
        return new Stamp(Stamp.NO_SESSION, number, 0, 0, 0, 5);
    }

    private static String pack() {
        PublishPack pack = new PublishPack("in.");
        pack.add(message("a.b", null, "hi"), stamp(9), null);
        pack.add(message("c", new Headers().put("K", "v"), "x"), stamp(10), null);
        pack.add(message("d", new Headers(), ""), stamp(100), null);
        return new String(pack.take(), UTF_8);
    }

    private static String publish(String subject, String payload) {
        return "PUB " + subject + ' ' + payload.length() + "\r\n" + payload + "\r\n";
    }

    private String written(String operations) throws IOException {
        socket.setLength(0);
        filter.write((operations + "left from an earlier write").getBytes(UTF_8), operations.length());
        return socket.toString();
    }

    private void begin() throws IOException {
        assertThat(written(publish(OutboundFilter.BEGIN_SUBJECT, ""))).isEmpty();
    }

    @Test
    void shouldDropWhatTheProducerHasSentForAnEarlierSocket() throws IOException {
        String envelope = publish(OutboundFilter.PACK_SUBJECT, pack());
        String single = publish("a in" + OutboundFilter.INBOX_MARK + ".$RUN1_5", "x");
        String foreign = publish("a in.$RUN1_5", "x");
        String all = envelope + "PING\r\n" + single + foreign;

        assertThat(written(all + publish(OutboundFilter.BEGIN_SUBJECT, "") + all))
                .isEqualTo("PING\r\n" + foreign + SINGLES + "PING\r\n" + single + foreign);
    }

    @Test
    void shouldWriteAPackAsSinglePublishes() throws IOException {
        begin();
        String envelope = publish(OutboundFilter.PACK_SUBJECT, pack());

        assertThat(written(envelope)).isEqualTo(SINGLES);
        assertThat(written("PING\r\n" + envelope + envelope + publish("e", "y") + envelope + "SUB f 1\r\n"))
                .isEqualTo("PING\r\n" + SINGLES + SINGLES + publish("e", "y") + SINGLES + "SUB f 1\r\n");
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
