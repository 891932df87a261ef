package dev.natsbroker.broker.message;

import static dev.natsbroker.broker.message.PackFormat.ENTRY_HEAD;
import static dev.natsbroker.broker.message.PackFormat.getInt;
import static dev.natsbroker.broker.message.PackFormat.getLong;

/** Iterates over the messages of a {@linkplain PackFormat pack}. Reused for successive packs; owned by one thread. */
public final class PackReader {
    private final Message entry = new Message();
    private final DeliveryNumbers numbers = new DeliveryNumbers();
    private final OutboundMessage single = new OutboundMessage();
    private Message pack = new Message();
    private int ackPrefixLength;
    private int count;
    private int bodyBytes;
    private int at;

    /** Checks all of {@code message}, and goes before its first entry; returns false if it is malformed. */
    public boolean open(Message message) {
        byte[] bytes = message.buffer();
        pack = message;
        ackPrefixLength =
                DeliveryNumbers.offsetIn(bytes, message.replyOffset(), message.replyLength()) - message.replyOffset();
        if (ackPrefixLength < 0
                || message.headersLength() > 0
                || message.bodyLength() < PackFormat.HEAD
                || bytes[message.bodyOffset()] != PackFormat.VERSION) {
            return false;
        }
        count = 0;
        bodyBytes = 0;
        rewind();
        while (next()) {
            count++;
            bodyBytes += entry.bodyLength();
        }
        boolean isWhole = at == end() && count == getInt(bytes, message.bodyOffset() + PackFormat.COUNT_AT);
        rewind();
        return isWhole && count > 0;
    }

    /** The number of messages. */
    public int count() {
        return count;
    }

    /** The bytes of their headers and payloads. */
    public int bodyBytes() {
        return bodyBytes;
    }

    /** Goes before the first entry. */
    public void rewind() {
        at = pack.bodyOffset() + PackFormat.HEAD;
    }

    private int end() {
        return pack.bodyOffset() + pack.bodyLength();
    }

    /** Advances to the next entry; returns false if no valid one follows. */
    public boolean next() {
        byte[] bytes = pack.buffer();
        int rest = end() - at - ENTRY_HEAD;
        if (rest < 0) {
            return false;
        }
        int subject = getInt(bytes, at + PackFormat.SUBJECT_LENGTH_AT);
        int headers = getInt(bytes, at + PackFormat.HEADERS_LENGTH_AT);
        int payload = getInt(bytes, at + PackFormat.PAYLOAD_LENGTH_AT);
        numbers.set(
                getInt(bytes, at + PackFormat.DELIVERIES_AT),
                getLong(bytes, at),
                getLong(bytes, at + PackFormat.CONSUMER_SEQUENCE_AT),
                getLong(bytes, at + PackFormat.TIME_AT),
                getLong(bytes, at + PackFormat.PENDING_AT));
        boolean fits = subject > 0 && headers >= 0 && payload >= 0 && (long) subject + headers + payload <= rest;
        if (!fits
                || numbers.deliveries <= 0
                || (numbers.streamSequence | numbers.consumerSequence | numbers.pending) < 0) {
            return false;
        }
        entry.point(bytes, at + ENTRY_HEAD, subject, 0, 0);
        entry.body(at + ENTRY_HEAD + subject, headers, headers + payload);
        at = entry.bodyOffset() + entry.bodyLength();
        return true;
    }

    /** The subject, headers and payload of the current entry; it has no tail, and so cannot be delivered. */
    public Message entry() {
        return entry;
    }

    /** The current entry as the consumer would have sent it alone; valid until the next call. */
    public Message single() {
        byte[] bytes = pack.buffer();
        return single.to(pack.subjectBuffer(), pack.subjectOffset(), pack.subjectLength())
                .shownAs(bytes, entry.subjectOffset(), entry.subjectLength())
                .ackReply(bytes, pack.replyOffset(), ackPrefixLength, numbers)
                .openBody(entry.headersLength(), entry.bodyLength() - entry.headersLength())
                .put(bytes, entry.bodyOffset(), entry.bodyLength())
                .close()
                .view();
    }
}
