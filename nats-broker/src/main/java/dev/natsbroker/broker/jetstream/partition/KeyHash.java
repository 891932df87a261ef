package dev.natsbroker.broker.jetstream.partition;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.message.HeaderLines;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.subject.Subjects;
import java.util.HexFormat;

/** The hash that chooses a partition: FNV-1a of 32 bits over the key in UTF-8, as the starter and the mapping function {@code partition()} have it. */
final class KeyHash {
    private static final int OFFSET = 0x811c9dc5;
    private static final int PRIME = 0x01000193;
    private static final int ESCAPE_LENGTH = 3;
    private static final byte[] HEADER = "Nats-Msg-Key:".getBytes(UTF_8);

    private KeyHash() {}

    /** Of the token with this index in the subject, which begins at {@code start}. */
    static int ofToken(Message message, int start, int index) {
        byte[] subject = message.subjectBuffer();
        int end = message.subjectOffset() + message.subjectLength();
        int token = start;
        for (int i = 0; i < index; i++) {
            token = Subjects.tokenEnd(subject, token, end) + 1;
        }
        return of(subject, token, Subjects.tokenEnd(subject, token, end));
    }

    /** Of the message key, or else of the subject, which begins at {@code start}. */
    static int ofMessageKey(Message message, int start) {
        byte[] bytes = message.buffer();
        int headersEnd = message.bodyOffset() + message.headersLength();
        int key = HeaderLines.find(bytes, message.bodyOffset(), headersEnd, HEADER);
        if (key < 0) {
            return of(message.subjectBuffer(), start, message.subjectOffset() + message.subjectLength());
        }
        int end = HeaderLines.lineEnd(bytes, key, headersEnd);
        while (end > key && bytes[end - 1] == ' ') {
            end--;
        }
        boolean isEmptyKey = end == key + 1 && bytes[key] == '%';
        return isEmptyKey ? OFFSET : ofEncoded(bytes, key, end);
    }

    private static int of(byte[] bytes, int start, int end) {
        int hash = OFFSET;
        for (int at = start; at < end; at++) {
            hash = add(hash, bytes[at]);
        }
        return hash;
    }

    /** Not every client encodes its keys, so a percent sign that does not begin a character stands for itself. */
    private static int ofEncoded(byte[] bytes, int start, int end) {
        int hash = OFFSET;
        int at = start;
        while (at < end) {
            int escapes = escapesOfCharacter(bytes, at, end);
            if (escapes == 0) {
                hash = add(hash, bytes[at++]);
            }
            for (int i = 0; i < escapes; i++) {
                hash = add(hash, escapedByte(bytes, at, end));
                at += ESCAPE_LENGTH;
            }
        }
        return hash;
    }

    private static int escapesOfCharacter(byte[] bytes, int at, int end) {
        int first = escapedByte(bytes, at, end);
        if (first < 0 || isContinuation(first)) {
            return 0;
        }
        int length = first < 0x80 ? 1 : first < 0xE0 ? 2 : first < 0xF0 ? 3 : 4;
        for (int i = 1; i < length; i++) {
            if (!isContinuation(escapedByte(bytes, at + i * ESCAPE_LENGTH, end))) {
                return 0;
            }
        }
        return length;
    }

    private static boolean isContinuation(int value) {
        return value >> 6 == 0b10;
    }

    /** -1 if there is no escape. */
    private static int escapedByte(byte[] bytes, int at, int end) {
        return at + 2 < end
                        && bytes[at] == '%'
                        && HexFormat.isHexDigit(bytes[at + 1])
                        && HexFormat.isHexDigit(bytes[at + 2])
                ? HexFormat.fromHexDigit(bytes[at + 1]) << 4 | HexFormat.fromHexDigit(bytes[at + 2])
                : -1;
    }

    private static int add(int hash, int value) {
        return (hash ^ (value & 0xFF)) * PRIME;
    }
}
