package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.config.BrokerOptions;
import org.jspecify.annotations.Nullable;

/**
 * A JetStream that runs alone, although its server has routes or gateways. nats-server does not start without a name then. This server does,
 * because it may be the only one with JetStream, and earlier releases may have stored streams that way.
 *
 * @param cause what is missing, and what follows from that
 * @param remedy what to change
 */
public record UnclusteredJetStream(String cause, String remedy) {
    private static final String CONSEQUENCE =
            ", so its streams are neither shared nor replicated, and it rejects routes to other servers with JetStream.";

    /** Null if the server has no JetStream, no routes or gateways, or a JetStream cluster. */
    public static @Nullable UnclusteredJetStream of(BrokerOptions options) {
        boolean hasPeers = options.cluster().enabled() || options.gateway().enabled();
        if (!options.jetStream().enabled() || !hasPeers || options.hasJetStreamCluster()) {
            return null;
        }
        return options.identity().serverName() == null
                ? new UnclusteredJetStream(
                        "This server has no server_name" + CONSEQUENCE,
                        "A JetStream cluster requires `server_name` to be set: give each server its own, and restart it.")
                : new UnclusteredJetStream(
                        "This server has no system account" + CONSEQUENCE,
                        "A JetStream cluster requires a system account: set `system_account`, or remove `no_system_account`,"
                                + " and restart the server.");
    }
}
