package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.cluster.GatewayReplies;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.cluster.PeerLimits;
import dev.natsbroker.broker.cluster.PeerLogin;
import dev.natsbroker.broker.message.LinkSink;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.routing.MatchCache;
import dev.natsbroker.broker.routing.Router;
import dev.natsbroker.broker.subject.Subjects;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The other servers of the cluster that this one has routes to. Owned by the event loop of {@link Routes}, unless a method says otherwise.
 */
final class ClusterPeers {
    private final RouteEvents events;
    private final Map<String, ClusterPeer> byId = new LinkedHashMap<>();
    private volatile List<Route> routes = List.of();

    ClusterPeers(RouteEvents events) {
        this.events = events;
    }

    @Nullable
    ClusterPeer find(String serverId) {
        return byId.get(serverId);
    }

    /** The server at the other end of {@code route}; null before its INFO, or after its last route has closed. */
    @Nullable
    ClusterPeer of(Route route) {
        PeerHandshake info = route.peer();
        return info == null ? null : byId.get(info.serverId());
    }

    /** A copy, because a send may close a route and remove its server. */
    List<ClusterPeer> all() {
        return List.copyOf(byId.values());
    }

    void add(ClusterPeer peer) {
        byId.put(peer.id(), peer);
    }

    void remove(ClusterPeer peer) {
        byId.remove(peer.id());
        publishUrls();
    }

    /** Reports the URLs that the servers advertise for clients, leaf nodes and gateways. */
    void publishUrls() {
        events.clientUrlsChanged(urls("connect_urls"), urls("ws_connect_urls"));
        events.leafNodeUrlsChanged(urls("leafnode_urls"));
        events.gatewayUrlsChanged(urls("gateway_url"));
    }

    private List<String> urls(String field) {
        return byId.values().stream()
                .flatMap(peer -> peer.urls(field).stream())
                .distinct()
                .toList();
    }

    /** Updates {@link #routes} after a route was registered or has closed. */
    void publishRoutes() {
        routes = byId.values().stream().flatMap(peer -> peer.routes().stream()).toList();
    }

    /** The registered routes to all servers. Any thread. */
    List<Route> routes() {
        return routes;
    }

    /** Sends INFO to each server, over one of its routes. */
    void broadcast(PeerHandshake info) {
        all().forEach(peer -> send(peer, info));
    }

    void broadcastExcept(String serverId, PeerHandshake info) {
        all().stream().filter(peer -> !peer.id().equals(serverId)).forEach(peer -> send(peer, info));
    }

    private static void send(ClusterPeer peer, PeerHandshake info) {
        peer.routes().stream().findFirst().ifPresent(route -> route.sendInfo(info));
    }

    /** Closes the inbound routes whose certificate {@code login} no longer admits. */
    void closeRejectedBy(PeerLogin login) {
        routes.stream()
                .filter(route -> route.request() == null
                        && login.rejectsCertificate(route.connection().tls()))
                .forEach(route -> route.connection().requestClose(CloseReason.AUTHENTICATION_FAILURE));
    }

    void reloadLimits(PeerLimits limits) {
        routes.stream()
                .map(Route::connection)
                .forEach(connection -> connection.loop().run(() -> connection.reloadLimits(limits)));
    }

    void closeAll(CloseReason reason) {
        routes.forEach(route -> route.connection().requestClose(reason));
    }

    /** Any thread. */
    CompletableFuture<Void> roundTrip() {
        return CompletableFuture.allOf(
                routes.stream().map(route -> route.connection().roundTrip()).toArray(CompletableFuture[]::new));
    }

    /** Finds the route for a reply from another cluster that has overtaken the requester's interest. Any thread. */
    @Nullable
    LinkSink linkForReply(Message reply, MatchCache receivers) {
        List<Route> open = routes;
        byte[] buffer = reply.subjectBuffer();
        int offset = reply.subjectOffset() + MessageSource.HIDDEN_REPLY_LENGTH;
        int length = reply.subjectLength() - MessageSource.HIDDEN_REPLY_LENGTH;
        RouteLink found = null;
        for (int i = 0; i < open.size(); i++) {
            Route route = open.get(i);
            RouteLink link = GatewayReplies.isFor(reply, route.shortName()) ? route.linkOf(receivers.account()) : null;
            if (link == null) {
                continue;
            }
            if (Router.plainSubscription(link, buffer, offset, length, receivers) != null) {
                return null;
            }
            // If the pool sizes differ there are two routes: messages go to the one that carries the remote server's
            // interest.
            if (found == null || link.remote().size() > 0) {
                found = link;
            }
        }
        if (found == null || !Subjects.isValidPublish(buffer, offset, length)) {
            return null;
        }
        return found.route().mayCarry(Arrays.copyOfRange(buffer, offset, offset + length)) ? found : null;
    }

    /** The distinct values of a field of the servers' INFO. Any thread. */
    List<String> infoValues(String field) {
        return routes.stream()
                .map(Route::peer)
                .filter(Objects::nonNull)
                .map(info -> info.text(field))
                .filter(text -> !text.isEmpty())
                .distinct()
                .toList();
    }

    /** The statistics of all routes. Any thread. */
    List<RouteFigures> figures(boolean withSubscriptions) {
        List<RouteFigures> figures = new ArrayList<>();
        for (Route route : routes) {
            PeerHandshake info = route.peer();
            if (info != null) {
                figures.add(route.figures(info, withSubscriptions));
            }
        }
        return figures;
    }
}
