package dev.natsbroker.broker.message;

import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One message in the bytes in which it was received: a view, not a copy.
 *
 * <p>Owned by the thread that decodes; the object is reused for each message, so a caller that retains anything
 * beyond the call must copy the bytes. Layout of the viewed bytes:
 *
 * <pre>
 *   PUB subject [reply] size CRLF payload CRLF
 *               '------------ tail -----------'      HPUB: [reply] headers-size total-size CRLF headers payload CRLF
 * </pre>
 *
 * <p>The tail is what every receiver gets unchanged after {@code MSG subject sid }, so a delivery copies it in one operation.
 */
public final class Message {
    private static final byte[] ACK = "$JS.ACK.".getBytes(StandardCharsets.US_ASCII);

    private byte[] buffer = new byte[0];
    private byte[] subjectBuffer = buffer;
    private int subjectOffset;
    private int subjectLength;
    private byte[] shownBuffer = buffer;
    private int shownOffset;
    private int shownLength;
    private int replyOffset;
    private int replyLength;
    private int bodyOffset;
    private int headersLength;
    private int bodyLength;
    private byte[] tailBuffer = buffer;
    private int tailOffset;
    private int tailLength;
    private @Nullable MessageSender origin;
    private boolean isIndirect;

    /** Points the view at the subject, reply ({@code replyLength} 0: none) and body in {@code buffer}. */
    public void point(byte[] buffer, int subjectOffset, int subjectLength, int replyOffset, int replyLength) {
        if (this.buffer != buffer) { // it rarely changes, and storing a reference incurs a GC write barrier
            this.buffer = buffer;
        }
        subject(buffer, subjectOffset, subjectLength);
        this.replyOffset = replyOffset;
        this.replyLength = replyLength;
    }

    /** Sets the routing subject, which need not be in the buffer, for example after a mapping. */
    public void subject(byte[] subjectBuffer, int subjectOffset, int subjectLength) {
        if (this.subjectBuffer != subjectBuffer) {
            this.subjectBuffer = subjectBuffer;
        }
        this.subjectOffset = subjectOffset;
        this.subjectLength = subjectLength;
        this.shownLength = 0;
    }

    /** Sets the routing subject, but a stored message keeps the subject that receivers see. */
    public void reroute(byte[] subjectBuffer, int subjectOffset, int subjectLength) {
        int shown = shownLength;
        subject(subjectBuffer, subjectOffset, subjectLength);
        shownLength = shown;
    }

    /** Sets the subject that receivers see, if it differs from the routing subject: a stored message is sent to an inbox under its own subject. */
    public void shownAs(byte[] shownBuffer, int shownOffset, int shownLength) {
        if (this.shownBuffer != shownBuffer) {
            this.shownBuffer = shownBuffer;
        }
        this.shownOffset = shownOffset;
        this.shownLength = shownLength;
    }

    /** Points at headers ({@code headersLength} 0: none) and payload, {@code bodyLength} bytes together. */
    public void body(int bodyOffset, int headersLength, int bodyLength) {
        this.bodyOffset = bodyOffset;
        this.headersLength = headersLength;
        this.bodyLength = bodyLength;
    }

    /** Points at the bytes that follow {@code MSG subject sid } in a delivery, up to the final CRLF. */
    public void tail(byte[] tailBuffer, int tailOffset, int tailLength) {
        if (this.tailBuffer != tailBuffer) {
            this.tailBuffer = tailBuffer;
        }
        this.tailOffset = tailOffset;
        this.tailLength = tailLength;
    }

    /** Skips {@code bytes} at the start of the reply subject; a negative number restores them. */
    public void moveReply(int bytes) {
        replyOffset += bytes;
        replyLength -= bytes;
        tailOffset += bytes;
        tailLength -= bytes;
    }

    /** Sets the publisher of the messages that the view shows from now on. */
    public void origin(@Nullable MessageSender sender) {
        if (this.origin != sender) {
            this.origin = sender;
        }
    }

    /** The publisher, or null if it was the server itself. */
    public @Nullable MessageSender origin() {
        return origin;
    }

    /** Sets whether the server publishes it to a subject that a user has named. */
    public void indirect(boolean indirect) {
        this.isIndirect = indirect;
    }

    /** Whether the server publishes it to a subject that a user has named, so that no import may take it to an API. */
    public boolean isIndirect() {
        return isIndirect;
    }

    /** The bytes that hold reply, headers and payload, and the subject as it was published. */
    public byte[] buffer() {
        return buffer;
    }

    /** The bytes that hold the subject that receivers see. */
    public byte[] shownBuffer() {
        return shownLength > 0 ? shownBuffer : subjectBuffer;
    }

    /** Where the subject that receivers see starts in {@link #shownBuffer()}. */
    public int shownOffset() {
        return shownLength > 0 ? shownOffset : subjectOffset;
    }

    /** The length in bytes of the subject that receivers see. */
    public int shownLength() {
        return shownLength > 0 ? shownLength : subjectLength;
    }

    /** Whether receivers see a subject other than the routing subject. */
    public boolean isShownAsAnother() {
        return shownLength > 0;
    }

    /** The bytes that hold the routing subject. */
    public byte[] subjectBuffer() {
        return subjectBuffer;
    }

    /** Where the subject starts in {@link #subjectBuffer()}. */
    public int subjectOffset() {
        return subjectOffset;
    }

    /** The length of the subject in bytes. */
    public int subjectLength() {
        return subjectLength;
    }

    /** Where the reply subject starts. */
    public int replyOffset() {
        return replyOffset;
    }

    /** The length of the reply subject in bytes, 0 if there is none. */
    public int replyLength() {
        return replyLength;
    }

    /** Whether the message has a reply subject. */
    public boolean hasReply() {
        return replyLength > 0;
    }

    /** Whether the reply subject is a consumer's ack subject. */
    public boolean awaitsAck() {
        return replyLength > ACK.length && Subjects.equal(ACK, 0, buffer, replyOffset, ACK.length);
    }

    /** Where headers and payload start. */
    public int bodyOffset() {
        return bodyOffset;
    }

    /** The length of the header block in bytes, 0 if there is none. */
    public int headersLength() {
        return headersLength;
    }

    /** The length of headers and payload in bytes. */
    public int bodyLength() {
        return bodyLength;
    }

    /** The bytes that hold the tail. */
    public byte[] tailBuffer() {
        return tailBuffer;
    }

    /** Where the tail starts. */
    public int tailOffset() {
        return tailOffset;
    }

    /** The length of the tail in bytes. */
    public int tailLength() {
        return tailLength;
    }

    /** The routing subject as a string. It allocates, as {@link #copyPayload} does. */
    public String subjectText() {
        return new String(subjectBuffer, subjectOffset, subjectLength, StandardCharsets.UTF_8);
    }

    /** The body without its headers. */
    public byte[] copyPayload() {
        return Arrays.copyOfRange(buffer, bodyOffset + headersLength, bodyOffset + bodyLength);
    }
}
