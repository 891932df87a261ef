package dev.natsbroker.broker.json;

import java.nio.charset.StandardCharsets;

/**
 * A value that is JSON already, and is passed on as it is.
 *
 * @param text exactly one valid value, without blanks between its tokens
 */
public record RawJson(String text) {

    public static final RawJson NULL = new RawJson("null");

    /** A valid document in any layout. */
    public static RawJson of(byte[] json) {
        return new RawJson(new String(JsonLayout.compact(json), StandardCharsets.UTF_8));
    }
}
