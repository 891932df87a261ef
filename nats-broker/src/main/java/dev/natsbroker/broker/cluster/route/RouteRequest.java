package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.config.ServerLogin;
import dev.natsbroker.broker.text.UrlAuthority;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a route that this server solicits.
 *
 * @param host the other server's host
 * @param resolved one of the addresses of that host; null for any
 * @param port its route port
 * @param login the credentials that were configured for the address when the route was requested, or null; {@link RouteSettings} decides
 *     which ones are sent
 * @param isConfigured whether the remote server is configured; if not, it was discovered by gossip
 * @param slot the slot of the route among those between the two servers
 * @param gossip whether the remote server gossips this one to other servers, see {@link Gossip}
 */
record RouteRequest(
        String host,
        @Nullable String resolved,
        int port,
        @Nullable ServerLogin login,
        boolean isConfigured,
        RouteSlot slot,
        int gossip) {

    /** Returns a copy for another slot. */
    RouteRequest forSlot(RouteSlot other) {
        return new RouteRequest(host, resolved, port, login, isConfigured, other, gossip);
    }

    /** Returns a copy for one resolved address of the host. */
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

    /** Adds this request to the server's INFO. */
    PeerHandshake addTo(PeerHandshake info) {
        return slot.addTo(info).with("gossip_mode", gossip);
    }

    /** The address for the log. */
    String address() {
        return UrlAuthority.join(host, port);
    }
}
