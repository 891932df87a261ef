package dev.natsbroker.broker.system;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.cluster.PeerFigures;
import dev.natsbroker.broker.cluster.PeerTraffic;
import dev.natsbroker.broker.cluster.gateway.GatewayFigures;
import dev.natsbroker.broker.cluster.route.RouteFigures;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.JetStreamView;
import dev.natsbroker.broker.monitoring.LostConnections;
import dev.natsbroker.broker.monitoring.ProcessStats;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.monitoring.Traffic;
import dev.natsbroker.broker.monitoring.jetstream.JetStreamVarz;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The statistics that a server publishes as its heartbeat.
 *
 * @param mem resident memory in bytes
 * @param cpu processor time in percent of one processor
 * @param activeAccounts the system account, and those with clients, leaf nodes or streams here
 * @param activeServers servers that this one knows, itself included: tools wait for this many responses
 */
record Statsz(
        Instant start,
        long mem,
        int cores,
        double cpu,
        int connections,
        long totalConnections,
        long activeAccounts,
        int subscriptions,
        Count sent,
        Count sentToClients,
        Count received,
        Count receivedFromClients,
        long slowConsumers,
        @OmitEmpty @Nullable LostConnections slowConsumerStats,
        @OmitEmpty long staleConnections,
        @OmitEmpty @Nullable LostConnections staleConnectionStats,
        @OmitEmpty long stalledClients,
        @OmitEmpty List<OfRoute> routes,
        @OmitEmpty List<OfGateway> gateways,
        int activeServers,
        @OmitEmpty @Nullable JetStreamVarz jetstream,
        int gomaxprocs) {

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

    /** One connection to the server {@code name} of the cluster. */
    record OfRoute(long rid, @OmitEmpty String name, Count sent, Count received, long pending) {
        static OfRoute of(RouteFigures route) {
            PeerFigures peer = route.connection();
            return new OfRoute(
                    peer.id(),
                    peer.serverName(),
                    Count.sent(peer.traffic()),
                    Count.received(peer.traffic()),
                    peer.pendingBytes());
        }
    }

    /** The connection to the cluster {@code name}, and all connections from there. */
    record OfGateway(long gwid, String name, Count sent, Count received, int inboundConnections) {
        static OfGateway of(String name, PeerFigures outbound, List<PeerFigures> inbound) {
            PeerTraffic fromThere =
                    inbound.stream().map(PeerFigures::traffic).reduce(PeerTraffic.NONE, PeerTraffic::plus);
            return new OfGateway(
                    outbound.id(), name, Count.sent(outbound.traffic()), Count.received(fromThere), inbound.size());
        }
    }

    static Statsz of(BrokerView view, ProcessStats process, int activeServers) {
        ServersView servers = view.servers();
        PeerTraffic ofServers = servers == null ? PeerTraffic.NONE : servers.traffic();
        Traffic traffic = Traffic.of(view);
        Count sent = new Count(traffic.outMessages(), traffic.outBytes());
        Count received = new Count(traffic.inMessages(), traffic.inBytes());
        LostConnections slow = LostConnections.slow(view);
        LostConnections stale = LostConnections.stale(view);
        int processors = Runtime.getRuntime().availableProcessors();
        return new Statsz(
                view.startedAt(),
                process.residentBytes(),
                processors,
                process.cpuPercent(),
                view.clients().openCount(),
                view.clients().accepted(),
                view.accounts().all().stream()
                        .filter(account -> isActive(account, view))
                        .count(),
                Traffic.subscriptions(view),
                sent,
                sent.minus(Count.sent(ofServers)),
                received,
                received.minus(Count.received(ofServers)),
                slow.total(),
                slow.total() == 0 ? null : slow,
                stale.total(),
                stale.total() == 0 ? null : stale,
                view.clients().stalledClients(),
                servers == null
                        ? List.of()
                        : servers.routes(false).stream().map(OfRoute::of).toList(),
                servers == null ? List.of() : gateways(servers.gateways(false)),
                activeServers,
                view.jetStream() == null
                        ? null
                        : JetStreamVarz.of(view.jetStream()).withoutStoreDirectory(),
                processors);
    }

    private static boolean isActive(Account account, BrokerView view) {
        JetStreamView jetStream = view.jetStream();
        JetStreamAccount streams = jetStream == null ? null : jetStream.engine().account(account.name());
        return account.isSystem()
                || account.connections() + account.leafNodes().here() > 0
                || (streams != null && !streams.snapshot().isEmpty());
    }

    private static List<OfGateway> gateways(GatewayFigures figures) {
        return figures.outbound().entrySet().stream()
                .map(each -> OfGateway.of(
                        each.getKey(),
                        each.getValue().connection(),
                        figures.inbound().getOrDefault(each.getKey(), List.of())))
                .toList();
    }
}
