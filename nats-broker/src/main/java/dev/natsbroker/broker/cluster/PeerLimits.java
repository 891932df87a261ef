package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.link.LinkLimits;

/**
 * The timeouts and limits of a connection to another server.
 *
 * @param link the write deadline and the limit for pending bytes
 * @param pingNanos the PING interval
 * @param pingMax the maximum number of outstanding PINGs
 * @param handshakeNanos the handshake timeout
 */
public record PeerLimits(LinkLimits link, long pingNanos, int pingMax, long handshakeNanos) {
    private static final long DEFAULT_MAX_PENDING = 64 << 20;

    /**
     * The maximum message size on a route or gateway. {@code max_payload} is enforced by the publisher's server. Still, no server sends a
     * message larger than the pending limit, and a message is buffered in memory until it is complete.
     */
    public int maxPayload() {
        return (int) Math.min(Integer.MAX_VALUE, Math.max(DEFAULT_MAX_PENDING, link.maxPending()));
    }
}
