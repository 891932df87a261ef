package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.cluster.PeerFigures;
import dev.natsbroker.broker.cluster.route.RouteFigures;
import dev.natsbroker.broker.config.ClusterOptions;
import dev.natsbroker.broker.config.SubjectRules;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.Page;
import dev.natsbroker.broker.monitoring.Query;
import dev.natsbroker.broker.monitoring.ServersView;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The page {@code /routez}: the connections to the other servers of the cluster. Thread-safe. */
record Routez(BrokerView view) {

    Page read(Query query, Runnable decoded) {
        Query.Subscriptions wanted = query.subscriptions();
        decoded.run();
        Instant now = view.now();
        ServersView servers = view.servers();
        ClusterOptions options = view.options().cluster();
        List<RouteFigures> routes = servers == null ? List.of() : servers.routes(wanted != Query.Subscriptions.NONE);
        List<JsonObject> shown =
                routes.stream().map(route -> connection(route, wanted, now)).toList();
        return Page.json(new JsonObject()
                .with("server_id", view.serverId())
                .with("server_name", view.serverName())
                .with("now", now)
                .with("num_routes", shown.size())
                .with("routes", shown)
                .withNonEmpty("missing", servers == null ? null : servers.missingServers())
                .withNonEmpty("import", rules(options.importSubjects()))
                .withNonEmpty("export", rules(options.exportSubjects())));
    }

    private static @Nullable JsonObject rules(SubjectRules rules) {
        return rules.equals(SubjectRules.allowAll())
                ? null
                : new JsonObject().withNonEmpty("allow", rules.allow()).withNonEmpty("deny", rules.deny());
    }

    private static JsonObject connection(RouteFigures route, Query.Subscriptions wanted, Instant now) {
        PeerFigures peer = route.connection();
        Stream<SubscriptionDetail> subscriptions = peer.subscriptions().stream()
                .map(each -> SubscriptionDetail.ofPeer(
                        each, route.account() == null ? "R " + each.account() + " " : "R ", peer.id()));
        return new JsonObject()
                .with("rid", peer.id())
                .with("remote_id", peer.serverId())
                .with("remote_name", peer.serverName())
                .with("did_solicit", route.isSolicited())
                .with("is_configured", route.isConfigured())
                .with("ip", peer.ip())
                .with("port", peer.port())
                .inline(ConnectionMembers.times(peer, now))
                .with("pending_size", peer.pendingBytes())
                .inline(ConnectionMembers.traffic(peer))
                .inline(ConnectionMembers.subscriptions(wanted, subscriptions))
                .withNonEmpty("account", route.account())
                .with("compression", peer.compression())
                .withNonEmpty("import", rules(route.imports()))
                .withNonEmpty("export", rules(route.exports()));
    }
}
