package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.cluster.PeerHandshake;
import org.jspecify.annotations.Nullable;

/**
 * Which of the connections between two servers one is: accounts are spread over a pool of connections, and some have one of their own.
 *
 * @param index the number in the pool
 * @param account the only account that it carries, or null for one of the pool
 */
record RouteSlot(int index, @Nullable String account) {
    /** The connection by which two servers get to know each other. */
    static final RouteSlot FIRST = new RouteSlot(0, null);

    /** The connection that {@code info}, of the server that has opened it, is about. */
    static RouteSlot of(PeerHandshake info) {
        String account = info.text("route_account");
        return new RouteSlot(info.number("route_pool_idx"), account.isEmpty() ? null : account);
    }

    /** Adds this to what the server that opens the connection says of itself. */
    PeerHandshake addTo(PeerHandshake info) {
        return account == null ? info.with("route_pool_idx", index) : info.with("route_account", account);
    }

    @Override
    public String toString() {
        return account == null ? "pool index " + index : "account \"" + account + "\"";
    }
}
