package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.message.Message;
import java.util.concurrent.atomic.AtomicInteger;

/** What the other side of a leaf node connection accepts. Thread-safe. */
final class RemoteLimits {
    private static final String LINE_FIELD = "max_leaf_line";

    private final int lineMax;

    /** The largest size within the limit that has been asked about; up to it, a message costs one comparison. */
    private final AtomicInteger largest = new AtomicInteger();

    private volatile PayloadLimit payload;

    /** @param ownLineMax applies if the other side has not named its own */
    RemoteLimits(PeerHandshake said, PayloadLimit payload, int ownLineMax) {
        this.lineMax = said.number(LINE_FIELD) > 0 ? said.number(LINE_FIELD) : ownLineMax;
        this.payload = payload;
    }

    /** Adds the limits of this side to a handshake. */
    static PeerHandshake announce(PeerHandshake handshake, PayloadLimit payload, int lineMax) {
        return payload.addTo(handshake).with(LINE_FIELD, lineMax);
    }

    int lineMax() {
        return lineMax;
    }

    PayloadLimit payload() {
        return payload;
    }

    void payload(PayloadLimit changed) {
        payload = changed;
        largest.accumulateAndGet(changed.bytes(), Math::min);
    }

    boolean accepts(Message message) {
        return message.bodyLength() <= largest.get() || acceptsLarger(message);
    }

    private boolean acceptsLarger(Message message) {
        PayloadLimit limit = payload;
        if (!limit.accepts(message)) {
            return false;
        }
        largest.accumulateAndGet(Math.min(message.bodyLength(), limit.bytes()), Math::max);
        return true;
    }

    /** No message that was sent is larger, unless the other side has an allowance. */
    int largestSent() {
        return largest.get();
    }
}
