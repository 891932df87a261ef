package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.conformance.JetStreamWire.Message;
import dev.natsbroker.broker.connection.ClientSnapshot;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Reads and writes packs as the manual describes them, without the engine's code. Ack subjects are of the first form. */
final class Packs {
    private Packs() {}

    static boolean isPack(String reply) {
        return reply.matches("\\$JS\\.ACK(\\.[^.]+){2}\\.0(\\.\\d+){4}");
    }

    /** The messages of a pack, whose {@code bytes} end with CRLF. */
    static List<Message> read(String reply, byte[] bytes) {
        String prefix = reply.replaceAll("0(\\.\\d+){4}$", "");
        ByteBuffer in = ByteBuffer.wrap(bytes, 0, bytes.length - 2);
        assertThat(in.get()).as("version").isEqualTo((byte) 1);
        int count = in.getInt();
        int charged = in.getInt();
        List<Message> messages = new ArrayList<>();
        while (in.hasRemaining()) {
            String numbers = in.getLong() + "." + in.getLong() + "." + in.getLong() + "." + in.getLong();
            String ack = prefix + in.getInt() + "." + numbers;
            int subject = in.getInt();
            int headers = in.getInt();
            int payload = in.getInt();
            Message message = new Message(text(in, subject), ack, text(in, headers), text(in, payload));
            messages.add(message);
            // As for a single message, the pin is not charged.
            charged -= subject + ack.length() + (message.headers().contains("Nats-Pin-Id") ? 0 : headers) + payload;
            assertThat(in.hasRemaining() || reply.equals(prefix + "0." + numbers))
                    .as("the reply subject has the numbers of the last message")
                    .isTrue();
        }
        assertThat(messages).hasSize(count).hasSizeGreaterThan(1);
        assertThat(charged).as("charged bytes beyond the messages' sizes").isZero();
        return messages;
    }

    /** What monitoring shows of the one connection of {@code user}. */
    static ClientSnapshot snapshotOf(TestServer server, String user) {
        return ((EmbeddedServer) server)
                .broker().view().clients().open().stream()
                        .map(connection -> connection.snapshot(true))
                        .filter(snapshot -> user.equals(snapshot.user()))
                        .findFirst()
                        .orElseThrow();
    }

    private static String text(ByteBuffer in, int length) {
        byte[] bytes = new byte[length];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** A payload of first deliveries with the sequences 1, 2 and so on, the time 7 and the payload {@code m}; the charged bytes are cut to ASCII, like the rest. */
    static String of(String headers, String... subjects) {
        ByteBuffer out = ByteBuffer.allocate(8192);
        out.put((byte) 1).putInt(subjects.length).putInt(0);
        int charged = 0;
        for (int i = 0; i < subjects.length; i++) {
            out.putLong(i + 1L).putLong(i + 1L).putLong(7).putLong(0).putInt(1);
            out.putInt(subjects[i].length()).putInt(headers.length()).putInt(1);
            out.put((subjects[i] + headers + "m").getBytes(StandardCharsets.US_ASCII));
            charged += subjects[i].length() + "$JS.ACK.S.C.1.1.1.7.0".length() + headers.length() + 1;
        }
        out.putInt(5, charged % 128);
        return new String(out.array(), 0, out.position(), StandardCharsets.US_ASCII);
    }
}
