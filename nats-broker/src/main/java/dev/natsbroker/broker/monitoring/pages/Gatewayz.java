package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.json.Inline;
import dev.natsbroker.broker.json.OmitEmpty;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The page {@code /gatewayz}: the connections to other clusters.
 *
 * @param name the name of this server's cluster
 * @param outboundGateways the connection to each cluster, by its name
 * @param inboundGateways those that its servers have opened, by its name
 */
record Gatewayz(
        String serverId,
        Instant now,
        @OmitEmpty String name,
        @OmitEmpty String host,
        @OmitEmpty int port,
        Map<String, Remote> outboundGateways,
        Map<String, List<Remote>> inboundGateways) {

    /** @param configured whether this server has connected because its configuration names the cluster */
    record Remote(
            boolean configured,
            Connection connection,
            @OmitEmpty List<Interest> accounts) {}

    /**
     * The other cluster's interest in an account.
     *
     * @param interestMode always interest-only mode, in which a cluster receives only the subjects that it subscribes to
     */
    record Interest(
            String name,
            String interestMode,
            @OmitEmpty int numSubs,
            @OmitEmpty long numQueueSubs,
            @OmitEmpty List<String> subscriptionsList,
            @OmitEmpty List<SubscriptionDetail> subscriptionsListDetail) {}

    /** @param name the public key of the other server */
    record Connection(
            long cid,
            String kind,
            String ip,
            int port,
            Instant start,
            Instant lastActivity,
            @OmitEmpty String rtt,
            String uptime,
            String idle,
            long pendingBytes,
            long inMsgs,
            long outMsgs,
            long inBytes,
            long outBytes,
            int subscriptions,
            String name,
            @Inline Connz.@Nullable Tls tls) {}
}
