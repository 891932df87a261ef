package dev.natsbroker.spring.cloud.stream.headers;

import dev.natsbroker.spring.support.converter.CloudEventHeaders;
import dev.natsbroker.spring.support.converter.PayloadConversionException;
import java.net.URI;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Maps the values of the headers {@code ce-*} as the binding of CloudEvents to NATS defines it. */
final class EventAttributes {
    private EventAttributes() {}

    /** Returns null if NATS cannot represent the value. */
    static @Nullable HeaderValues write(Object value) {
        if (value instanceof OffsetDateTime time) {
            return text(DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(time));
        }
        return value instanceof URI || value instanceof CharSequence ? text(value.toString()) : HeaderValues.of(value);
    }

    private static HeaderValues text(String text) {
        return new HeaderValues(List.of(CloudEventHeaders.encode(text)), null);
    }

    /** Returns the value itself if it cannot be decoded. */
    static Object read(Object value) {
        try {
            return value instanceof String text ? CloudEventHeaders.decode(text) : value;
        } catch (PayloadConversionException malformed) {
            return value;
        }
    }
}
