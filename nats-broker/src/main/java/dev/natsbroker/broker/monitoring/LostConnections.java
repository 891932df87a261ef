package dev.natsbroker.broker.monitoring;

import dev.natsbroker.broker.cluster.PeerStatistics;

/** Connections that were closed for one reason, by their kind. */
public record LostConnections(long clients, long routes, long gateways, long leafs) {
    /** Connections closed as slow consumers. */
    public static LostConnections slow(BrokerView view) {
        return of(view.clients().slowConsumers(), statistics(view).slow());
    }

    /** Connections closed as stale, for not answering PINGs. */
    public static LostConnections stale(BrokerView view) {
        return of(view.clients().staleConnections(), statistics(view).stale());
    }

    private static PeerStatistics statistics(BrokerView view) {
        ServersView servers = view.servers();
        return servers == null ? new PeerStatistics() : servers.statistics();
    }

    private static LostConnections of(long clients, PeerStatistics.ByKind servers) {
        return new LostConnections(clients, servers.routes(), servers.gateways(), servers.leafNodes());
    }

    /** The sum over all kinds. */
    public long total() {
        return clients + routes + gateways + leafs;
    }
}
