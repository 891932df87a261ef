package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.config.ConnectionType;
import dev.natsbroker.broker.link.Throttle;
import dev.natsbroker.broker.link.TlsInfo;
import dev.natsbroker.broker.message.SenderInfo;
import dev.natsbroker.broker.message.SignedUser;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of one connection for monitoring.
 *
 * @param lastActivity when the client last sent an operation
 * @param rttNanos the round-trip time of the last PING, 0 if not known yet
 * @param tls the negotiated TLS parameters, or null without TLS
 * @param proxy the public key of the proxy that vouched for the client, or null
 * @param signed the claims of the user's JWT; null outside of operator mode
 * @param expiresSeconds the expiry time, in seconds since 1970; 0 for never
 * @param mqttClient its MQTT client identifier; null for other protocols
 */
public record ClientSnapshot(
        Traffic traffic,
        Instant lastActivity,
        long rttNanos,
        int subscriptions,
        @Nullable String name,
        @Nullable String lang,
        @Nullable String version,
        @Nullable TlsInfo tls,
        @Nullable String user,
        String account,
        @Nullable String proxy,
        @Nullable SignedUser signed,
        long expiresSeconds,
        List<SubscriptionSnapshot> subscriptionList,
        @Nullable String mqttClient) {

    /** The description of the client in advisories. */
    public SenderInfo origin() {
        return new SenderInfo(
                traffic.start(),
                traffic.ip(),
                traffic.id(),
                traffic.typeName(),
                account,
                user,
                name,
                lang,
                version,
                rttNanos,
                signed,
                mqttClient);
    }

    /**
     * The socket-level statistics of the connection.
     *
     * @param type how the client is connected
     * @param pendingBytes bytes queued for the client
     * @param inMessages received from the client
     * @param outMessages delivered to the client
     * @param stalls how often this publisher was stalled
     * @param throttle its waits for rate limits
     */
    public record Traffic(
            long id,
            ConnectionType type,
            String ip,
            int port,
            Instant start,
            long pendingBytes,
            long inMessages,
            long inBytes,
            long outMessages,
            long outBytes,
            long stalls,
            Throttle.Status throttle) {
        /** The NATS name of the connection type. */
        public String typeName() {
            return type.clientType();
        }
    }

    /**
     * One subscription of the connection.
     *
     * @param delivered messages since SUB
     * @param max the auto-unsubscribe limit, 0 for none
     */
    public record SubscriptionSnapshot(
            String account, String subject, @Nullable String queue, String sid, long delivered, long max, long cid) {}
}
