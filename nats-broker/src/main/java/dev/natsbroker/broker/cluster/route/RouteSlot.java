package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.cluster.PeerHandshake;
import org.jspecify.annotations.Nullable;

/**
 * Identifies one of the routes between two servers: accounts are spread over a pool of routes, and some have a dedicated route.
 *
 * @param index the index in the pool
 * @param account the account of a dedicated route, or null for a pooled route
 */
record RouteSlot(int index, @Nullable String account) {
    /** The first route between two servers. */
    static final RouteSlot FIRST = new RouteSlot(0, null);

    /** The slot named in the soliciting server's {@code info}. */
    static RouteSlot of(PeerHandshake info) {
        String account = info.text("route_account");
        return new RouteSlot(info.number("route_pool_idx"), account.isEmpty() ? null : account);
    }

    /** Adds this slot to the soliciting server's INFO. */
    PeerHandshake addTo(PeerHandshake info) {
        return account == null ? info.with("route_pool_idx", index) : info.with("route_account", account);
    }

    @Override
    public String toString() {
        return account == null ? "pool index " + index : "account \"" + account + "\"";
    }
}
