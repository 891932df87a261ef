package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.json.Inline;
import dev.natsbroker.broker.json.JsonName;
import dev.natsbroker.broker.json.OmitEmpty;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The page {@code /routez}: the connections to the other servers of the cluster.
 *
 * @param exported subjects whose messages may be sent to the other servers; omitted if there is no rule
 * @param imported subjects whose messages are accepted from them; omitted if there is no rule
 */
record Routez(
        String serverId,
        String serverName,
        Instant now,

        int numRoutes,
        List<Connection> routes,
        @OmitEmpty List<String> missing,
        @JsonName("import") @OmitEmpty @Nullable Rules imported,
        @JsonName("export") @OmitEmpty @Nullable Rules exported) {

    /** Allowed and denied subjects. */
    record Rules(@OmitEmpty List<String> allow, @OmitEmpty List<String> deny) {}

    /** One connection. The parts exist for the reader of this file only, JSON has all their fields on one level. */
    record Connection(
            @Inline Peer peer,
            @Inline Life life,

            @Inline Use use,
            @OmitEmpty List<String> subscriptionsList,
            @OmitEmpty List<SubscriptionDetail> subscriptionsListDetail,
            @OmitEmpty @Nullable String account,
            String compression,
            @JsonName("import") @OmitEmpty @Nullable Rules imported,
            @JsonName("export") @OmitEmpty @Nullable Rules exported) {}

    /** The remote server. */
    record Peer(
            long rid,
            String remoteId,
            String remoteName,
            boolean didSolicit,
            boolean isConfigured,
            String ip,
            int port) {}

    /** The connection's times and round-trip time. */
    record Life(
            Instant start, Instant lastActivity, @OmitEmpty String rtt, String uptime, String idle) {}

    /** The connection's traffic. */
    record Use(long pendingSize, long inMsgs, long outMsgs, long inBytes, long outBytes, int subscriptions) {}
}
