package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.cluster.PeerTraffic;
import dev.natsbroker.broker.json.Inline;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.monitoring.JetStreamView;
import dev.natsbroker.broker.monitoring.LostConnections;
import dev.natsbroker.broker.monitoring.Traffic;
import dev.natsbroker.broker.monitoring.jetstream.JetStreamVarz;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The page {@code /varz}: the server as a whole. The parts exist for the reader of this file only, JSON has all their fields
 * on one level.
 *
 * @param parts options of kinds of connections and of JetStream; empty objects on a server without them
 * @param product the name and version of this product: not a field of nats-server
 */
record Varz(
        @Inline Server server,
        @Inline Limits limits,
        @Inline Monitoring monitoring,
        @Inline MessageLimits messageLimits,
        @Inline Parts parts,
        @Inline WriteOptions writeOptions,
        @Inline Time time,
        @Inline Process process,
        @Inline Connections connections,
        @Inline Traffic traffic,
        @Inline Trouble trouble,
        int subscriptions,
        Map<String, Long> httpReqStats,
        @Inline Configuration configuration,
        LostConnections slowConsumerStats,
        LostConnections staleConnectionStats,
        DiskWaits diskIoWaitStats,
        @OmitEmpty ProxyKey.@Nullable Trusted proxies,
        @OmitEmpty @Nullable Instant tlsCertNotAfter,
        @OmitEmpty @Nullable Instant consoleTlsCertNotAfter,
        String product) {

    /** The server's identity and client address. */
    record Server(
            String serverId,
            String serverName,
            String version,
            int proto,
            String go,
            String host,
            int port,
            @OmitEmpty boolean authRequired,
            @OmitEmpty boolean tlsRequired,
            @OmitEmpty boolean tlsVerify,
            @OmitEmpty boolean tlsOcspPeerVerify,
            @OmitEmpty List<String> connectUrls,
            @OmitEmpty List<String> wsConnectUrls) {}

    /**
     * Connection limits and ping settings.
     *
     * @param pingInterval in nanoseconds
     */
    record Limits(int maxConnections, @OmitEmpty int maxSubscriptions, long pingInterval, int pingMax) {}

    /** Where these pages are served. */
    record Monitoring(String httpHost, int httpPort, String httpBasePath, int httpsPort) {}

    /**
     * Message limits.
     *
     * @param authTimeout in seconds
     */
    record MessageLimits(double authTimeout, int maxControlLine, int maxPayload, long maxPending) {}

    /** Kinds of connections, some of which this server does not have, and JetStream. */
    record Parts(Object cluster, Object gateway, Object leaf, Object mqtt, Object websocket, Object jetstream) {
        static Parts of(
                @Nullable JetStreamView jetStream,
                Object cluster,
                Object gateway,
                Object leaf,
                Object mqtt,
                Object webSocket) {
            Object jetstream = jetStream == null ? Map.of() : JetStreamVarz.of(jetStream);
            return new Parts(cluster, gateway, leaf, mqtt, webSocket, jetstream);
        }
    }

    /**
     * Deadlines of the network.
     *
     * @param tlsTimeout in seconds
     * @param writeDeadline in nanoseconds
     */
    record WriteOptions(
            double tlsTimeout,
            long writeDeadline,
            @OmitEmpty String writeTimeout) {}

    /** The start time and uptime. */
    record Time(Instant start, Instant now, String uptime) {}

    /**
     * The resource usage of the process.
     *
     * @param mem resident memory in bytes
     * @param cpu percent of one processor
     */
    record Process(long mem, int cores, int gomaxprocs, double cpu) {}

    /** Connections by kind. */
    record Connections(int connections, long totalConnections, int routes, int remotes, int leafnodes) {}

    /** Messages and bytes: all of them, and those of clients. */
    record Traffic(
            long inMsgs,
            long inBytes,
            long inClientMsgs,
            long inClientBytes,
            long outMsgs,
            long outBytes,
            long outClientMsgs,
            long outClientBytes) {
        static Traffic of(dev.natsbroker.broker.monitoring.Traffic all, PeerTraffic peers) {
            return new Traffic(
                    all.inMessages(),
                    all.inBytes(),
                    all.inMessages() - peers.inMessages(),
                    all.inBytes() - peers.inBytes(),
                    all.outMessages(),
                    all.outBytes(),
                    all.outMessages() - peers.outMessages(),
                    all.outBytes() - peers.outBytes());
        }
    }

    /** Counts of slow consumers, stale connections and stalled clients. */
    record Trouble(long slowConsumers, long staleConnections, long stalledClients) {}

    /** The current configuration. */
    record Configuration(
            Instant configLoadTime,
            String configDigest,
            @OmitEmpty List<String> tags,
            @OmitEmpty Map<String, String> metadata,
            Map<String, Boolean> featureFlags,
            @OmitEmpty List<String> trustedOperatorsJwt,
            @OmitEmpty List<?> trustedOperatorsClaim,
            @OmitEmpty @Nullable String systemAccount) {}

    /** nats-server's waits for its disk I/O semaphore. Here each lane writes independently and never waits for one. */
    record DiskWaits(long waiters, long waits, long waitTime, long maxWaitTime) {
        static final DiskWaits NONE = new DiskWaits(0, 0, 0, 0);
    }
}
