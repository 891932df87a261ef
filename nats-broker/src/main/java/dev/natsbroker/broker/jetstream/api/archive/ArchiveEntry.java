package dev.natsbroker.broker.jetstream.api.archive;

import dev.natsbroker.broker.jetstream.store.NewMessage;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * One entry of an archive: a message, or a file of JSON.
 *
 * <pre>
 *   uvarint length of the name, varint time in nanoseconds, uvarint sequence,
 *   uvarint length of the headers, uvarint length of the payload, name, headers, payload
 * </pre>
 *
 * @param name the subject of a message, else the name of a file
 * @param timeNanos when it was stored, in nanoseconds since 1970
 * @param sequence the stream sequence; 0 for files
 * @param headers the header block of a message, or empty
 * @param payload the payload of a message, or the text of a file
 */
public record ArchiveEntry(byte[] name, long timeNanos, long sequence, byte[] headers, byte[] payload) {
    /** The name prefix of consumer files. */
    public static final String CONSUMERS = "consumers/";
    /** The name of the stream state file, which comes first. */
    public static final String STATE = "state.json";

    private static final int OBJECT_BYTES = 128;
    private static final byte[] NOTHING = {};

    /** A file. */
    public static ArchiveEntry file(String name, long timeNanos, byte[] json) {
        return new ArchiveEntry(name.getBytes(StandardCharsets.UTF_8), timeNanos, 0, NOTHING, json);
    }

    /** A message with its own copy of the bytes. */
    public static ArchiveEntry copyOf(NewMessage message) {
        return new ArchiveEntry(
                Arrays.copyOfRange(
                        message.subject, message.subjectOffset, message.subjectOffset + message.subjectLength),
                message.timeNanos,
                message.sequence,
                Arrays.copyOfRange(
                        message.headers, message.headersOffset, message.headersOffset + message.headersLength),
                Arrays.copyOfRange(
                        message.payload, message.payloadOffset, message.payloadOffset + message.payloadLength));
    }

    /** A view of this message for a store. */
    public NewMessage toMessage() {
        NewMessage message = new NewMessage();
        message.sequence = sequence;
        message.timeNanos = timeNanos;
        message.subject(name, 0, name.length);
        message.headers(headers, 0, headers.length);
        message.payload(payload, 0, payload.length);
        return message;
    }

    /** About the heap that it takes. */
    public long memoryBytes() {
        return memoryBytesOf((long) name.length + headers.length + payload.length);
    }

    static long memoryBytesOf(long contentBytes) {
        return OBJECT_BYTES + contentBytes;
    }

    /** Whether it is a message. */
    public boolean isMessage() {
        return sequence != 0;
    }

    /** Whether it marks the end of the archive. */
    public boolean isEnd() {
        return name.length == 0 && sequence == 0;
    }

    /** The name as text. */
    public String text() {
        return new String(name, StandardCharsets.UTF_8);
    }
}
