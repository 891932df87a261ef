package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.LimitKeys;
import dev.natsbroker.broker.link.LinkLimits;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The timeouts and limits of a connection to another server.
 *
 * @param link the write deadline and the limit for pending bytes
 * @param pingNanos the PING interval
 * @param pingMax the maximum number of outstanding PINGs
 * @param handshakeNanos the handshake timeout
 * @param maxControlLine the limit for control lines, in bytes
 * @param maxConnectLine the same for CONNECT
 */
public record PeerLimits(
        LinkLimits link, long pingNanos, int pingMax, long handshakeNanos, int maxControlLine, int maxConnectLine) {
    private static final long DEFAULT_MAX_PENDING = 64 << 20;

    /** The limit for control lines between servers, as a multiple of the limit for clients. */
    private static final int LINE_FACTOR = 16;

    /**
     * The limits of one kind of connection.
     *
     * @param writeDeadline null for that of the clients
     */
    public static PeerLimits of(
            BrokerOptions options, @Nullable Duration writeDeadline, Duration ping, int pingMax, Duration handshake) {
        Duration deadline =
                Objects.requireNonNullElse(writeDeadline, options.timing().writeDeadline());
        int line = options.limits().maxControlLineBytes() * LINE_FACTOR;
        return new PeerLimits(
                new LinkLimits(options.limits().maxPendingBytes(), deadline.toNanos(), true, true, 0),
                ping.toNanos(),
                pingMax,
                handshake.toNanos(),
                line,
                Math.max(line, LimitKeys.maxConnectLine(options)));
    }

    /** Returns a copy with another handshake timeout. */
    public PeerLimits withHandshakeNanos(long nanos) {
        return new PeerLimits(link, pingNanos, pingMax, nanos, maxControlLine, maxConnectLine);
    }

    /**
     * The maximum message size on a route or gateway. {@code max_payload} is enforced by the publisher's server. Still, no server sends a
     * message larger than the pending limit, and a message is buffered in memory until it is complete.
     */
    public int maxPayload() {
        return (int) Math.min(Integer.MAX_VALUE, Math.max(DEFAULT_MAX_PENDING, link.maxPending()));
    }
}
