package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.message.HeaderGuard;
import dev.natsbroker.broker.message.OutboundMessage;
import org.jspecify.annotations.Nullable;

/**
 * Formats stored messages for delivery: with their original subject, the ack subject as reply, and possibly extra headers or no payload. Owned
 * by the lane.
 */
final class DeliveryWriter {
    private static final byte[] LINE_END = AsciiBuffer.of("\r\n");
    private static final byte[] SIZE = AsciiBuffer.of("Nats-Msg-Size: ");
    private static final byte[] PIN = AsciiBuffer.of("Nats-Pin-Id: ");
    private static final HeaderGuard OF_SIZE = HeaderGuard.of("Nats-Msg-Size");
    private static final HeaderGuard OF_PIN = HeaderGuard.of("Nats-Pin-Id");
    private static final HeaderGuard OF_BOTH = OF_SIZE.and("Nats-Pin-Id");

    private final ConsumerContext context;
    private final AckReply ackReply;
    private final AsciiBuffer added = new AsciiBuffer();
    /** Guards the names in {@link #added}. */
    private HeaderGuard guard = OF_SIZE;

    DeliveryWriter(ConsumerContext context, @Nullable String v2Scope) {
        this.context = context;
        this.ackReply = new AckReply(context.streamName, context.name, v2Scope);
    }

    /** Prepares the delivery of {@code message}; returns its size as clients count it for {@code max_bytes}. */
    long prepare(StoredMessage message, long deliveries, long pending) {
        ackReply.write(
                deliveries, message.sequence(), context.state.deliveredConsumer() + 1, message.timeNanos(), pending);
        added.clear();
        guard = OF_SIZE;
        if (context.config().headersOnly()) {
            added.put(SIZE).put(message.payloadLength()).put(LINE_END);
        }
        return (long) message.subjectLength() + ackReply.length() + headersLength(message) + payloadLength(message);
    }

    /** Adds the pin id header for a pinned client. */
    void addPin(String pin) {
        guard = added.length() == 0 ? OF_PIN : OF_BOTH;
        added.put(PIN).put(pin).put(LINE_END);
    }

    /** The size as flow control counts it, for a delivery to {@code target}. */
    long size(byte[] target, StoredMessage message) {
        return (long) target.length + ackReply.length() + headersLength(message) + payloadLength(message);
    }

    /** Sends the prepared message; returns whether any subscriber received it. */
    boolean send(byte[] target, StoredMessage message) {
        OutboundMessage out = context.host.outbound();
        byte[] bytes = message.buffer();
        int payload = payloadLength(message);
        out.to(target)
                .shownAs(bytes, message.subjectOffset(), message.subjectLength())
                .reply(ackReply.bytes(), 0, ackReply.length());
        if (added.length() == 0) {
            out.openBody(message.headersLength(), payload).put(bytes, message.headersOffset(), message.headersLength());
        } else {
            out.openBody(headersLength(message), payload)
                    .putLines(guard, bytes, message.headersOffset(), message.headersLength())
                    .put(added.bytes(), 0, added.length())
                    .put(LINE_END);
        }
        out.put(bytes, message.payloadOffset(), payload).close();
        return context.host.publisher().publish(out) > 0;
    }

    private int payloadLength(StoredMessage message) {
        return context.config().headersOnly() ? 0 : message.payloadLength();
    }

    private int headersLength(StoredMessage message) {
        if (added.length() == 0) {
            return message.headersLength();
        }
        int before = guard.linesLength(message.buffer(), message.headersOffset(), message.headersLength());
        return before + added.length() + LINE_END.length;
    }
}
