package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.cluster.PeerFigures;
import dev.natsbroker.broker.cluster.PeerSubscription;
import dev.natsbroker.broker.cluster.PeerTraffic;
import dev.natsbroker.broker.cluster.gateway.GatewayFigures;
import dev.natsbroker.broker.config.GatewayOptions;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.Page;
import dev.natsbroker.broker.monitoring.Query;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.runtime.Durations;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Collects {@link Gatewayz} from a running broker. Thread-safe. */
final class GatewayzSource {
    private final BrokerView view;

    GatewayzSource(BrokerView view) {
        this.view = view;
    }

    Page read(Query query) {
        Query.Subscriptions subscriptions = query.subscriptions();
        List<String> accounts = accounts(query.flag("accs"), query.text("acc_name"));
        String wanted = query.text("gw_name");
        Instant now = view.now();
        ServersView servers = view.servers();
        GatewayFigures figures = servers == null ? GatewayFigures.NONE : servers.gateways(!accounts.isEmpty());
        Map<String, Gatewayz.Remote> outbound = new TreeMap<>();
        figures.outbound().forEach((name, gateway) -> {
            if (wanted.isEmpty() || wanted.equals(name)) {
                outbound.put(name, remote(gateway.isConfigured(), gateway.connection(), accounts, subscriptions, now));
            }
        });
        Map<String, List<Gatewayz.Remote>> inbound = new TreeMap<>();
        figures.inbound().forEach((name, connections) -> {
            if (wanted.isEmpty() || wanted.equals(name)) {
                inbound.put(
                        name,
                        connections.stream()
                                .map(each -> remote(false, each, accounts, subscriptions, now))
                                .toList());
            }
        });
        InetSocketAddress address = servers == null ? null : servers.gatewayAddress();
        GatewayOptions options = view.options().gateway();
        return Page.json(new Gatewayz(
                view.serverId(),
                now,
                Objects.requireNonNullElse(options.name(), ""),
                address == null ? "" : options.host(),
                address == null ? 0 : address.getPort(),
                outbound,
                inbound));
    }

    /** The names of the requested accounts. */
    private List<String> accounts(boolean all, String only) {
        return view.accounts().all().stream()
                .map(Account::name)
                .filter(name -> only.isEmpty() ? all : only.equals(name))
                .sorted()
                .toList();
    }

    private static Gatewayz.Remote remote(
            boolean isConfigured, PeerFigures peer, List<String> accounts, Query.Subscriptions wanted, Instant now) {
        Map<String, List<PeerSubscription>> byAccount =
                peer.subscriptions().stream().collect(Collectors.groupingBy(PeerSubscription::account));
        return new Gatewayz.Remote(
                isConfigured,
                connection(peer, now),
                accounts.stream()
                        .map(name -> interest(name, byAccount.getOrDefault(name, List.of()), wanted, peer.id()))
                        .toList());
    }

    private static Gatewayz.Interest interest(
            String account, List<PeerSubscription> subscriptions, Query.Subscriptions wanted, long cid) {
        return new Gatewayz.Interest(
                account,
                "Interest-Only",
                subscriptions.size(),
                subscriptions.stream().filter(each -> each.queue() != null).count(),
                wanted == Query.Subscriptions.SUBJECTS
                        ? subscriptions.stream().map(PeerSubscription::subject).toList()
                        : List.of(),
                wanted == Query.Subscriptions.DETAIL
                        ? subscriptions.stream()
                                .map(each -> SubscriptionDetail.ofPeer(each, "", cid))
                                .toList()
                        : List.of());
    }

    private static Gatewayz.Connection connection(PeerFigures peer, Instant now) {
        PeerTraffic traffic = peer.traffic();
        return new Gatewayz.Connection(
                peer.id(),
                "Gateway",
                peer.ip(),
                peer.port(),
                peer.start(),
                peer.lastActivity(),
                peer.rttNanos() == 0 ? "" : Durations.text(peer.rttNanos()),
                uptime(peer.start(), now),
                uptime(peer.lastActivity(), now),
                peer.pendingBytes(),
                traffic.inMessages(),
                traffic.outMessages(),
                traffic.inBytes(),
                traffic.outBytes(),
                peer.subscriptionCount(),
                peer.serverId(),
                ConnzSource.tls(peer.tls(), false));
    }

    private static String uptime(Instant from, Instant now) {
        return Durations.uptime(Math.max(0, Duration.between(from, now).toNanos()));
    }
}
