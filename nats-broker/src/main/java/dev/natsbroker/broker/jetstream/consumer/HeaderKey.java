package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.message.HeaderLines;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** The key of a message is its header {@code Nats-Msg-Key}, or else its subject. Immutable. */
final class HeaderKey extends KeyRule {
    private static final byte[] NAME = "Nats-Msg-Key:".getBytes(StandardCharsets.US_ASCII);

    HeaderKey() {
        super(1);
    }

    @Override
    boolean matches(StoredMessage message) {
        return true;
    }

    @Override
    long hashOf(StoredMessage message) {
        byte[] bytes = message.buffer();
        int start = HeaderLines.find(bytes, message.headersOffset(), message.payloadOffset(), NAME);
        if (start < 0) {
            return hashOf(bytes, message.subjectOffset(), message.headersOffset());
        }
        int end = HeaderLines.lineEnd(bytes, start, message.payloadOffset());
        while (end > start && bytes[end - 1] == ' ') {
            end--;
        }
        return hashOf(bytes, start, end);
    }

    /** Clients differ in what they percent-encode, and two spellings of a key must not be two keys. */
    private static long hashOf(byte[] bytes, int start, int end) {
        long hash = MULTIPLIER;
        int at = start;
        while (at < end) {
            if (isEscape(bytes, at, end)) {
                hash = add(hash, (byte)
                        (HexFormat.fromHexDigit(bytes[at + 1]) << 4 | HexFormat.fromHexDigit(bytes[at + 2])));
                at += 3;
            } else {
                hash = add(hash, bytes[at++]);
            }
        }
        return hash;
    }

    private static boolean isEscape(byte[] bytes, int at, int end) {
        return bytes[at] == '%'
                && at + 2 < end
                && HexFormat.isHexDigit(bytes[at + 1])
                && HexFormat.isHexDigit(bytes[at + 2]);
    }
}
