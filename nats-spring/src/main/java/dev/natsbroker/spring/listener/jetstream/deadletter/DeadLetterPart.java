package dev.natsbroker.spring.listener.jetstream.deadletter;

import dev.natsbroker.spring.core.NatsHeaders;
import io.nats.client.impl.Headers;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A dead letter, or one part of a dead letter that is too large for a single message. Each part has the headers and a chunk of the payload.
 *
 * @param id the message id by which the dead letter stream deduplicates this part
 */
@SuppressWarnings("ArrayRecordComponent") // only carries the payload, never compared
public record DeadLetterPart(Headers headers, byte[] payload, String id) {
    /** Space reserved for the id and part number headers. */
    private static final int ROOM = 100;

    /** Space reserved for the headers that only the server adds. */
    private static final long SERVER_ROOM = 1_024;

    /** Maximum header size that a stream accepts (err_code 10097); the headers of a stored message are within it. */
    private static final int HEADERS_MAX = 65_535;

    /** Splits the dead letter into messages of at most {@code limit} bytes; returns one oversized message if not even the headers fit. */
    public static List<DeadLetterPart> of(DeadLetter letter, long limit) {
        byte[] payload = letter.payload();
        String id = letter.messageId();
        long room = (long) ROOM + id.length();
        Headers headers = letter.headersWithin(HEADERS_MAX - room);
        if (headers.serializedLength() + room + payload.length <= limit) {
            return List.of(new DeadLetterPart(headers, payload, id));
        }
        headers = letter.headersWithin(Math.min(HEADERS_MAX, limit / 2) - room);
        long size = limit - room - headers.serializedLength();
        if (size <= 0 || payload.length <= size) {
            return List.of(new DeadLetterPart(headers, payload, id));
        }
        return split(headers, payload, (int) size, id);
    }

    /** Whether the server can store the dead letter as one message of at most {@code limit} bytes. */
    public static boolean fitsWhole(DeadLetter letter, long limit) {
        long headers = letter.headersWithin(Long.MAX_VALUE).serializedLength() + SERVER_ROOM;
        return headers <= HEADERS_MAX && headers + letter.payload().length <= limit;
    }

    private static List<DeadLetterPart> split(Headers headers, byte[] payload, int size, String id) {
        int count = (payload.length - 1) / size + 1;
        List<DeadLetterPart> parts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String number = (i + 1) + "/" + count;
            Headers own = new Headers(headers);
            own.put(NatsHeaders.DEAD_LETTER_PART, number);
            byte[] piece = Arrays.copyOfRange(payload, i * size, Math.min(payload.length, (i + 1) * size));
            parts.add(new DeadLetterPart(own, piece, id + "." + number));
        }
        return parts;
    }
}
