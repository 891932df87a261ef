package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.auth.ConnectionAdmission;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.cluster.PeerLimits;
import dev.natsbroker.broker.config.LeafNodeOptions;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The settings of this server's leaf node connections.
 *
 * @param options the configuration
 * @param info the INFO fields that this server sends to all other servers
 * @param admission supplies the current admission, which is replaced on each change
 * @param cluster the name of this server's cluster; null for a standalone server
 * @param hasRoutes whether that cluster has a port; leaf nodes that only share its name are kept apart
 * @param extension negotiates whether the leaf node extends the hub's JetStream
 * @param limits the timeouts and limits of a connection
 * @param maxControlLine the limit for control lines of clients, in bytes
 * @param maxPayload the limit for headers and payload of a message, in bytes
 * @param maxSubscriptions the limit for the subscriptions of a connection; negative for none
 */
record LeafSettings(
        LeafNodeOptions options,
        PeerHandshake info,
        Supplier<ConnectionAdmission> admission,
        Supplier<@Nullable String> cluster,
        boolean hasRoutes,
        JetStreamExtension extension,
        PeerLimits limits,
        int maxControlLine,
        int maxPayload,
        int maxSubscriptions) {}
