package dev.natsbroker.broker.jetstream.store;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A consumer's own copy of a pending message, which the limits of its stream cannot remove.
 *
 * @param sequence the stream sequence of the original
 * @param timeNanos when it was stored, since the epoch
 * @param bytes subject, headers and payload; not to be modified
 * @param subjectLength the length of the subject
 * @param headersLength the length of the header block
 * @param deadLetter the digest of the dead letter from which it was redriven; null if it was not
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record KeptMessage(
        long sequence,
        long timeNanos,
        byte[] bytes,
        int subjectLength,
        int headersLength,
        @Nullable UUID deadLetter) {

    /** Rejects what a client's archive could use to write into a receiver's protocol line. */
    public KeptMessage {
        if (subjectLength < 0
                || headersLength < 0
                || (long) subjectLength + headersLength > bytes.length
                || !isValidSubject(new String(bytes, 0, subjectLength, StandardCharsets.ISO_8859_1))) {
            throw new IllegalArgumentException("The copy of message " + sequence + " has no valid subject");
        }
    }

    /** Whether a protocol line can carry the subject. */
    public static boolean isValidSubject(String subject) {
        return !subject.isEmpty() && subject.chars().noneMatch(c -> c == ' ' || c == '\t' || c == '\r' || c == '\n');
    }

    /** Copies a stored message. */
    public static KeptMessage of(StoredMessage message, @Nullable UUID deadLetter) {
        int end = message.payloadOffset() + message.payloadLength();
        return new KeptMessage(
                message.sequence(),
                message.timeNanos(),
                Arrays.copyOfRange(message.buffer(), message.subjectOffset(), end),
                message.subjectLength(),
                message.headersLength(),
                deadLetter);
    }

    /** Whether it is a copy of this message, and does not just have its sequence. */
    public boolean isCopyOf(StoredMessage message) {
        int end = message.payloadOffset() + message.payloadLength();
        return timeNanos == message.timeNanos()
                && Arrays.equals(bytes, 0, bytes.length, message.buffer(), message.subjectOffset(), end);
    }

    /** Points a view at it. */
    public void readInto(StoredMessage view) {
        int payloadLength = bytes.length - subjectLength - headersLength;
        view.point(bytes, sequence, timeNanos, 0, subjectLength, headersLength, payloadLength);
    }
}
