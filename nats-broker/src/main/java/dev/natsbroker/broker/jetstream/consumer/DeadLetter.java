package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.store.DeadLetterState;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.stream.message.HeaderBlock;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeader;
import dev.natsbroker.broker.message.HeaderLines;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.UUID;

/**
 * The content of a dead letter.
 *
 * @param headers the original's headers without directives to the server, and those that describe the failure
 * @param payload the original's payload
 */
public record DeadLetter(byte[] headers, byte[] payload) {
    private static final String PREFIX = "Nats-Dead-Letter-";
    private static final String PATH = PREFIX + "Path";
    private static final String SENDER = PREFIX + "Sender";
    private static final String ID = PublishHeader.MSG_ID.headerName();
    private static final String REQUEST_INFO = PublishHeader.REQUEST_INFO.headerName();

    /** A copy of a stored message, which may be anything. */
    public static DeadLetter copyOf(StoredMessage message) {
        int payload = message.payloadOffset();
        return new DeadLetter(
                Arrays.copyOfRange(message.buffer(), message.headersOffset(), payload),
                Arrays.copyOfRange(message.buffer(), payload, payload + message.payloadLength()));
    }

    static DeadLetter of(
            StoredMessage message, String stream, String consumer, int deliveries, DeadLetterState.Failure failure) {
        DeadLetter original = copyOf(message);
        HeaderBlock block = original.withoutDirectives()
                .add(ID, failure.id())
                .add(
                        PREFIX + "Subject",
                        new String(
                                message.buffer(),
                                message.subjectOffset(),
                                message.subjectLength(),
                                StandardCharsets.UTF_8))
                .add(PREFIX + "Stream", stream)
                .add(PREFIX + "Sequence", Long.toString(message.sequence()))
                .add(PREFIX + "Consumer", consumer)
                .add(PREFIX + "Deliveries", Integer.toString(deliveries))
                .add(PREFIX + "Cause", failure.cause())
                .add(PATH, (original.header(PATH) + ' ' + stream + '/' + consumer).strip());
        addIfSet(block, PREFIX + "Message", failure.message());
        addIfSet(block, SENDER, original.header(REQUEST_INFO));
        return new DeadLetter(block.toByteArray(), original.payload);
    }

    private static HeaderBlock addIfSet(HeaderBlock block, String name, String value) {
        return value.isEmpty() ? block : block.add(name, value);
    }

    /** A header block without its empty last line cannot be continued, and is dropped. */
    private HeaderBlock withoutDirectives() {
        boolean isComplete = new String(headers, StandardCharsets.ISO_8859_1).endsWith("\r\n\r\n");
        HeaderBlock block = new HeaderBlock().copy(headers, 0, isComplete ? headers.length : 0);
        for (PublishHeader directive : PublishHeader.values()) {
            if (directive != PublishHeader.KV_OPERATION) {
                block.remove(directive.headerName());
            }
        }
        return block.removePrefix(PREFIX).removePrefix("Nats-Trace-");
    }

    /** The stream that it claims to come from; empty if it names none. */
    public String stream() {
        return header(PREFIX + "Stream");
    }

    /** The consumer that it claims to come from; empty if it names none. */
    public String consumer() {
        return header(PREFIX + "Consumer");
    }

    String subject() {
        return header(PREFIX + "Subject");
    }

    String id() {
        return header(ID);
    }

    /** The original's sequence; 0 if it names none. */
    long sequence() {
        String text = header(PREFIX + "Sequence");
        return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
    }

    /** Whether it was a dead letter of this consumer before. */
    boolean hasPassed(String stream, String consumer) {
        return (' ' + header(PATH) + ' ').contains(' ' + stream + '/' + consumer + ' ');
    }

    /** The headers with which the original is stored again. */
    byte[] originalHeaders() {
        return addIfSet(withoutDirectives(), REQUEST_INFO, header(SENDER)).toByteArray();
    }

    /** 128 bits of a SHA-256 over everything that a redrive uses. */
    UUID digest() {
        try {
            MessageDigest sha = MessageDigest.getInstance("SHA-256");
            byte[] original = originalHeaders();
            sha.update((id() + "\r\n" + subject() + "\r\n" + sequence() + ' ' + original.length + ' ')
                    .getBytes(StandardCharsets.UTF_8));
            sha.update(original);
            ByteBuffer hash = ByteBuffer.wrap(sha.digest(payload));
            return new UUID(hash.getLong(), hash.getLong());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JVM has SHA-256", e);
        }
    }

    private String header(String name) {
        int start = HeaderLines.find(headers, 0, headers.length, AsciiBuffer.of(name + ':'));
        return start < 0
                ? ""
                : new String(
                        headers,
                        start,
                        HeaderLines.lineEnd(headers, start, headers.length) - start,
                        StandardCharsets.UTF_8);
    }
}
