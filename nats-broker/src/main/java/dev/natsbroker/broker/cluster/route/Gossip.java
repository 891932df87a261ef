package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.config.ServerLogin;
import java.util.Collection;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Tells servers of each other, so that all of a cluster get connected when each of them knows one. Who has a new server tells all others that it
 * knows; who hears of one connects to it.
 */
final class Gossip {
    /** Whoever is connected to tells others, unless the connection came about by gossip. */
    static final int DEFAULT = 0;
    /** Whoever is connected to tells nobody. */
    static final int DISABLED = 1;
    /** Whoever is connected to tells others, even if the connection came about by gossip. */
    static final int OVERRIDE = 2;

    private static final String SCHEME = "nats-route://";
    /** A host, and the port unless it is the one that the server listens on. */
    private static final Pattern ADDRESS = Pattern.compile(SCHEME + "\\[?(.+?)]?(?::(\\d{1,5}))?/?");

    private Gossip() {}

    /** Tells {@code others} of the server that {@code route} leads to, which is new here. */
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
                        .ifPresent(via -> tell(other, via, told.with("gossip_mode", modeFor(route, via))));
            }
        }
    }

    /**
     * Tells {@code peer} of all others. {@link #spread} alone leaves gaps for good: its news is lost with a connection that breaks, and misses a
     * server that is away at that moment.
     */
    static void repeat(ClusterPeer peer, Collection<ClusterPeer> all) {
        for (ClusterPeer other : all) {
            if (other != peer && other.isConnected() && !other.isLeaving()) {
                PeerHandshake told = about(other.routes().get(0), other.info()).with("gossip_mode", DISABLED);
                peer.routes().stream().findFirst().ifPresent(via -> tell(peer, via, told));
            }
        }
    }

    /** A nats-server opens only what it hears of: the pool, or the connection of one pinned account. Ours opens them all. */
    private static void tell(ClusterPeer peer, Route via, PeerHandshake told) {
        via.tell(told);
        if (RouteChecks.isOfOtherKind(peer.info()) && told.number("route_pool_size") > 0) {
            peer.pinnedSlots().forEach(slot -> via.tell(slot.addTo(told)));
        }
    }

    /** Without what was meant for the connection that happened to be the first. */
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

    /** The address at which others reach the server, as it says or as it was seen here. */
    static String addressOf(Route route, PeerHandshake said) {
        String advertised = said.text("ip");
        return advertised.isEmpty()
                ? SCHEME + route.connection().address().getAddress().getHostAddress() + ":" + said.number("port") + "/"
                : advertised;
    }

    /** The connection to ask the server for that {@code told} is about. */
    static RouteRequest request(PeerHandshake told, @Nullable ServerLogin login) {
        Matcher address = ADDRESS.matcher(told.text("ip"));
        boolean isAddress = address.matches();
        String port = isAddress ? address.group(2) : null;
        return new RouteRequest(
                isAddress ? address.group(1) : told.text("host"),
                null,
                port == null ? told.number("port") : Integer.parseInt(port),
                told.is("auth_required") ? login : null,
                false,
                RouteSlot.FIRST,
                told.number("gossip_mode"));
    }
}
