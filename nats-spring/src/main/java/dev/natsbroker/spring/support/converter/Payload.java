package dev.natsbroker.spring.support.converter;

import io.nats.client.Message;
import io.nats.client.impl.Headers;
import org.jspecify.annotations.Nullable;

/**
 * The serialized form of a value.
 *
 * @param bytes the payload; not copied
 * @param contentType its media type, null for none
 * @param headers the headers that came with it, or those that its format needs; null for none; not copied. If a converter writes headers, they
 *     and its content type replace those that the sender has given.
 * @param id what identifies the value, in printable ASCII; a published message gets its {@code Nats-Msg-Id} from it. Null for none, and in
 *     received payloads.
 * @since 0.1.0
 */
@SuppressWarnings("ArrayRecordComponent") // only carries the array, never compared
public record Payload(
        byte[] bytes,
        @Nullable String contentType,
        @Nullable Headers headers,
        @Nullable String id) {
    private static final byte[] EMPTY = {};

    /** Creates a payload without headers. */
    public Payload(byte[] bytes, @Nullable String contentType) {
        this(bytes, contentType, null, null);
    }

    /** Creates a payload with headers. */
    public Payload(byte[] bytes, @Nullable String contentType, @Nullable Headers headers) {
        this(bytes, contentType, headers, null);
    }

    /** The payload of a received message. */
    public static Payload of(Message message) {
        Headers headers = message.getHeaders();
        byte[] data = message.getData();
        return new Payload(
                data == null ? EMPTY : data, headers == null ? null : headers.getFirst(MediaTypes.HEADER), headers);
    }
}
