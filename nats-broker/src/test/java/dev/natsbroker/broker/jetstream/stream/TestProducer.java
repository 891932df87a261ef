package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.json.GoJson;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;

/** Writes the reply subjects of a producer, as docs/internals/producers.md describes them. */
public final class TestProducer {
    public static final int OPEN = 1;
    public static final int REPEAT = 2;
    public static final int STRICT = 4;
    public static final int FALLBACK_ID = 8;

    private final String text;
    private byte[] key = new byte[16];

    /** @param inbox what precedes the stamp, with its dot */
    public TestProducer(String inbox, long name) {
        this.text = inbox + "$SEQ" + digits(name, 8);
    }

    private static String digits(long value, int count) {
        byte[] bytes = ByteBuffer.allocate(9).put((byte) 0).putLong(value).array();
        return Base64.getUrlEncoder().encodeToString(bytes).substring(12 - count);
    }

    /** Takes the key from the acknowledgement of the first message. */
    public TestProducer opened(String ack) {
        String hex = GoJson.tree(ack.getBytes(StandardCharsets.UTF_8))
                .at("/producer/key")
                .asString("");
        if (hex.length() != 32) {
            throw new AssertionError("No key in " + ack);
        }
        key = HexFormat.of().parseHex(hex);
        return this;
    }

    /** The reply subject of the first message. */
    public String open() {
        return reply(1, 0, OPEN);
    }

    public String reply(long number, long behind, int flags) {
        return text
                + digits(number, 8)
                + digits(behind, 3)
                + digits(flags, 1)
                + 'A'
                + digits(tag(number, behind, flags), 8);
    }

    public long tag(long number, long behind, int flags) {
        byte[] signed = ByteBuffer.allocate(16)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(number)
                .putLong(behind << 12 | (long) flags << 6)
                .array();
        return new SipHash().of(key, 0, signed, 0, signed.length) & ((1L << 48) - 1);
    }
}
