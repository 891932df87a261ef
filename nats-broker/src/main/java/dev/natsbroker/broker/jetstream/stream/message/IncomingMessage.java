package dev.natsbroker.broker.jetstream.stream.message;

import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.message.FastBatchSubject;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.SizeNotice;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A message being ingested by a stream: the content to store, the publisher's reply subject, and the results of the checks. Reused; owned by
 * the lane.
 */
public final class IncomingMessage {
    /** Which older messages a message replaces. */
    public enum Rollup {
        /** None. */
        NONE,
        /** Those of its subject. */
        SUBJECT,
        /** All. */
        ALL;

        /** What the headers ask for; {@link #NONE} for an invalid value, too. */
        public static Rollup of(PublishHeaders headers) {
            if (!headers.hasValue(PublishHeader.ROLLUP)) {
                return NONE;
            }
            if (headers.isIgnoringCase(PublishHeader.ROLLUP, "sub")) {
                return SUBJECT;
            }
            return headers.isIgnoringCase(PublishHeader.ROLLUP, "all") ? ALL : NONE;
        }
    }

    private static final byte[] DEAD_LETTER_REPLY_BYTES =
            SizeNotice.DEAD_LETTER_REPLY.getBytes(StandardCharsets.US_ASCII);
    private static final byte[] GATEWAY_REPLY = "_GR_.".getBytes(StandardCharsets.US_ASCII);

    /** That token, and the hashes of a cluster and a server. */
    private static final int GATEWAY_PREFIX_LENGTH = "_GR_.cccccc.ssssss.".length();

    private static final byte[] NOTHING = {};
    private static final byte[] IMPORTED_REPLY = "_R_.".getBytes(StandardCharsets.US_ASCII);

    private final NewMessage message = new NewMessage();
    private final PublishHeaders headers = new PublishHeaders();
    private final HeaderBlock rewritten = new HeaderBlock();
    private byte[] reply = NOTHING;
    private int replyOffset;
    private int replyLength;
    private byte @Nullable [] importedBatchReply;
    private boolean sourced;
    private boolean deadLetter;
    private boolean routed;
    private boolean seenBySubscribers;

    private Rollup rollup = Rollup.NONE;
    private long ttlSeconds;
    private @Nullable String counterTotal;
    private long duplicateOf;
    private long lastOfSubject;

    /** Wraps a message that a client has published, without copying, and scans its headers. */
    public void take(Message published, boolean keepsSender) {
        byte[] bytes = published.buffer();
        int body = published.bodyOffset();
        int headersLength = published.headersLength();
        message.subject(bytes, published.subjectOffset(), published.subjectLength());
        message.payload(bytes, body + headersLength, published.bodyLength() - headersLength);
        reply(bytes, published.replyOffset(), published.replyLength());
        begin(false);
        headers(bytes, body, headersLength, keepsSender);
        if (headers.has(PublishHeader.DEAD_LETTER_PATH)) {
            deadLetter = replyHas(DEAD_LETTER_REPLY_BYTES, gatewayPrefixLength());
            if (!deadLetter) {
                rewrite(edit().remove(PublishHeader.DEAD_LETTER_PATH.guard())); // consumers detect loops by it
            }
        }
    }

    /** How much a gateway has put before the reply subject. */
    public int gatewayPrefixLength() {
        return replyLength > GATEWAY_PREFIX_LENGTH && replyHas(GATEWAY_REPLY, 0) ? GATEWAY_PREFIX_LENGTH : 0;
    }

    private boolean replyHas(byte[] text, int at) {
        return replyLength >= at + text.length && Subjects.equal(text, 0, reply, replyOffset + at, text.length);
    }

    /** Whether a server has published it as the dead letter of one of its consumers. */
    public boolean isDeadLetter() {
        return deadLetter;
    }

    /**
     * Wraps a message that the server itself produces, which needs no ack.
     *
     * @param fromSource whether it comes from another stream, which has checked it
     */
    public void take(byte[] subject, byte[] headerBlock, byte[] payload, boolean fromSource) {
        message.subject(subject, 0, subject.length);
        message.payload(payload, 0, payload.length);
        reply(NOTHING, 0, 0);
        begin(fromSource);
        // A staged message has kept only a verified sender. A schedule can copy the message of another publisher.
        headers(headerBlock, 0, headerBlock.length, !fromSource);
    }

    /** Wraps a message that another stream has delivered, without copying; it needs no ack. */
    public void takeCopy(Message delivered, boolean keepsSender) {
        byte[] bytes = delivered.buffer();
        int body = delivered.bodyOffset();
        int headersLength = delivered.headersLength();
        message.subject(bytes, delivered.subjectOffset(), delivered.subjectLength());
        message.payload(bytes, body + headersLength, delivered.bodyLength() - headersLength);
        reply(NOTHING, 0, 0);
        begin(true);
        headers(bytes, body, headersLength, keepsSender);
    }

    private void begin(boolean fromSource) {
        importedBatchReply = null;
        sourced = fromSource;
        deadLetter = false;
        routed(false, false);
        rollup(Rollup.NONE);
        ttlSeconds = 0;
        counterTotal = null;
        duplicateOf = 0;
        lastOfSubject = 0;
    }

    private void headers(byte[] bytes, int offset, int length, boolean keepsSender) {
        message.headers(bytes, offset, length);
        if (length == 0) {
            headers.clear();
            return;
        }
        if (HeaderBlock.hasStatus(bytes, offset, length)) {
            rewrite(rewritten.copyWithoutStatus(bytes, offset, length));
        } else {
            headers.scan(bytes, offset, length);
        }
        if (headers.has(PublishHeader.REQUEST_INFO)) {
            importedBatchReply = mayBeOfImportedBatch() ? batchReplyIn(headers.text(PublishHeader.REQUEST_INFO)) : null;
            if (!keepsSender) {
                rewrite(edit().remove(PublishHeader.REQUEST_INFO.guard()));
            }
        }
    }

    /** A service may publish the header again, with a reply subject of its own. */
    private boolean mayBeOfImportedBatch() {
        if (!replyHas(IMPORTED_REPLY, 0)) {
            return false;
        }
        int start = headers.start(PublishHeader.REQUEST_INFO);
        for (int length = headers.length(PublishHeader.REQUEST_INFO); length > 0; length--) {
            if (FastBatchSubject.isAt(headers.bytes(), start, length)) {
                return true;
            }
        }
        return false;
    }

    /** A client may have written the header. */
    private static byte @Nullable [] batchReplyIn(String requestInfo) {
        String reply = GoJson.pick(requestInfo, ImportedRequest.class).reply;
        return reply.endsWith(FastBatchSubject.SUFFIX) ? reply.getBytes(StandardCharsets.UTF_8) : null;
    }

    private record ImportedRequest(String reply) {}

    /** Whether it belongs to a fast batch. */
    public boolean isOfFastBatch() {
        return importedBatchReply != null || FastBatchSubject.isAt(reply, replyOffset, replyLength);
    }

    /** The reply subject of a fast batch before a service import replaced it; null if there is none. */
    public byte @Nullable [] importedBatchReply() {
        return importedBatchReply;
    }

    /** Whether some client library may read {@code header} in this message, however it is spelled. */
    public boolean claims(PublishHeader header) {
        return header.guard().isClaimedIn(message.headers, message.headersOffset, message.headersLength);
    }

    /** An editable copy of the headers; to be followed by {@link #rewrite}. */
    public HeaderBlock edit() {
        if (message.headers == rewritten.bytes() && message.headersLength > 0) {
            return rewritten;
        }
        return rewritten.copy(message.headers, message.headersOffset, message.headersLength);
    }

    /** Stores {@code block} instead of the received headers. */
    public void rewrite(HeaderBlock block) {
        message.headers(block.bytes(), 0, block.length());
        headers.scan(block.bytes(), 0, block.length());
    }

    /** The previous sequence on its subject, 0 for none; set when the message is stored, if it is to be republished. */
    public long lastOfSubject() {
        return lastOfSubject;
    }

    public void lastOfSubject(long sequence) {
        lastOfSubject = sequence;
    }

    /** Sets the publisher's reply subject; length 0 for none. */
    public void reply(byte[] bytes, int offset, int length) {
        if (this.reply != bytes) { // saves a GC write barrier
            this.reply = bytes;
        }
        this.replyOffset = offset;
        this.replyLength = length;
    }

    /** The message to store. */
    public NewMessage message() {
        return message;
    }

    /** The scanned headers. */
    public PublishHeaders headers() {
        return headers;
    }

    /** The array with the publisher's reply subject. */
    public byte[] reply() {
        return reply;
    }

    /** Where that subject starts. */
    public int replyOffset() {
        return replyOffset;
    }

    /** The length of that subject, 0 for none. */
    public int replyLength() {
        return replyLength;
    }

    /** Whether it comes from another stream, which has checked it. */
    public boolean isSourced() {
        return sourced;
    }

    /** Whether a server has chosen this partition for it. */
    public boolean isRouted() {
        return routed;
    }

    /** Whether it was routed, and published under the subject that it is stored with. */
    public boolean isSeenBySubscribers() {
        return seenBySubscribers;
    }

    public void routed(boolean isRouted, boolean isSeen) {
        routed = isRouted;
        seenBySubscribers = isSeen;
    }

    /** Which older messages it replaces. */
    public Rollup rollup() {
        return rollup;
    }

    public void rollup(Rollup value) {
        if (this.rollup != value) { // saves a GC write barrier
            this.rollup = value;
        }
    }

    /** Its TTL in seconds; 0 for none of its own, -1 if it never expires. */
    public long ttlSeconds() {
        return ttlSeconds;
    }

    public void ttlSeconds(long value) {
        this.ttlSeconds = value;
    }

    /** The new total of a counter, for the acknowledgement. */
    public @Nullable String counterTotal() {
        return counterTotal;
    }

    public void counterTotal(String value) {
        this.counterTotal = value;
    }

    /** The sequence of the message that this one duplicates. */
    public long duplicateOf() {
        return duplicateOf;
    }

    public void duplicateOf(long value) {
        this.duplicateOf = value;
    }

    /** The length of headers and payload together. */
    public long size() {
        return (long) message.headersLength + message.payloadLength;
    }
}
