package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.cluster.PeerFigures;
import dev.natsbroker.broker.cluster.PeerSubscription;
import dev.natsbroker.broker.cluster.gateway.GatewayFigures;
import dev.natsbroker.broker.config.GatewayOptions;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.Page;
import dev.natsbroker.broker.monitoring.Query;
import dev.natsbroker.broker.monitoring.ServersView;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The page {@code /gatewayz}: the connections to other clusters, by their names. Thread-safe. */
record Gatewayz(BrokerView view) {

    Page read(Query query) {
        Query.Subscriptions subscriptions = query.subscriptions();
        Shown shown = new Shown(accounts(query.flag("accs"), query.text("acc_name")), subscriptions, view.now());
        ServersView servers = view.servers();
        GatewayFigures figures = servers == null ? GatewayFigures.NONE : servers.gateways(!shown.accounts.isEmpty());
        Map<String, Object> outbound = new TreeMap<>();
        Map<String, Object> inbound = new TreeMap<>();
        figures.outbound().forEach((name, to) -> outbound.put(name, shown.remote(to.connection(), to.isConfigured())));
        figures.inbound().forEach((name, from) -> inbound.put(name, shown.inbound(from)));
        String wanted = query.text("gw_name");
        if (!wanted.isEmpty()) {
            outbound.keySet().retainAll(Set.of(wanted));
            inbound.keySet().retainAll(Set.of(wanted));
        }
        InetSocketAddress address = servers == null ? null : servers.gatewayAddress();
        GatewayOptions options = view.options().gateway();
        return Page.json(new JsonObject()
                .with("server_id", view.serverId())
                .with("now", shown.now)
                .withNonEmpty("name", options.name())
                .withNonEmpty("host", address == null ? null : options.host())
                .withNonEmpty("port", address == null ? 0 : address.getPort())
                .with("outbound_gateways", outbound)
                .with("inbound_gateways", inbound));
    }

    /** The names of the requested accounts. */
    private List<String> accounts(boolean all, String only) {
        return view.accounts().all().stream()
                .map(Account::name)
                .filter(name -> only.isEmpty() ? all : only.equals(name))
                .sorted()
                .toList();
    }

    /** What a request wants to see of each connection. */
    private record Shown(List<String> accounts, Query.Subscriptions subscriptions, Instant now) {

        List<JsonObject> inbound(List<PeerFigures> peers) {
            return peers.stream().map(peer -> remote(peer, false)).toList();
        }

        /** @param isConfigured whether this server has connected because its configuration names the cluster */
        JsonObject remote(PeerFigures peer, boolean isConfigured) {
            Map<String, List<PeerSubscription>> byAccount =
                    peer.subscriptions().stream().collect(Collectors.groupingBy(PeerSubscription::account));
            List<JsonObject> interests = accounts.stream()
                    .map(name -> interest(name, byAccount.getOrDefault(name, List.of()), peer.id()))
                    .toList();
            return new JsonObject()
                    .with("configured", isConfigured)
                    .with("connection", connection(peer))
                    .withNonEmpty("accounts", interests);
        }

        /** A cluster always receives only the subjects that it subscribes to. */
        private JsonObject interest(String account, List<PeerSubscription> all, long cid) {
            long inQueues = all.stream().filter(each -> each.queue() != null).count();
            Stream<SubscriptionDetail> details = all.stream().map(each -> SubscriptionDetail.ofPeer(each, "", cid));
            return new JsonObject()
                    .with("name", account)
                    .with("interest_mode", "Interest-Only")
                    .withNonEmpty("num_subs", all.size())
                    .withNonEmpty("num_queue_subs", inQueues)
                    .inline(ConnectionMembers.subscriptions(subscriptions, details));
        }

        private JsonObject connection(PeerFigures peer) {
            return new JsonObject()
                    .with("cid", peer.id())
                    .with("kind", "Gateway")
                    .with("ip", peer.ip())
                    .with("port", peer.port())
                    .inline(ConnectionMembers.times(peer, now))
                    .with("pending_bytes", peer.pendingBytes())
                    .inline(ConnectionMembers.traffic(peer))
                    .with("name", peer.serverId())
                    .inline(ConnectionMembers.tls(peer.tls(), false));
        }
    }
}
