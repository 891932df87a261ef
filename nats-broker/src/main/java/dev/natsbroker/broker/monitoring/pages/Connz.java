package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.json.Inline;
import dev.natsbroker.broker.json.OmitEmpty;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The page {@code /connz}: connections, open or closed.
 *
 * @param numConnections on this page
 * @param total before paging
 * @param search repeats the option, because other servers ignore it
 * @param connections null (and an empty id) if the requested account does not exist
 */
record Connz(
        String serverId,
        Instant now,
        int numConnections,
        int total,
        long offset,
        long limit,
        @OmitEmpty String search,
        @Nullable List<Connection> connections) {

    /** One connection; JSON has the fields of all parts on one level. */
    record Connection(
            @Inline Origin origin,
            @Inline Life life,
            @Inline Use use,
            @Inline Client client,
            @Inline @Nullable Tls tls,
            @Inline @Nullable User user,
            @OmitEmpty List<String> subscriptionsList,
            @OmitEmpty List<SubscriptionDetail> subscriptionsListDetail,
            @OmitEmpty @Nullable String jwt,
            @OmitEmpty @Nullable String issuerKey,
            @OmitEmpty @Nullable String nameTag,
            @OmitEmpty List<String> tags,
            @OmitEmpty @Nullable String mqttClient,
            @OmitEmpty @Nullable ProxyKey proxy) {}

    /** The connection's id, kind and address. */
    record Origin(long cid, String kind, @OmitEmpty String type, String ip, int port) {}

    /**
     * The connection's times.
     *
     * @param rtt as a Go duration
     */
    record Life(
            Instant start,
            Instant lastActivity,
            @OmitEmpty @Nullable Instant stop,
            @OmitEmpty @Nullable String reason,
            String rtt,
            String uptime,
            String idle) {}

    /** The connection's traffic; "in" is what the client sent. */
    record Use(
            long pendingBytes,
            long inMsgs,
            long outMsgs,
            long inBytes,
            long outBytes,
            @OmitEmpty long stalls,
            @OmitEmpty boolean throttled,
            @OmitEmpty String throttledTime,
            int subscriptions) {}

    /** The client's description of itself. */
    record Client(
            @OmitEmpty @Nullable String name,
            @OmitEmpty @Nullable String lang,
            @OmitEmpty @Nullable String version) {}

    /** The negotiated TLS parameters. */
    record Tls(
            String tlsVersion,
            String tlsCipherSuite,
            @OmitEmpty List<PeerCertificate> tlsPeerCerts,
            @OmitEmpty boolean tlsFirst) {}

    /** A certificate that the client presented. */
    record PeerCertificate(String subject, String spkiSha256, String certSha256) {}

    /** The authenticated user. The default account is not named. */
    record User(
            @OmitEmpty @Nullable String authorizedUser,
            @OmitEmpty @Nullable String account) {}
}
