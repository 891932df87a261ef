package dev.natsbroker.broker.jetstream.stream.read;

import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.core.StreamHost;
import dev.natsbroker.broker.jetstream.stream.message.TimeText;
import dev.natsbroker.broker.message.Digits;
import dev.natsbroker.broker.message.HeaderGuard;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Writes responses to direct gets: the stored headers, the stream's headers and the payload. Nothing is allocated. Owned by the lane. */
final class DirectReply {
    private static final HeaderGuard ADDED =
            HeaderGuard.of("Nats-Stream", "Nats-Subject", "Nats-Sequence", "Nats-Time-Stamp");
    private static final HeaderGuard ADDED_IN_BATCH = ADDED.and("Nats-Num-Pending", "Nats-Last-Sequence");
    private static final byte[] SEQUENCE = ascii("\r\nNats-Sequence: ");
    private static final byte[] TIME = ascii("\r\nNats-Time-Stamp: ");
    private static final byte[] PENDING = ascii("\r\nNats-Num-Pending: ");
    private static final byte[] LAST = ascii("\r\nNats-Last-Sequence: ");
    private static final byte[] UP_TO = ascii("\r\nNats-UpTo-Sequence: ");
    private static final byte[] END_OF_BATCH = ascii("NATS/1.0 204 EOB");
    private static final byte[] NOT_FOUND = ascii("NATS/1.0 404");
    private static final byte[] UNAVAILABLE = ascii("NATS/1.0 503");
    private static final byte[] END = ascii("\r\n\r\n");
    private static final byte[] NOTHING = {};

    private final StreamContext context;
    private final StreamHost host;
    private final byte[] stream;
    private final TimeText time = new TimeText();

    DirectReply(StreamContext context) {
        this.context = context;
        this.host = context.host();
        this.stream = ascii("Nats-Stream: " + context.config().name() + "\r\nNats-Subject: ");
    }

    /** Sends a single message. */
    void message(StoredMessage stored, byte[] reply, int offset, int length) {
        write(stored, -1, 0, reply, offset, length);
    }

    /** Sends a message of a batch; {@code pending} more follow, and {@code last} is the previous sequence. */
    void message(StoredMessage stored, long pending, long last, byte[] reply) {
        write(stored, pending, last, reply, 0, reply.length);
    }

    private void write(StoredMessage stored, long pending, long last, byte[] reply, int offset, int length) {
        byte[] bytes = stored.buffer();
        time.format(stored.timeNanos());
        HeaderGuard guard = pending >= 0 ? ADDED_IN_BATCH : ADDED;
        int size = guard.linesLength(bytes, stored.headersOffset(), stored.headersLength())
                + stream.length
                + stored.subjectLength()
                + SEQUENCE.length
                + Digits.count(stored.sequence())
                + TIME.length
                + time.length()
                + END.length;
        if (pending >= 0) {
            size += PENDING.length + Digits.count(pending) + LAST.length + Digits.count(last);
        }
        OutboundMessage outbound = host.outbound();
        outbound.to(reply, offset, length).openBody(size, stored.payloadLength());
        outbound.putLines(guard, bytes, stored.headersOffset(), stored.headersLength())
                .put(stream)
                .put(bytes, stored.subjectOffset(), stored.subjectLength())
                .put(SEQUENCE)
                .putNumber(stored.sequence())
                .put(TIME)
                .put(time.bytes(), 0, time.length());
        if (pending >= 0) {
            outbound.put(PENDING).putNumber(pending).put(LAST).putNumber(last);
        }
        outbound.put(END).put(bytes, stored.payloadOffset(), stored.payloadLength());
        host.publisher().publish(outbound.close());
    }

    /** Sends only the payload. */
    void payload(StoredMessage stored, byte[] reply, int offset, int length) {
        OutboundMessage outbound = host.outbound();
        outbound.to(reply, offset, length)
                .openBody(0, stored.payloadLength())
                .put(stored.buffer(), stored.payloadOffset(), stored.payloadLength());
        host.publisher().publish(outbound.close());
    }

    /** Sends the end-of-batch marker. */
    void endOfBatch(long pending, long last, byte[] reply) {
        end(numbers(pending, last) + text(END), reply);
    }

    /** Sends the end-of-batch marker of a {@code multi_last} request. */
    void endOfBatch(long pending, long last, long upTo, byte[] reply) {
        end(numbers(pending, last) + text(UP_TO) + upTo + text(END), reply);
    }

    private static String numbers(long pending, long last) {
        return text(END_OF_BATCH) + text(PENDING) + pending + text(LAST) + last;
    }

    private void end(String headers, byte[] reply) {
        OutboundMessage outbound = host.outbound();
        outbound.to(reply).body(ascii(headers), NOTHING);
        host.publisher().publish(outbound);
    }

    /** Sends a status without a message. It is counted as a refusal, unless it is {@code 404}, which answers the question. */
    void status(byte[] status, byte[] reply, int offset, int length) {
        if (!hasCode(status, NOT_FOUND)) {
            RefusalCause cause =
                    hasCode(status, UNAVAILABLE) ? RefusalCause.REQUEST_UNAVAILABLE : RefusalCause.REQUEST_FAILED;
            context.refused(
                    Level.DEBUG, cause, "refuses a direct get: " + text(status).strip());
        }
        OutboundMessage outbound = host.outbound();
        outbound.to(reply, offset, length).body(status, NOTHING);
        host.publisher().publish(outbound);
    }

    private static boolean hasCode(byte[] status, byte[] start) {
        return Arrays.equals(status, 0, start.length, start, 0, start.length);
    }

    /** The header block of a status. */
    static byte[] statusOf(String text) {
        return ascii("NATS/1.0 " + text + "\r\n\r\n");
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
