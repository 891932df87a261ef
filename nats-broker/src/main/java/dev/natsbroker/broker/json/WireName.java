package dev.natsbroker.broker.json;

import dev.natsbroker.broker.text.GoQuote;
import java.util.Locale;

/** An enum of nats-server's API. Its first constant is the zero value. */
public interface WireName {

    String name();

    /** Its name in JSON. */
    default String wireName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Whether the text between the quotes of a string means this constant. Escapes are not decoded, as in nats-server. */
    default boolean isNamedBy(String text) {
        return text.equals(wireName());
    }

    /** The error for JSON that names no constant of this enum. */
    default String rejectionOf(String json) {
        return "can not unmarshal " + GoQuote.quote(json);
    }
}
