package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.config.ServerLogin;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * A connection that this server asks another one for.
 *
 * @param host the other server's host
 * @param resolved one of the addresses of that host; null for any
 * @param port its port for routes
 * @param login how this server signs in there; null for not at all
 * @param isConfigured whether the configuration names the other server; if not, a third one has told of it
 * @param slot which of the connections between the two it is
 * @param gossip whether the other server tells third ones of this one, see {@link Gossip}
 */
record RouteRequest(
        String host,
        @Nullable String resolved,
        int port,
        @Nullable ServerLogin login,
        boolean isConfigured,
        RouteSlot slot,
        int gossip) {

    /** The same for another of the connections between the two. */
    RouteRequest forSlot(RouteSlot other) {
        return new RouteRequest(host, resolved, port, login, isConfigured, other, gossip);
    }

    /** The same for the server at one of the addresses of the host. */
    RouteRequest at(InetAddress address, boolean staysConfigured) {
        return new RouteRequest(
                host, address.getHostAddress(), port, login, isConfigured && staysConfigured, slot, gossip);
    }

    /** The name or address to connect to. */
    String target() {
        return resolved == null ? host : resolved;
    }

    /** Whether {@code other} is for a server at the same address. */
    boolean isTo(RouteRequest other) {
        return port == other.port && host.equals(other.host);
    }

    /** Adds this to what the server says of itself. */
    PeerHandshake addTo(PeerHandshake info) {
        return slot.addTo(info).with("gossip_mode", gossip);
    }

    /** The address for the log. */
    String address() {
        return host + ":" + port;
    }
}
