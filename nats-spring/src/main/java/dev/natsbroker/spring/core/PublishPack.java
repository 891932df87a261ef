package dev.natsbroker.spring.core;

import dev.natsbroker.spring.client.OutboundFilter;
import io.nats.client.impl.Headers;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Publishes in the form that they have on the wire, to pass the client library's outgoing queue as the payload of one message. The
 * {@link OutboundFilter} removes that message's envelope, so a server gets the same bytes as for single publishes. Not thread-safe.
 */
final class PublishPack {
    /** Of the envelope. It never leaves the process, so that no subject that an application takes from its input can equal it. */
    static final String SUBJECT = OutboundFilter.PACK_SUBJECT;

    /** Half of the client library's send buffer. */
    static final int CAPACITY = 32 * 1024;

    /** More than a message has besides its subjects, headers and payload. */
    private static final int FRAMING_MAX = 80;

    private static final byte[] PUB = "PUB ".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] HPUB = "HPUB ".getBytes(StandardCharsets.US_ASCII);

    private final byte[] replyPrefix;
    private final byte[] bytes = new byte[CAPACITY];
    private final long[] numbers = new long[CAPACITY / FRAMING_MAX];
    private int length;
    private int count;

    /** The reply subject of a message is {@code replyPrefix}, its number and its tag. */
    PublishPack(String replyPrefix) {
        this.replyPrefix = replyPrefix.getBytes(StandardCharsets.UTF_8);
    }

    /** Whether the subject is printable ASCII without wildcards and empty tokens. The client library decides on any other. */
    static boolean isPlain(String subject) {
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
    int lineLengthOf(StreamMessage message) {
        return message.subject().length() + replyPrefix.length + FRAMING_MAX;
    }

    /** An upper bound for the length of the whole message. */
    int lengthOf(StreamMessage message) {
        return lineLengthOf(message) + message.size();
    }

    int count() {
        return count;
    }

    /** Whether the pack would stay within {@code limit} bytes, which is at most {@link #CAPACITY}. */
    boolean hasRoomFor(StreamMessage message, int limit) {
        return count < numbers.length && length + lengthOf(message) <= limit;
    }

    /** There must be room, and the subject must be plain. */
    void add(long number, int tag, StreamMessage message) {
        Headers headers = message.headers();
        int headersLength = headers == null || headers.isEmpty() ? 0 : headers.serializedLength();
        put(headersLength == 0 ? PUB : HPUB);
        put(message.subject());
        put(' ');
        put(replyPrefix);
        putNumber(number);
        put(ReplyTags.SEPARATOR);
        putNumber(tag);
        put(' ');
        if (headersLength > 0) {
            putNumber(headersLength);
            put(' ');
        }
        putNumber(headersLength + (long) message.body().length);
        endLine();
        if (headers != null && headersLength > 0) {
            length += headers.serializeToArray(length, bytes);
        }
        put(message.body());
        endLine();
        numbers[count++] = number;
    }

    /** The envelope's payload. It lacks the last line end, which the client library adds. */
    byte[] payload() {
        return Arrays.copyOf(bytes, length - 2);
    }

    long[] numbers() {
        return Arrays.copyOf(numbers, count);
    }

    void clear() {
        length = 0;
        count = 0;
    }

    private void put(char ascii) {
        bytes[length++] = (byte) ascii;
    }

    private void put(String ascii) {
        for (int i = 0; i < ascii.length(); i++) {
            bytes[length + i] = (byte) ascii.charAt(i);
        }
        length += ascii.length();
    }

    private void put(byte[] source) {
        System.arraycopy(source, 0, bytes, length, source.length);
        length += source.length;
    }

    private void putNumber(long number) {
        int end = length + 1;
        for (long rest = number / 10; rest > 0; rest /= 10) {
            end++;
        }
        long rest = number;
        for (int at = end - 1; at >= length; at--) {
            bytes[at] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        length = end;
    }

    private void endLine() {
        put('\r');
        put('\n');
    }
}
