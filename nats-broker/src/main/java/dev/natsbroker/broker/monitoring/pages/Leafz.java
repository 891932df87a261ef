package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.cluster.PeerFigures;
import dev.natsbroker.broker.cluster.PeerSubscription;
import dev.natsbroker.broker.cluster.leaf.LeafFigures;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.Page;
import dev.natsbroker.broker.monitoring.Query;
import dev.natsbroker.broker.monitoring.ServersView;
import java.util.List;

/** The page {@code /leafz}: the leaf node connections. Thread-safe. */
record Leafz(BrokerView view) {

    Page read(Query query) {
        boolean withSubscriptions = query.flag("subs");
        String account = query.text("acc");
        ServersView servers = view.servers();
        List<LeafFigures> all = servers == null ? List.of() : servers.leafNodes(withSubscriptions);
        List<JsonObject> leafs = all.stream()
                .filter(leaf -> account.isEmpty() || account.equals(leaf.account()))
                .map(Leafz::connection)
                .toList();
        return Page.json(new JsonObject()
                .with("server_id", view.serverId())
                .with("now", view.now())
                .with("leafnodes", leafs.size())
                .with("leafs", leafs));
    }

    private static JsonObject connection(LeafFigures leaf) {
        PeerFigures peer = leaf.connection();
        List<String> subjects =
                peer.subscriptions().stream().map(PeerSubscription::subject).toList();
        String proxy = leaf.user() == null ? null : leaf.user().proxy();
        return new JsonObject()
                .with("id", peer.id())
                .with("name", leaf.name())
                .with("is_spoke", leaf.isSpoke())
                .withNonEmpty("is_isolated", leaf.isIsolated())
                .with("account", leaf.account())
                .with("ip", peer.ip())
                .with("port", peer.port())
                .withNonEmpty("rtt", ConnectionMembers.rtt(peer))
                .inline(ConnectionMembers.traffic(peer))
                .withNonEmpty("subscriptions_list", subjects)
                .with("compression", peer.compression())
                .withNonEmpty("websocket", leaf.isWebSocket())
                .withNonEmpty("proxy", ConnectionMembers.proxy(proxy));
    }
}
