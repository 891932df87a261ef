package dev.natsbroker.broker.cluster.gateway;

import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.cluster.PeerLimits;
import dev.natsbroker.broker.cluster.PeerLogin;
import dev.natsbroker.broker.config.GatewayOptions;
import dev.natsbroker.broker.transport.PeerTls;
import org.jspecify.annotations.Nullable;

/**
 * The settings of this server's gateways. Immutable.
 *
 * @param options the configuration
 * @param name the name of this server's cluster
 * @param info the INFO fields that this server sends to all other servers
 * @param limits the timeouts and limits of a connection
 * @param maxControlLine the limit for control lines of clients, in bytes
 * @param tls the TLS of all gateways, or null for plain text
 */
record GatewaySettings(
        GatewayOptions options,
        String name,
        PeerHandshake info,
        PeerLimits limits,
        int maxControlLine,
        @Nullable PeerTls tls) {

    /** The authentication of inbound gateway connections. */
    PeerLogin login() {
        return new PeerLogin(
                options.login(),
                options.tls(),
                options.remotes().stream()
                        .flatMap(remote -> remote.urls().stream())
                        .toList());
    }
}
