package dev.natsbroker.broker.jetstream.stream.message;

import dev.natsbroker.broker.jetstream.store.NewMessage;
import java.util.Arrays;

/** A copy of a message of an atomic batch that waits for the commit. Owned by the lane. */
public final class StagedMessage {
    private static final int OVERHEAD = 96;

    private final boolean isRouted;
    private final boolean isSeenBySubscribers;

    final byte[] subject;
    byte[] payload;
    byte[] headers;
    /** Its sequence and timestamp, once it is stored. */
    private long sequence;

    private long timeNanos;
    private long lastOfSubject;

    public StagedMessage(IncomingMessage incoming) {
        NewMessage from = incoming.message();
        subject = Arrays.copyOfRange(from.subject, from.subjectOffset, from.subjectOffset + from.subjectLength);
        headers = headersOf(incoming);
        payload = payloadOf(incoming);
        isRouted = incoming.isRouted();
        isSeenBySubscribers = incoming.isSeenBySubscribers();
    }

    private static byte[] headersOf(IncomingMessage incoming) {
        NewMessage from = incoming.message();
        return Arrays.copyOfRange(from.headers, from.headersOffset, from.headersOffset + from.headersLength);
    }

    private static byte[] payloadOf(IncomingMessage incoming) {
        NewMessage from = incoming.message();
        return Arrays.copyOfRange(from.payload, from.payloadOffset, from.payloadOffset + from.payloadLength);
    }

    /** Its memory usage. */
    public long bytes() {
        return (long) OVERHEAD + subject.length + headers.length + payload.length;
    }

    /** Points {@code incoming} at this message. */
    public void show(IncomingMessage incoming) {
        incoming.take(subject, headers, payload, false);
        incoming.routed(isRouted, isSeenBySubscribers);
    }

    /** Keeps the headers as the checks have rewritten them. */
    public void keepHeaders(IncomingMessage incoming) {
        headers = headersOf(incoming);
    }

    /** Retains the message as stored, since a counter's payload differs from the published one. */
    public void keepStored(IncomingMessage stored) {
        headers = headersOf(stored);
        payload = stored.message().payload == payload ? payload : payloadOf(stored);
        sequence = stored.message().sequence;
        timeNanos = stored.message().timeNanos;
        lastOfSubject = stored.lastOfSubject();
    }

    /** Points {@code incoming} at the message as stored. */
    public void showStored(IncomingMessage incoming) {
        show(incoming);
        incoming.message().sequence = sequence;
        incoming.message().timeNanos = timeNanos;
        incoming.lastOfSubject(lastOfSubject);
    }

    /** Adds a header. */
    public void add(PublishHeader header, String value) {
        headers = new HeaderBlock()
                .copy(headers, 0, headers.length)
                .set(header.headerName(), value)
                .toByteArray();
    }
}
