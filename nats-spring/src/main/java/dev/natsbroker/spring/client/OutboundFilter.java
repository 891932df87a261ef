package dev.natsbroker.spring.client;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;

/**
 * Stands between the client library's writer and a socket, and removes the envelope of each pack of publishes. Only control lines are looked
 * at; a payload is skipped by its size. Owned by the writer, which writes whole operations.
 */
public final class OutboundFilter {
    /** Of the envelope. It never leaves the process, so that no subject that an application takes from its input can equal it. */
    public static final String PACK_SUBJECT = "_PACK." + UUID.randomUUID();

    private static final byte[] ENVELOPE = (PACK_SUBJECT + ' ').getBytes(StandardCharsets.US_ASCII);
    private static final byte[] PUB = "PUB ".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] HPUB = "HPUB ".getBytes(StandardCharsets.US_ASCII);
    private static final int LINE_END = 2;

    /** The socket. */
    public interface Sink {
        void write(byte[] bytes, int length) throws IOException;
    }

    private final Sink sink;
    private byte[] kept = {};
    private int keptLength;

    public OutboundFilter(Sink sink) {
        this.sink = sink;
    }

    public void write(byte[] bytes, int length) throws IOException {
        keptLength = 0;
        int afterEnvelope = 0;
        for (int at = 0; at < length; ) {
            int lineEnd = lineEnd(bytes, at, length);
            boolean hasHeaders = startsWith(bytes, at, lineEnd, HPUB);
            int next = lineEnd + LINE_END;
            if (hasHeaders || startsWith(bytes, at, lineEnd, PUB)) {
                int sizeStart = tokenStart(bytes, lineEnd);
                if (startsWith(bytes, at + (hasHeaders ? HPUB : PUB).length, lineEnd, ENVELOPE)) {
                    keep(bytes, afterEnvelope, at);
                    // An agent that instruments the client library may have added headers.
                    afterEnvelope = next + (hasHeaders ? number(bytes, tokenStart(bytes, sizeStart - 1)) : 0);
                }
                next += number(bytes, sizeStart) + LINE_END;
            }
            at = next;
        }
        if (afterEnvelope == 0) {
            sink.write(bytes, length);
        } else {
            keep(bytes, afterEnvelope, length);
            sink.write(kept, keptLength);
        }
    }

    private void keep(byte[] bytes, int from, int to) {
        if (kept.length < keptLength + to - from) {
            kept = Arrays.copyOf(kept, bytes.length);
        }
        System.arraycopy(bytes, from, kept, keptLength, to - from);
        keptLength += to - from;
    }

    private static int lineEnd(byte[] bytes, int from, int to) {
        int at = from;
        while (at < to && bytes[at] != '\r') {
            at++;
        }
        return at;
    }

    private static boolean startsWith(byte[] bytes, int from, int to, byte[] prefix) {
        return to - from >= prefix.length && Arrays.equals(bytes, from, from + prefix.length, prefix, 0, prefix.length);
    }

    private static int tokenStart(byte[] bytes, int end) {
        int at = end;
        while (bytes[at - 1] != ' ') {
            at--;
        }
        return at;
    }

    private static int number(byte[] bytes, int from) {
        int value = 0;
        for (int at = from; bytes[at] >= '0' && bytes[at] <= '9'; at++) {
            value = 10 * value + bytes[at] - '0';
        }
        return value;
    }
}
