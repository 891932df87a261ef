package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.link.Throttle;
import dev.natsbroker.broker.link.TlsInfo;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The monitoring statistics of a connection to another server.
 *
 * @param id the connection ID
 * @param lastActivity when the other server last sent something
 * @param rttNanos the last measured round-trip time, 0 if there is none
 * @param pendingBytes the bytes queued for the remote server
 * @param subscriptionCount how many subscriptions the remote server has announced
 * @param subscriptions the subscriptions, if requested
 * @param tls the negotiated TLS parameters; null without TLS
 * @param compression the level of this server's output, {@code off} or {@code not supported}
 * @param throttle its waits for rate limits
 * @param pausedSeconds how long senders have been waiting for it; 0 unless that is long
 */
public record PeerFigures(
        long id,
        String serverId,
        String serverName,
        String ip,
        int port,
        Instant start,
        Instant lastActivity,
        long rttNanos,
        long pendingBytes,
        PeerTraffic traffic,
        int subscriptionCount,
        List<PeerSubscription> subscriptions,
        @Nullable TlsInfo tls,
        String compression,
        Throttle.Status throttle,
        long pausedSeconds) {}
