package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.link.LinkLimits;

/**
 * How long a connection to another server may take for what it does.
 *
 * @param link how long, and for how much, it waits for the other server's reads
 * @param pingNanos the time between two PINGs
 * @param pingMax how many PINGs may stay unanswered
 * @param handshakeNanos how long the other server may take to introduce itself
 */
public record PeerLimits(LinkLimits link, long pingNanos, int pingMax, long handshakeNanos) {
    private static final long DEFAULT_MAX_PENDING = 64 << 20;

    /**
     * The largest message on a route or gateway. {@code max_payload} is a matter of the server that the publisher is connected to. But no server
     * sends more than may wait for a receiver, and a message is kept in memory until it is whole.
     */
    public int maxPayload() {
        return (int) Math.min(Integer.MAX_VALUE, Math.max(DEFAULT_MAX_PENDING, link.maxPending()));
    }
}
