package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.cluster.PeerFigures;
import dev.natsbroker.broker.cluster.PeerSubscription;
import dev.natsbroker.broker.cluster.PeerTraffic;
import dev.natsbroker.broker.cluster.route.RouteFigures;
import dev.natsbroker.broker.config.SubjectRules;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.Page;
import dev.natsbroker.broker.monitoring.Query;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.runtime.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Collects {@link Routez} from a running broker. Thread-safe. */
final class RoutezSource {

    private final BrokerView view;

    RoutezSource(BrokerView view) {
        this.view = view;
    }

    Page read(Query query, Runnable decoded) {
        Query.Subscriptions subscriptions = query.subscriptions();
        decoded.run();
        Instant now = view.now();
        ServersView servers = view.servers();
        List<RouteFigures> routes =
                servers == null ? List.of() : servers.routes(subscriptions != Query.Subscriptions.NONE);
        return Page.json(new Routez(
                view.serverId(),
                view.serverName(),
                now,
                routes.size(),
                routes.stream()
                        .map(route -> connection(route, subscriptions, now))
                        .toList(),
                servers == null ? List.of() : servers.missingServers(),
                rules(view.options().cluster().importSubjects()),
                rules(view.options().cluster().exportSubjects())));
    }

    private static Routez.@Nullable Rules rules(SubjectRules rules) {
        return rules.equals(SubjectRules.allowAll())
                ? null
                : new Routez.Rules(Objects.requireNonNullElse(rules.allow(), List.of()), rules.deny());
    }

    private static Routez.Connection connection(RouteFigures route, Query.Subscriptions wanted, Instant now) {
        PeerFigures peer = route.connection();
        PeerTraffic traffic = peer.traffic();
        boolean isDetailed = wanted == Query.Subscriptions.DETAIL;
        return new Routez.Connection(
                new Routez.Peer(
                        peer.id(),
                        peer.serverId(),
                        peer.serverName(),
                        route.isSolicited(),
                        route.isConfigured(),
                        peer.ip(),
                        peer.port()),
                new Routez.Life(
                        peer.start(),
                        peer.lastActivity(),
                        peer.rttNanos() == 0 ? "" : Durations.text(peer.rttNanos()),
                        uptime(peer.start(), now),
                        uptime(peer.lastActivity(), now)),
                new Routez.Use(
                        peer.pendingBytes(),
                        traffic.inMessages(),
                        traffic.outMessages(),
                        traffic.inBytes(),
                        traffic.outBytes(),
                        peer.subscriptionCount()),
                isDetailed
                        ? List.of()
                        : peer.subscriptions().stream()
                                .map(PeerSubscription::subject)
                                .toList(),
                isDetailed
                        ? peer.subscriptions().stream()
                                .map(each -> SubscriptionDetail.ofPeer(
                                        each, route.account() == null ? "R " + each.account() + " " : "R ", peer.id()))
                                .toList()
                        : List.of(),
                route.account(),
                peer.compression(),
                rules(route.imports()),
                rules(route.exports()));
    }

    private static String uptime(Instant from, Instant now) {
        return Durations.uptime(Math.max(0, Duration.between(from, now).toNanos()));
    }
}
