package dev.natsbroker.spring.client;

import dev.natsbroker.spring.client.wire.Ascii;
import dev.natsbroker.spring.client.wire.QueuedPacks;
import dev.natsbroker.spring.client.wire.Stamp;
import io.nats.client.impl.Headers;
import io.nats.client.support.NatsJetStreamConstants;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Publishes in the form that they have on the wire, to pass jnats' outgoing queue as one message, the envelope. The {@code OutboundFilter}
 * writes them in its place, so a server gets the same bytes as for single publishes. Not thread-safe.
 */
public final class PublishPack {

    /** Copying a larger message costs more than its own place in jnats' queue. */
    public static final int MESSAGE_MAX = 16 * 1024;

    /** More than a control line has besides its subjects. */
    private static final int LINE_FRAMING_MAX = 32;
    /** More than an added id takes, with its header block. */
    private static final int ID_MAX = 80;

    private static final byte[] PUB = Ascii.bytes("PUB ");
    private static final String END = "\r\n";
    private static final String HEADERS_START = "NATS/1.0" + END;
    private static final String ID_START = NatsJetStreamConstants.MSG_ID_HDR + ":";

    private final byte[] replyPrefix;
    private byte[] bytes = {};
    private int length;

    /** The reply subject of a message is {@code replyPrefix} and its stamp. */
    public PublishPack(String replyPrefix) {
        this.replyPrefix = replyPrefix.getBytes(StandardCharsets.UTF_8);
    }

    /** Checks that an id can be appended to the headers as jnats writes them. */
    public static void checkHeaders() {
        Headers headers = new Headers().put("K", "v");
        PublishPack pack = new PublishPack("");
        pack.bytes = new byte[headersLength(headers, "1")];
        pack.putHeaders(headers, "1");
        String block = Ascii.text(pack.bytes, 0, pack.length).replace(": ", ":");
        ClientLibrary.require(
                pack.length == pack.bytes.length
                        && block.equals(HEADERS_START + "K:v" + END + ID_START + "1" + END + END),
                "it writes headers in another way");
    }

    /** Whether the subject is printable ASCII without wildcards and empty tokens. jnats decides on any other. */
    public static boolean isPlain(String subject) {
        char previous = '.';
        for (int i = 0; i < subject.length(); i++) {
            char c = subject.charAt(i);
            if (c <= ' ' || c > '~' || c == '*' || c == '>' || (c == '.' && previous == '.')) {
                return false;
            }
            previous = c;
        }
        return previous != '.';
    }

    /** An upper bound for the length of the message's control line. */
    public int lineLengthOf(StreamMessage message) {
        return message.subject().length() + replyPrefix.length + Stamp.LENGTH_MAX + LINE_FRAMING_MAX;
    }

    /** An upper bound for the length of the whole message. */
    public int lengthOf(StreamMessage message) {
        return lineLengthOf(message) + ID_MAX + message.size();
    }

    /** Whether the pack would stay within {@code limit} bytes, which is at most {@link QueuedPacks#PACK_CAPACITY}. */
    public boolean hasRoomFor(StreamMessage message, int limit) {
        return length + lengthOf(message) <= limit;
    }

    /** There must be room, and the subject must be plain. */
    public void add(StreamMessage message, Stamp stamp, @Nullable String addedId) {
        int needed = length + lengthOf(message);
        if (needed > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(needed, Math.min(QueuedPacks.PACK_CAPACITY, 2 * needed)));
        }
        Headers headers = message.headers();
        int headersLength = headersLength(headers, addedId);
        if (headersLength > 0) {
            bytes[length++] = 'H';
        }
        put(PUB);
        put(message.subject());
        bytes[length++] = ' ';
        put(replyPrefix);
        length = stamp.writeTo(bytes, length);
        if (headersLength > 0) {
            putSize(headersLength);
        }
        putSize(headersLength + (long) message.body().length);
        putLineEnd();
        putHeaders(headers, addedId);
        put(message.body());
        putLineEnd();
    }

    private static int headersLength(@Nullable Headers headers, @Nullable String addedId) {
        if (addedId == null) {
            return headers == null ? 0 : headers.serializedLength();
        }
        int block = headers == null ? HEADERS_START.length() + END.length() : headers.serializedLength();
        return block + ID_START.length() + addedId.length() + END.length();
    }

    private void putHeaders(@Nullable Headers headers, @Nullable String addedId) {
        if (headers != null) {
            length += headers.serializeToArray(length, bytes);
        }
        if (addedId != null) {
            if (headers == null) {
                put(HEADERS_START);
            } else {
                length -= END.length();
            }
            put(ID_START);
            put(addedId);
            put(END + END);
        }
    }

    public int length() {
        return length;
    }

    /** Empties the pack, and returns the envelope's payload. A small pack is copied, so that it does not hold a large array while it waits. */
    public byte[] moveTo(QueuedPacks queued) {
        byte[] moved = bytes;
        if (length < QueuedPacks.PACK_CAPACITY / 4) {
            moved = Arrays.copyOf(bytes, length);
        } else {
            bytes = queued.spare();
        }
        byte[] reference = queued.add(moved, length);
        length = 0;
        return reference;
    }

    private void putLineEnd() {
        bytes[length++] = '\r';
        bytes[length++] = '\n';
    }

    private void put(String ascii) {
        length = Ascii.put(bytes, length, ascii);
    }

    private void put(byte[] source) {
        System.arraycopy(source, 0, bytes, length, source.length);
        length += source.length;
    }

    private void putSize(long size) {
        bytes[length] = ' ';
        length = Ascii.putDecimal(bytes, length + 1, size);
    }
}
