package dev.natsbroker.broker.mqtt.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.message.Digits;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.mqtt.message.MqttHeaders;
import java.util.Arrays;
import java.util.Objects;

/**
 * A copy of a NATS message, which outlives its delivery.
 *
 * @param subject the subject that receivers see
 * @param reply empty for none
 * @param status the code of a status message, else 0
 * @param headers the header lines
 */
@SuppressWarnings("ArrayRecordComponent") // only carries the array, never compared
public record MessageSnapshot(String subject, String reply, int status, String headers, byte[] payload) {

    private static final int STATUS_OFFSET = "NATS/1.0 ".length();
    private static final int STATUS_LENGTH = 3;

    /** Copies a message. */
    public static MessageSnapshot of(Message message) {
        return of(message, InternalClient.EMPTY);
    }

    /** Copies a message, but shares the {@code earlier} payload if that is equal. */
    static MessageSnapshot of(Message message, byte[] earlier) {
        byte[] bytes = message.buffer();
        int body = message.bodyOffset();
        int from = body + message.headersLength();
        int to = body + message.bodyLength();
        long status = message.headersLength() > STATUS_OFFSET + STATUS_LENGTH
                ? Digits.parse(bytes, body + STATUS_OFFSET, STATUS_LENGTH)
                : 0;
        return new MessageSnapshot(
                new String(message.shownBuffer(), message.shownOffset(), message.shownLength(), UTF_8),
                message.hasReply() ? new String(bytes, message.replyOffset(), message.replyLength(), UTF_8) : "",
                (int) Math.max(0, status),
                MqttHeaders.linesOf(message),
                Arrays.equals(bytes, from, to, earlier, 0, earlier.length)
                        ? earlier
                        : Arrays.copyOfRange(bytes, from, to));
    }

    /** The payload as text. */
    public String text() {
        return new String(payload, UTF_8);
    }

    /** The stream sequence in a response to a Direct Get. */
    public long storedSequence() {
        return MqttHeaders.number(headers, "Nats-Sequence");
    }

    /** The subject in a response to a Direct Get. */
    public String storedSubject() {
        return Objects.requireNonNullElse(MqttHeaders.value(headers, "Nats-Subject"), "");
    }
}
