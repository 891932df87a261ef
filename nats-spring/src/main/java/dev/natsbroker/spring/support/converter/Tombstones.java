package dev.natsbroker.spring.support.converter;

import io.nats.client.Message;
import io.nats.client.impl.Headers;
import io.nats.client.support.NatsJetStreamConstants;
import java.lang.reflect.Type;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Tells a message without a value from one whose value is written as no bytes, as a Protobuf message of defaults is.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class Tombstones {
    private static final String NO_VALUE = "Nats-No-Value";

    private Tombstones() {}

    /** Whether the payload is empty because a key or subject was removed, or because its consumer delivers only headers. */
    public static boolean isOne(@Nullable Message message) {
        Headers headers = message == null ? null : message.getHeaders();
        return headers != null && isOne(headers);
    }

    /** Whether the empty payload of this message stands for null, and not for an empty text, which has a content type. */
    public static boolean standsForNull(Message message) {
        Headers headers = message.getHeaders();
        return headers == null || !headers.containsKey("Content-Type") || haveNoValue(headers);
    }

    /** Whether the headers are those of a tombstone, or of the reply of a listener that has returned null. */
    static boolean haveNoValue(@Nullable Headers headers) {
        return headers != null && (isOne(headers) || headers.containsKey(NO_VALUE));
    }

    private static boolean isOne(Headers headers) {
        String omittedBytes = headers.getFirst(NatsJetStreamConstants.MSG_SIZE_HDR);
        return headers.containsKey(NatsJetStreamConstants.NATS_MARKER_REASON_HDR)
                || headers.containsKey(NatsJetStreamConstants.KV_OPERATION_HEADER_KEY)
                || (omittedBytes != null && !omittedBytes.equals("0"));
    }

    /** Whether a message with an empty payload has a value of this type all the same, because its headers are a whole CloudEvent. */
    public static boolean isEventWithoutData(@Nullable Message message, Type type) {
        return message != null
                && PayloadFormats.isCloudEvent(type)
                && CloudEventHeaders.arePresent(message.getHeaders())
                && !isOne(message);
    }
}
