package dev.natsbroker.broker.message;

import java.util.Arrays;

/**
 * A message that the server itself builds, encoded as it is delivered. Reused for successive messages; owned by the thread that fills it.
 *
 * <p>Filled in this order: {@link #to}, optionally {@link #shownAs}, optionally {@link #reply}, {@link #openBody}, {@link #put} as often as
 * needed, {@link #close}.
 */
public final class OutboundMessage {
    /** Each loop and lane keeps its largest message, so a large buffer is not doubled. */
    private static final int GROWTH_MAX = 64 << 10;

    private final Message view = new Message();
    private byte[] bytes = new byte[128];
    private int length;
    private int subjectLength;
    private int replyOffset;
    private int replyLength;
    private int tailOffset;
    private int bodyOffset;
    private int headersLength;
    private int payloadLength;
    private int shownLength;

    /** A copy of {@code message}, without its origin, that stays valid. */
    public static Message copyOf(Message message) {
        Message copy = new OutboundMessage()
                .addressedLike(message)
                .openBody(message.headersLength(), message.bodyLength() - message.headersLength())
                .put(message.buffer(), message.bodyOffset(), message.bodyLength())
                .close()
                .view();
        copy.indirect(message.isIndirect());
        return copy;
    }

    /** Lets go of the last message's sender, so that a closed connection does not stay reachable. */
    public void forgetOrigin() {
        view.origin(null);
    }

    /** Begins a message that is routed to {@code subject}. */
    public OutboundMessage to(byte[] subject, int offset, int subjectSize) {
        length = 0;
        shownLength = 0;
        replyLength = 0;
        put(subject, offset, subjectSize);
        subjectLength = subjectSize;
        tailOffset = length;
        replyOffset = length;
        return this;
    }

    /** Begins a message whose subject is the whole array. */
    public OutboundMessage to(byte[] subject) {
        return to(subject, 0, subject.length);
    }

    /** Begins a message that is routed to {@code subject} behind {@code prefix}. */
    public OutboundMessage to(byte[] prefix, byte[] subject, int offset, int subjectSize) {
        to(prefix).put(subject, offset, subjectSize);
        subjectLength = length;
        tailOffset = length;
        replyOffset = length;
        return this;
    }

    /** Begins a message with the subjects and the reply subject of {@code other}. */
    public OutboundMessage addressedLike(Message other) {
        to(other.subjectBuffer(), other.subjectOffset(), other.subjectLength());
        if (other.isShownAsAnother()) {
            shownAs(other.shownBuffer(), other.shownOffset(), other.shownLength());
        }
        return reply(other.buffer(), other.replyOffset(), other.replyLength());
    }

    /** Sets the subject that receivers see, if it differs from the routing subject. */
    public OutboundMessage shownAs(byte[] subject, int offset, int size) {
        put(subject, offset, size);
        shownLength = size;
        tailOffset = length;
        replyOffset = length;
        return this;
    }

    /** Sets the reply subject. */
    public OutboundMessage reply(byte[] subject, int offset, int size) {
        replyLength = size;
        if (size > 0) {
            put(subject, offset, size);
            ensure(1);
            bytes[length++] = ' ';
        }
        return this;
    }

    /** Sets the reply subject to an ack subject: a consumer's prefix, and the numbers of the delivery. */
    public OutboundMessage ackReply(byte[] prefix, int offset, int size, DeliveryNumbers numbers) {
        put(prefix, offset, size);
        ensure(DeliveryNumbers.LENGTH_MAX + 1);
        length = numbers.write(bytes, length);
        replyLength = length - replyOffset;
        bytes[length++] = ' ';
        return this;
    }

    /** Begins the body: {@code headers} bytes of a header block (0: none) and {@code payload} bytes follow by {@link #put}. */
    public OutboundMessage openBody(int headers, int payload) {
        headersLength = headers;
        payloadLength = payload;
        if (headers > 0) {
            putNumber(headers);
            ensure(1);
            bytes[length++] = ' ';
        }
        putNumber((long) headers + payload);
        ensure(headers + payload + 4);
        bytes[length++] = '\r';
        bytes[length++] = '\n';
        bodyOffset = length;
        return this;
    }

    /** Appends bytes to the part that was begun last. */
    public OutboundMessage put(byte[] source, int offset, int size) {
        ensure(size);
        System.arraycopy(source, offset, bytes, length, size);
        length += size;
        return this;
    }

    /** Appends all of {@code source}. */
    public OutboundMessage put(byte[] source) {
        return put(source, 0, source.length);
    }

    /** Appends what {@code guard} retains of a header block; {@link #openBody} has counted {@link HeaderGuard#linesLength} for it. */
    public OutboundMessage putLines(HeaderGuard guard, byte[] block, int offset, int size) {
        length = guard.copyLines(block, offset, size, bytes, length);
        return this;
    }

    /** Ends the message. */
    public OutboundMessage close() {
        if (length != bodyOffset + headersLength + payloadLength) {
            throw new IllegalStateException("Body has " + (length - bodyOffset) + " bytes, expected " + headersLength
                    + " of headers and " + payloadLength + " of payload");
        }
        ensure(2);
        bytes[length++] = '\r';
        bytes[length++] = '\n';
        view.point(bytes, 0, subjectLength, replyOffset, replyLength);
        view.shownAs(bytes, subjectLength, shownLength);
        view.body(bodyOffset, headersLength, headersLength + payloadLength);
        view.tail(bytes, tailOffset, length - tailOffset);
        view.indirect(false);
        return this;
    }

    /** A whole message with headers (empty: none) and payload. */
    public OutboundMessage body(byte[] headers, byte[] payload) {
        return openBody(headers.length, payload.length)
                .put(headers)
                .put(payload)
                .close();
    }

    /** The message, valid until the next {@link #to}. */
    public Message view() {
        return view;
    }

    /** Appends {@code value} (not negative) as digits; {@link Digits#count} returns their number. */
    public OutboundMessage putNumber(long value) {
        ensure(Digits.LENGTH_MAX);
        length = Digits.write(value, bytes, length);
        return this;
    }

    private void ensure(int space) {
        if (bytes.length - length < space) {
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length + Math.min(bytes.length, GROWTH_MAX), length + space));
        }
    }
}
