package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.json.OmitEmpty;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The page {@code /leafz}: the leaf node connections. */
record Leafz(String serverId, Instant now, int leafnodes, List<Connection> leafs) {

    /**
     * One connection.
     *
     * @param isSpoke whether this server is the leaf node
     * @param isIsolated whether the other server does not receive the interest of other leaf nodes
     */
    record Connection(
            long id,
            String name,
            boolean isSpoke,
            @OmitEmpty boolean isIsolated,
            String account,
            String ip,
            int port,
            @OmitEmpty String rtt,
            long inMsgs,
            long outMsgs,
            long inBytes,
            long outBytes,
            int subscriptions,
            @OmitEmpty List<String> subscriptionsList,
            String compression,
            @OmitEmpty boolean websocket,
            @OmitEmpty @Nullable ProxyKey proxy) {}
}
