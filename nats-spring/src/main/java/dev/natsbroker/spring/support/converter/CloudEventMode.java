package dev.natsbroker.spring.support.converter;

/**
 * How a CloudEvent is put into a message.
 *
 * @since 0.4.0
 */
public enum CloudEventMode {
    /** Each attribute is a header that begins with {@code ce-}, and the event's data is the payload. */
    BINARY,

    /** The payload is a JSON object with the attributes and the data. */
    STRUCTURED
}
