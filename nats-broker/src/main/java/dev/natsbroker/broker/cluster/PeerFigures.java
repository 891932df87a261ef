package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.link.TlsInfo;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A connection to another server as monitoring shows it.
 *
 * @param id the number of the connection
 * @param lastActivity when the other server last sent something
 * @param rttNanos the last measured round trip, 0 if there is none
 * @param pendingBytes what waits for the other server's reads
 * @param subscriptionCount how many subscriptions the other server has told of
 * @param subscriptions these, if they were asked for
 * @param tls what the TLS handshake agreed on; null without TLS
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
        @Nullable TlsInfo tls) {}
