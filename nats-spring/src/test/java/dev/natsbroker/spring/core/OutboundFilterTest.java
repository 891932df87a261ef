package dev.natsbroker.spring.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.client.OutboundFilter;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class OutboundFilterTest {
    private static final String SINGLES =
            "PUB a.b in.9_5 2\r\nhi\r\nHPUB c in.10_5 17 18\r\nNATS/1.0\r\nK:v\r\n\r\nx\r\nPUB d in.100_5 0\r\n\r\n";

    private final StringBuilder socket = new StringBuilder();
    private final OutboundFilter filter =
            new OutboundFilter((bytes, length) -> socket.append(new String(bytes, 0, length, UTF_8)));

    private static StreamMessage message(String subject, @Nullable Headers headers, String payload) {
        return StreamMessage.of(subject, headers, payload.getBytes(UTF_8), Duration.ZERO, Runnable::run);
    }

    private static String pack() {
        PublishPack pack = new PublishPack("in.");
        pack.add(9, 5, message("a.b", null, "hi"));
        pack.add(10, 5, message("c", new Headers().put("K", "v"), "x"));
        pack.add(100, 5, message("d", new Headers(), ""));
        return new String(pack.payload(), UTF_8);
    }

    private static String publish(String subject, String payload) {
        return "PUB " + subject + ' ' + payload.length() + "\r\n" + payload + "\r\n";
    }

    private String written(String operations) throws IOException {
        socket.setLength(0);
        filter.write((operations + "left from an earlier write").getBytes(UTF_8), operations.length());
        return socket.toString();
    }

    @Test
    void shouldWriteAPackAsSinglePublishes() throws IOException {
        String envelope = publish(OutboundFilter.PACK_SUBJECT, pack());

        assertThat(written(envelope)).isEqualTo(SINGLES);
        assertThat(written("PING\r\n" + envelope + envelope + publish("e", "y") + envelope + "SUB f 1\r\n"))
                .isEqualTo("PING\r\n" + SINGLES + SINGLES + publish("e", "y") + SINGLES + "SUB f 1\r\n");
    }

    @Test
    void shouldRemoveHeadersThatWereAddedToTheEnvelope() throws IOException {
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
