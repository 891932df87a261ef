package dev.natsbroker.broker.message;

import static dev.natsbroker.broker.message.PackFormat.ENTRY_HEAD;
import static dev.natsbroker.broker.message.PackFormat.putInt;
import static dev.natsbroker.broker.message.PackFormat.putLong;

import org.jspecify.annotations.Nullable;

/**
 * Fills a {@linkplain PackFormat pack} for a receiver that has accepted it beforehand, so that each message counts as delivered once it is added.
 * One for each publishing thread, which owns it, and sends the open pack before anything else.
 *
 * <pre>
 *   subject ... reply size CRLF payload CRLF       the line is written last, in front of the payload
 * </pre>
 */
public final class PackWriter {
    /** With its control line, a pack of this size fits one of the outbound buffers that a loop reuses. */
    private static final int BYTES_MAX = 63 << 10;

    private static final int LINE_END = 2;
    private static final byte[] NO_BYTES = {};

    private final DeliveryBatch batch;
    private final Message view = new Message();
    private final DeliveryNumbers last = new DeliveryNumbers();
    private final PackReader reader = new PackReader();
    private @Nullable Subscription receiver;
    private byte[] subject = NO_BYTES;
    private byte[] ackPrefix = NO_BYTES;
    private byte[] bytes = NO_BYTES;
    private int start;
    private int at;
    private int limit;
    private int count;
    private int bodyBytes;
    private int chargedBytes;

    /** Creates the writer of the thread that owns {@code batch}. */
    public PackWriter(DeliveryBatch batch) {
        this.batch = batch;
    }

    /**
     * Sends the open pack, and opens another; returns false if the subscriber accepts none.
     *
     * @param to the routing subject; not to be changed
     * @param prefix the consumer's ack subject up to its numbers; not to be changed
     */
    public boolean open(Subscription subscription, byte[] to, byte[] prefix, long bytesMax) {
        send();
        view.point(to, 0, to.length, 0, 0);
        int accepted = subscription.sink() instanceof PackSink sink ? sink.packBytesMax(view, subscription, batch) : 0;
        if (accepted <= 0) {
            return false;
        }
        start = to.length + prefix.length + DeliveryNumbers.LENGTH_MAX + 1 + Digits.LENGTH_MAX + LINE_END;
        if (bytes.length < start + BYTES_MAX + LINE_END) {
            bytes = new byte[2 * start + BYTES_MAX + LINE_END];
        }
        receiver = subscription;
        subject = to;
        ackPrefix = prefix;
        at = start + PackFormat.HEAD;
        limit = start + (int) Math.min(bytesMax, Math.min(accepted, BYTES_MAX));
        count = 0;
        bodyBytes = 0;
        chargedBytes = 0;
        return true;
    }

    /** Whether a pack is open that was opened with this very array as its subject. */
    public boolean isOpenFor(byte[] to) {
        return receiver != null && subject == to;
    }

    /** Whether a message with this many bytes of subject, headers and payload is small enough for packing to pay. */
    public static boolean isWorthPacking(long size, long bytesMax) {
        return PackFormat.HEAD + 2 * (ENTRY_HEAD + size) <= Math.min(bytesMax, BYTES_MAX);
    }

    /**
     * Adds a message to the open pack; returns false if there is no room.
     *
     * @param charged its size as it counts for {@code max_bytes}
     */
    public boolean add(Message message, DeliveryNumbers numbers, long charged) {
        int subjectLength = message.shownLength();
        int bodyLength = message.bodyLength();
        if ((long) ENTRY_HEAD + subjectLength + bodyLength > limit - at) {
            return false;
        }
        putLong(bytes, at, numbers.streamSequence);
        putLong(bytes, at + PackFormat.CONSUMER_SEQUENCE_AT, numbers.consumerSequence);
        putLong(bytes, at + PackFormat.TIME_AT, numbers.timeNanos);
        putLong(bytes, at + PackFormat.PENDING_AT, numbers.pending);
        putInt(bytes, at + PackFormat.DELIVERIES_AT, (int) numbers.deliveries);
        putInt(bytes, at + PackFormat.SUBJECT_LENGTH_AT, subjectLength);
        putInt(bytes, at + PackFormat.HEADERS_LENGTH_AT, message.headersLength());
        putInt(bytes, at + PackFormat.PAYLOAD_LENGTH_AT, bodyLength - message.headersLength());
        System.arraycopy(message.shownBuffer(), message.shownOffset(), bytes, at + ENTRY_HEAD, subjectLength);
        System.arraycopy(message.buffer(), message.bodyOffset(), bytes, at + ENTRY_HEAD + subjectLength, bodyLength);
        at += ENTRY_HEAD + subjectLength + bodyLength;
        last.set(0, numbers.streamSequence, numbers.consumerSequence, numbers.timeNanos, numbers.pending);
        count++;
        bodyBytes += bodyLength;
        chargedBytes += (int) charged;
        return true;
    }

    /** Sends the open pack, if there is one. A lone message is sent as itself. */
    public void send() {
        Subscription subscription = receiver;
        if (subscription == null) {
            return;
        }
        receiver = null;
        if (count > 0) {
            close();
            Message message = count == 1 && reader.open(view) && reader.next() ? reader.single() : view;
            ((PackSink) subscription.sink()).deliverPack(message, count, bodyBytes, subscription, batch);
        }
    }

    private void close() {
        bytes[start] = PackFormat.VERSION;
        putInt(bytes, start + PackFormat.COUNT_AT, count);
        putInt(bytes, start + PackFormat.CHARGED_AT, chargedBytes);
        int size = at - start;
        int replyLength = ackPrefix.length + last.length();
        int reply = start - LINE_END - Digits.count(size) - 1 - replyLength;
        System.arraycopy(subject, 0, bytes, 0, subject.length);
        System.arraycopy(ackPrefix, 0, bytes, reply, ackPrefix.length);
        bytes[last.write(bytes, reply + ackPrefix.length)] = ' ';
        putLineEnd(Digits.write(size, bytes, reply + replyLength + 1));
        putLineEnd(at);
        view.point(bytes, 0, subject.length, reply, replyLength);
        view.body(start, 0, size);
        view.tail(bytes, reply, at + LINE_END - reply);
    }

    private void putLineEnd(int offset) {
        bytes[offset] = '\r';
        bytes[offset + 1] = '\n';
    }
}
