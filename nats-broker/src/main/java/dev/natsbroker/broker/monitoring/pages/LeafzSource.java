package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.cluster.PeerFigures;
import dev.natsbroker.broker.cluster.PeerSubscription;
import dev.natsbroker.broker.cluster.PeerTraffic;
import dev.natsbroker.broker.cluster.leaf.LeafFigures;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.Page;
import dev.natsbroker.broker.monitoring.Query;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.runtime.Durations;
import java.util.List;

/** Collects {@link Leafz} from a running broker. Thread-safe. */
final class LeafzSource {
    private final BrokerView view;

    LeafzSource(BrokerView view) {
        this.view = view;
    }

    Page read(Query query) {
        boolean withSubscriptions = query.flag("subs");
        String account = query.text("acc");
        ServersView servers = view.servers();
        List<Leafz.Connection> leafs = (servers == null ? List.<LeafFigures>of() : servers.leafNodes(withSubscriptions))
                .stream()
                        .filter(leaf -> account.isEmpty() || account.equals(leaf.account()))
                        .map(LeafzSource::connection)
                        .toList();
        return Page.json(new Leafz(view.serverId(), view.now(), leafs.size(), leafs));
    }

    private static Leafz.Connection connection(LeafFigures leaf) {
        PeerFigures peer = leaf.connection();
        PeerTraffic traffic = peer.traffic();
        String proxy = leaf.user() == null ? null : leaf.user().proxy();
        return new Leafz.Connection(
                peer.id(),
                leaf.name(),
                leaf.isSpoke(),
                leaf.isIsolated(),
                leaf.account(),
                peer.ip(),
                peer.port(),
                peer.rttNanos() == 0 ? "" : Durations.text(peer.rttNanos()),
                traffic.inMessages(),
                traffic.outMessages(),
                traffic.inBytes(),
                traffic.outBytes(),
                peer.subscriptionCount(),
                peer.subscriptions().stream().map(PeerSubscription::subject).toList(),
                peer.compression(),
                leaf.isWebSocket(),
                proxy == null ? null : new ProxyKey(proxy));
    }
}
