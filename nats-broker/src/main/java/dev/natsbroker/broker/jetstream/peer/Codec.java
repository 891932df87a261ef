package dev.natsbroker.broker.jetstream.peer;

import dev.natsbroker.broker.json.JavaJson;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Encodes the records that servers exchange and store as {@link JavaJson}; byte arrays pass through unchanged. */
public final class Codec {

    private Codec() {}

    /** The bytes of a record. */
    public static byte[] encode(Object value) {
        return value instanceof byte[] bytes ? bytes : JavaJson.write(value);
    }

    /**
     * Reads what {@link #encode} has written.
     *
     * @throws RuntimeException if the bytes are something else
     */
    public static <T> T decode(ByteBuffer bytes, Class<T> type) {
        int from = bytes.arrayOffset() + bytes.position();
        byte[] copy = Arrays.copyOfRange(bytes.array(), from, from + bytes.remaining());
        return type == byte[].class ? type.cast(copy) : JavaJson.read(copy, type);
    }
}
