package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.store.KeptMessage;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.message.DeliveryNumbers;
import dev.natsbroker.broker.message.HeaderGuard;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.PackWriter;
import dev.natsbroker.broker.message.Publisher;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Formats stored messages for delivery, singly or in packs: with their original subject, the ack subject as reply, and possibly extra headers or no payload. Owned
 * by the lane.
 */
final class DeliveryWriter {
    /** What has become of a message that was sent. */
    enum Outcome {
        /** A subscriber, or another server, has taken it. */
        RECEIVED,
        /** The client that it is meant for is there, but its permissions deny the message's subject. */
        DENIED,
        /** The message is too large for the connection to the subscriber's server, which has told the subscriber so. */
        TOO_LARGE,
        /** There is no subscriber that takes messages. */
        NO_RECEIVER
    }

    private static final byte[] LINE_END = AsciiBuffer.of("\r\n");
    private static final byte[] SIZE = AsciiBuffer.of("Nats-Msg-Size: ");
    private static final byte[] PIN = AsciiBuffer.of("Nats-Pin-Id: ");
    private static final HeaderGuard OF_SIZE = HeaderGuard.of("Nats-Msg-Size");
    private static final HeaderGuard OF_PIN = HeaderGuard.of("Nats-Pin-Id");
    private static final HeaderGuard OF_BOTH = OF_SIZE.and("Nats-Pin-Id");

    private static final String REDRIVEN = DeadLetter.PREFIX + "Redriven";
    private static final String PARTITION_OF = "partition.of";

    private final ConsumerContext context;
    private final AckScope ackScope;
    private @Nullable String v2Scope;
    private byte[] ackPrefix;
    private final DeliveryNumbers numbers = new DeliveryNumbers();
    private final AsciiBuffer added = new AsciiBuffer();
    /** Guards the names in {@link #added}. */
    private HeaderGuard guard = OF_SIZE;

    /** Created for the first pack, because a stream may have many consumers that send none. */
    private @Nullable Message stored;

    /** The pack that was opened last in this round. */
    private @Nullable PackWriter pack;

    /** The request whose receiver has accepted no pack in this round. */
    private @Nullable PullRequest refused;

    DeliveryWriter(ConsumerContext context, AckScope ackScope) {
        this.context = context;
        this.ackScope = ackScope;
        this.v2Scope = ackScope.current();
        this.ackPrefix = AckReply.prefix(context.streamName, context.name, v2Scope);
    }

    /** Prepares the delivery of {@code message}; returns its size as clients count it for {@code max_bytes}. */
    long prepare(StoredMessage message, long deliveries, long pending) {
        if (pack == null) { // the messages of a pack share one prefix
            followAckScope();
        }
        numbers.set(
                deliveries, message.sequence(), context.state.deliveredConsumer() + 1, message.timeNanos(), pending);
        added.clear();
        guard = OF_SIZE;
        if (context.config().headersOnly()) {
            added.put(SIZE).put(message.payloadLength()).put(LINE_END);
        }
        markIfRedriven(message.sequence());
        return message.subjectLength() + sizeAfterSubject(message);
    }

    private void followAckScope() {
        String current = ackScope.current();
        if (!Objects.equals(current, v2Scope)) {
            v2Scope = current;
            ackPrefix = AckReply.prefix(context.streamName, context.name, current);
        }
    }

    /**
     * A listener dead-letters a message that is in the wrong partition, and would do so again after each redrive. The value names the message, so that the
     * header means nothing on another one to which it is copied.
     */
    private void markIfRedriven(long sequence) {
        KeptMessage kept = context.state.kept(sequence);
        if (kept != null
                && kept.deadLetter() != null
                && context.stream.config().metadata().containsKey(PARTITION_OF)) {
            guard = added.length() == 0 ? HeaderGuard.of(REDRIVEN) : guard.and(REDRIVEN);
            added.put((REDRIVEN + ": " + context.streamName + '/' + sequence).getBytes(StandardCharsets.UTF_8))
                    .put(LINE_END);
        }
    }

    /** Adds the pin id header for a pinned client. */
    void addPin(String pin) {
        if (added.length() == 0) {
            guard = OF_PIN;
        } else {
            guard = guard == OF_SIZE ? OF_BOTH : guard.and("Nats-Pin-Id");
        }
        added.put(PIN).put(pin).put(LINE_END);
    }

    /** The size as flow control counts it, for a delivery to {@code target}. */
    long size(byte[] target, StoredMessage message) {
        return target.length + sizeAfterSubject(message);
    }

    private long sizeAfterSubject(StoredMessage message) {
        return (long) ackPrefix.length + numbers.length() + headersLength(message) + payloadLength(message);
    }

    /**
     * Adds the prepared message to a pack for {@code request}, which counts as its delivery; returns false if it has to be sent singly.
     *
     * @param size what {@link #prepare} has returned
     * @param mayOpen whether more messages may follow, so that a new pack is worthwhile
     */
    boolean pack(PullRequest request, StoredMessage message, long size, boolean mayOpen) {
        long bytesMax = request.asked.packBytes;
        if (bytesMax <= 0 || request == refused) {
            return false;
        }
        int headers = headersLength(message);
        int payload = payloadLength(message);
        if (!PackWriter.isWorthPacking((long) message.subjectLength() + headers + payload, bytesMax)) {
            return false;
        }
        Message delivery = added.length() == 0
                ? viewOf(message)
                : format(request.reply, message).view();
        if (pack != null && pack.isOpenFor(request.reply) && pack.add(delivery, numbers, size)) {
            return true;
        }
        if (!mayOpen) {
            return false;
        }
        sendPack();
        pack = context.host.publisher().openPack(request.reply, ackPrefix, bytesMax);
        refused = pack == null ? request : null;
        return pack != null && pack.add(delivery, numbers, size);
    }

    /**
     * Adds a new message as it is stored to the open pack of {@code request}. Returns its size, as {@link #prepare} does; 0 if it does not fit.
     *
     * @param sizeMax what the request has left
     */
    long packNext(PullRequest request, StoredMessage message, long consumerSequence, long pending, long sizeMax) {
        numbers.set(1, message.sequence(), consumerSequence, message.timeNanos(), pending);
        long stored = (long) message.subjectLength() + message.headersLength() + message.payloadLength();
        long size = stored + ackPrefix.length + numbers.length();
        boolean isAdded = size <= sizeMax
                && PackWriter.isWorthPacking(stored, request.asked.packBytes)
                && pack != null
                && pack.isOpenFor(request.reply)
                && pack.add(viewOf(message), numbers, size);
        return isAdded ? size : 0;
    }

    private Message viewOf(StoredMessage message) {
        if (stored == null) {
            stored = new Message();
        }
        stored.point(message.buffer(), message.subjectOffset(), message.subjectLength(), 0, 0);
        stored.body(
                message.headersOffset(), message.headersLength(), message.headersLength() + message.payloadLength());
        return stored;
    }

    /** Sends the open pack; called at the latest when the round ends. */
    void sendPack() {
        refused = null;
        if (pack != null) {
            pack.send();
            pack = null;
        }
    }

    /** Sends the prepared message. */
    Outcome send(byte[] target, StoredMessage message) {
        Publisher publisher = context.host.publisher();
        long denials = publisher.denials();
        context.receivers = publisher.publish(format(target, message));
        if (context.receivers > 0) {
            return Outcome.RECEIVED;
        }
        if (publisher.denials() == denials) {
            return Outcome.NO_RECEIVER;
        }
        return publisher.sizeDenial() == null ? Outcome.DENIED : Outcome.TOO_LARGE;
    }

    private OutboundMessage format(byte[] target, StoredMessage message) {
        OutboundMessage out = context.host.outbound();
        byte[] bytes = message.buffer();
        int payload = payloadLength(message);
        out.to(target)
                .shownAs(bytes, message.subjectOffset(), message.subjectLength())
                .ackReply(ackPrefix, 0, ackPrefix.length, numbers);
        if (added.length() == 0) {
            out.openBody(message.headersLength(), payload).put(bytes, message.headersOffset(), message.headersLength());
        } else {
            out.openBody(headersLength(message), payload)
                    .putLines(guard, bytes, message.headersOffset(), message.headersLength())
                    .put(added.bytes(), 0, added.length())
                    .put(LINE_END);
        }
        return out.put(bytes, message.payloadOffset(), payload).close();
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
