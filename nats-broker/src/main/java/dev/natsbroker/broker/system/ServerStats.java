package dev.natsbroker.broker.system;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.cluster.PeerFigures;
import dev.natsbroker.broker.cluster.PeerTraffic;
import dev.natsbroker.broker.cluster.gateway.GatewayFigures;
import dev.natsbroker.broker.cluster.route.RouteFigures;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.JetStreamView;
import dev.natsbroker.broker.monitoring.LostConnections;
import dev.natsbroker.broker.monitoring.ProcessStats;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.monitoring.Traffic;
import dev.natsbroker.broker.monitoring.jetstream.JetStreamVarz;
import dev.natsbroker.broker.monitoring.pages.Accstatz;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Statistics of the server and its accounts, for both responses and events. Thread-safe; not to be called on a lane. */
record ServerStats(BrokerView view, ServerIdentity server, KnownServers known, ProcessStats process) {

    /** The statistics that a server publishes as its heartbeat. */
    byte[] statsz() {
        ServersView servers = view.servers();
        JetStreamView jetStream = view.jetStream();
        LostConnections slow = LostConnections.slow(view);
        LostConnections stale = LostConnections.stale(view);
        int processors = Runtime.getRuntime().availableProcessors();
        long activeAccounts =
                view.accounts().all().stream().filter(this::isActive).count();
        JsonObject statsz = new JsonObject()
                .with("start", view.startedAt())
                .with("mem", process.residentBytes())
                .with("cores", processors)
                .with("cpu", process.cpuPercent())
                .with("connections", view.clients().openCount())
                .with("total_connections", view.clients().accepted())
                .with("active_accounts", activeAccounts)
                .with("subscriptions", Traffic.subscriptions(view))
                .inline(traffic(servers))
                .with("slow_consumers", slow.total())
                .withNonEmpty("slow_consumer_stats", slow.total() == 0 ? null : slow)
                .withNonEmpty("stale_connections", stale.total())
                .withNonEmpty("stale_connection_stats", stale.total() == 0 ? null : stale)
                .withNonEmpty("stalled_clients", view.clients().stalledClients())
                .withNonEmpty("routes", servers == null ? null : routes(servers))
                .withNonEmpty("gateways", servers == null ? null : gateways(servers.gateways(false)))
                .with("active_servers", known.count()) // tools wait for this many responses
                .withNonEmpty(
                        "jetstream",
                        jetStream == null ? null : JetStreamVarz.of(jetStream).forStatistics())
                .with("gomaxprocs", processors);
        return server.message("statsz", statsz);
    }

    private boolean isActive(Account account) {
        JetStreamView jetStream = view.jetStream();
        JetStreamAccount streams = jetStream == null ? null : jetStream.engine().account(account.name());
        return account.isSystem()
                || account.connections() + account.leafNodes().here() > 0
                || (streams != null && !streams.snapshot().isEmpty());
    }

    private JsonObject traffic(@Nullable ServersView servers) {
        PeerTraffic ofServers = servers == null ? PeerTraffic.NONE : servers.traffic();
        Traffic all = Traffic.of(view);
        Count sent = new Count(all.outMessages(), all.outBytes());
        Count received = new Count(all.inMessages(), all.inBytes());
        return new JsonObject()
                .with("sent", sent)
                .with("sent_to_clients", sent.minus(Count.sent(ofServers)))
                .with("received", received)
                .with("received_from_clients", received.minus(Count.received(ofServers)));
    }

    private static List<JsonObject> routes(ServersView servers) {
        return servers.routes(false).stream()
                .map(RouteFigures::connection)
                .map(peer -> new JsonObject()
                        .with("rid", peer.id())
                        .withNonEmpty("name", peer.serverName())
                        .with("sent", Count.sent(peer.traffic()))
                        .with("received", Count.received(peer.traffic()))
                        .with("pending", peer.pendingBytes()))
                .toList();
    }

    /** For each cluster the connection to it, and all connections from there. */
    private static List<JsonObject> gateways(GatewayFigures figures) {
        List<JsonObject> gateways = new ArrayList<>();
        figures.outbound().forEach((name, outbound) -> {
            List<PeerFigures> inbound = figures.inbound().getOrDefault(name, List.of());
            PeerTraffic fromThere =
                    inbound.stream().map(PeerFigures::traffic).reduce(PeerTraffic.NONE, PeerTraffic::plus);
            gateways.add(new JsonObject()
                    .with("gwid", outbound.connection().id())
                    .with("name", name)
                    .with("sent", Count.sent(outbound.connection().traffic()))
                    .with("received", Count.received(fromThere))
                    .with("inbound_connections", inbound.size()));
        });
        return gateways;
    }

    /** The connections and the traffic of an account; null if there is no such account. */
    byte @Nullable [] connections(String account) {
        List<JsonObject> found = new Accstatz(view).entries(true, account);
        return found.isEmpty() ? null : server.event("account_connections", found.get(0));
    }

    /** Messages and their bytes. */
    record Count(long msgs, long bytes) {

        static Count sent(PeerTraffic traffic) {
            return new Count(traffic.outMessages(), traffic.outBytes());
        }

        static Count received(PeerTraffic traffic) {
            return new Count(traffic.inMessages(), traffic.inBytes());
        }

        /** Never negative, although both are read while they grow. */
        Count minus(Count part) {
            return new Count(Math.max(0, msgs - part.msgs), Math.max(0, bytes - part.bytes));
        }
    }
}
