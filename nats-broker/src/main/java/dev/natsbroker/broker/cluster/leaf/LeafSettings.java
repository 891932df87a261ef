package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.auth.ConnectionAdmission;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.cluster.PeerLimits;
import dev.natsbroker.broker.config.LeafNodeOptions;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the leaf node connections of this server go by.
 *
 * @param options the configuration
 * @param info what the server says of itself to all other servers
 * @param admission decides who may connect; another one after each change
 * @param cluster the name of this server's cluster; null if it stands alone
 * @param extension says whether both sides have one JetStream
 * @param limits how long a connection may take for what it does
 * @param maxControlLine the limit for control lines of clients, in bytes
 * @param maxPayload the limit for headers and payload of a message, in bytes
 * @param maxSubscriptions the limit for the subscriptions of a connection; negative for none
 */
record LeafSettings(
        LeafNodeOptions options,
        PeerHandshake info,
        Supplier<ConnectionAdmission> admission,
        Supplier<@Nullable String> cluster,
        JetStreamExtension extension,
        PeerLimits limits,
        int maxControlLine,
        int maxPayload,
        int maxSubscriptions) {}
