package dev.natsbroker.spring.client.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Base64;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Repairs the header block in the JSON response to {@code STREAM.MSG.GET}, by which buckets and dead letters are read without Direct Get. */
final class MessageGetResponses {
    /** Both servers write the type first. */
    private static final byte[] START = Ascii.bytes("{\"type\":\"io.nats.jetstream.api.v1.stream_msg_get_response\"");

    /** Quotes in the subject are escaped, and the payload is Base64, so this matches only the member. */
    private static final Pattern HEADERS = Pattern.compile("[{,]\"hdrs\":\"([A-Za-z0-9+/]*+={0,2})\"");

    private MessageGetResponses() {}

    /** Whether a payload of {@code size} bytes, which has arrived up to {@code to}, may be such a response. */
    static boolean mayBeOne(byte[] bytes, int from, int to, int size) {
        if (size < START.length) {
            return false;
        }
        int known = Math.min(to - from, START.length);
        for (int i = 0; i < known; i++) {
            if (bytes[from + i] != START[i]) {
                return false;
            }
        }
        return true;
    }

    /** Returns the response with readable headers; null if it needs no repair. */
    static byte @Nullable [] repair(byte[] bytes, int from, int to, Consumer<String> changes) {
        String json = new String(bytes, from, to - from, ISO_8859_1);
        Matcher member = HEADERS.matcher(json);
        if (!member.find() || member.group(1).length() % 4 != 0) {
            return null;
        }
        byte[] block = Base64.getDecoder().decode(member.group(1));
        if (HeaderBlocks.isReadable(block, 0, block.length, true)) {
            return null;
        }
        String repaired =
                Base64.getEncoder().encodeToString(HeaderBlocks.repair(block, 0, block.length, true, changes));
        return Ascii.bytes(json.substring(0, member.start(1)) + repaired + json.substring(member.end(1)));
    }
}
