package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.text.Hosts;
import dev.natsbroker.broker.text.UrlAuthority;
import java.util.Collection;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Gossips servers to each other, so that the cluster forms a full mesh when each server knows only one other. A server that gets a new peer
 * announces it to all its other peers, which then connect to it.
 */
final class Gossip {
    /** The accepting server gossips the new peer, unless the route itself resulted from gossip. */
    static final int DEFAULT = 0;
    /** The accepting server does not gossip the new peer. */
    static final int DISABLED = 1;
    /** The accepting server gossips the new peer, even if the route resulted from gossip. */
    static final int OVERRIDE = 2;

    private static final String SCHEME = "nats-route://";
    /** A host, and the port unless it is the one that the server listens on. */
    private static final Pattern ADDRESS = Pattern.compile(SCHEME + "\\[?(.+?)]?(?::(\\d{1,5}))?/?");

    private Gossip() {}

    /** Announces the newly connected server of {@code route} to {@code others}. */
    static void spread(Route route, PeerHandshake said, Collection<ClusterPeer> others) {
        RouteRequest request = route.request();
        boolean isByGossip = request != null && !request.isConfigured() && request.gossip() != OVERRIDE;
        if (isByGossip || said.number("gossip_mode") == DISABLED) {
            return;
        }
        PeerHandshake told = about(route, said);
        for (ClusterPeer other : others) {
            if (!other.id().equals(said.serverId())) {
                other.routes().stream()
                        .findFirst()
                        .ifPresent(via -> sendInfo(other, via, told.with("gossip_mode", modeFor(route, via))));
            }
        }
    }

    /**
     * Announces all other servers to {@code peer}. {@link #spread} alone can leave permanent gaps: its gossip is lost if a route breaks, and
     * misses servers that are down at the time.
     */
    static void repeat(ClusterPeer peer, Collection<ClusterPeer> all) {
        for (ClusterPeer other : all) {
            if (other != peer && other.isConnected() && !other.isLeaving()) {
                PeerHandshake told = about(other.routes().get(0), other.info()).with("gossip_mode", DISABLED);
                peer.routes().stream().findFirst().ifPresent(via -> sendInfo(peer, via, told));
            }
        }
    }

    /** A nats-server opens only the routes that are gossiped: the pool, or the route of one pinned account. This server opens them all. */
    private static void sendInfo(ClusterPeer peer, Route via, PeerHandshake told) {
        via.sendInfo(told);
        if (RouteChecks.isOfOtherKind(peer.info()) && told.number("route_pool_size") > 0) {
            peer.pinnedSlots().forEach(slot -> via.sendInfo(slot.addTo(told)));
        }
    }

    /** The INFO to gossip, without the fields that are specific to the route on which it arrived. */
    private static PeerHandshake about(Route route, PeerHandshake said) {
        return said.with("nonce", "")
                .with("route_account", "")
                .with("route_pool_idx", 0)
                .with("ip", addressOf(route, said));
    }

    private static int modeFor(Route route, Route via) {
        if (route.request() != null) {
            return OVERRIDE; // it is configured here
        }
        RouteRequest other = via.request();
        return other != null && other.isConfigured() ? OVERRIDE : DISABLED;
    }

    /** The address at which others reach the server: the advertised one, or the one observed here. */
    static String addressOf(Route route, PeerHandshake said) {
        String advertised = said.text("ip");
        return advertised.isEmpty()
                ? SCHEME
                        + UrlAuthority.join(
                                Hosts.text(route.connection().address().getAddress()), said.number("port")) + "/"
                : advertised;
    }

    /** The request for another route to the server at the other end of {@code route}, whose INFO is {@code said}. */
    static RouteRequest requestBack(Route route, PeerHandshake said) {
        return request(said.with("ip", addressOf(route, said)));
    }

    /** The route request for the server that the gossip {@code told} describes. */
    static RouteRequest request(PeerHandshake told) {
        Matcher address = ADDRESS.matcher(told.text("ip"));
        boolean isAddress = address.matches();
        String port = isAddress ? address.group(2) : null;
        return new RouteRequest(
                isAddress ? address.group(1) : told.text("host"),
                null,
                port == null ? told.number("port") : Integer.parseInt(port),
                null,
                false,
                RouteSlot.FIRST,
                told.number("gossip_mode"));
    }
}
