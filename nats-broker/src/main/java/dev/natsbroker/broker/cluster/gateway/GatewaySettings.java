package dev.natsbroker.broker.cluster.gateway;

import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.cluster.PeerLimits;
import dev.natsbroker.broker.cluster.PeerLogin;
import dev.natsbroker.broker.config.GatewayOptions;
import dev.natsbroker.broker.transport.PeerTls;
import org.jspecify.annotations.Nullable;

/**
 * What the gateways of this server go by. Immutable.
 *
 * @param options the configuration
 * @param name the name of this server's cluster
 * @param info what the server says of itself to all other servers
 * @param limits how long a connection may take for what it does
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

    /** How other servers sign in. */
    PeerLogin login() {
        return new PeerLogin(options.login(), options.tls());
    }
}
