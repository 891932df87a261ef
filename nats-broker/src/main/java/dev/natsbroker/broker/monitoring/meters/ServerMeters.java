package dev.natsbroker.broker.monitoring.meters;

import dev.natsbroker.broker.cluster.PeerFigures;
import dev.natsbroker.broker.cluster.gateway.GatewayFigures;
import dev.natsbroker.broker.cluster.leaf.LeafFigures;
import dev.natsbroker.broker.cluster.route.RouteFigures;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.vitals.LinkLosses;
import java.util.Collection;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The connections to other servers as meters {@code nats.broker.servers.…}, with the tag {@code kind}: route, gateway or leafnode. */
record ServerMeters(ServersView view, MeterGroup meters) {

    void bind() {
        bind(LinkLosses.Kind.ROUTE, () -> view.routes(false).stream().map(RouteFigures::connection));
        bind(LinkLosses.Kind.GATEWAY, () -> gateways(view.gateways(false)));
        bind(LinkLosses.Kind.LEAFNODE, () -> view.leafNodes(false).stream().map(LeafFigures::connection));
        meters.gauge(
                "missing",
                "Configured or recently lost servers without a route",
                () -> view.missingServers().size());
        meters.counter("slow", "Servers disconnected as slow consumers", view::slowPeers);
        meters.counter("stale", "Servers disconnected for not answering PINGs", view::stalePeers);
    }

    private static Stream<PeerFigures> gateways(GatewayFigures gateways) {
        return Stream.concat(
                gateways.outbound().values().stream().map(GatewayFigures.Outbound::connection),
                gateways.inbound().values().stream().flatMap(Collection::stream));
    }

    private void bind(LinkLosses.Kind kind, Supplier<Stream<PeerFigures>> connections) {
        MeterGroup ofKind = meters.tagged("kind", kind.label());
        TrafficTotal total = new TrafficTotal(connections);
        ofKind.counter(
                "lost",
                "Links that broke and came back while both servers ran",
                () -> view.statistics().losses().total(kind));
        ofKind.gauge(
                "connections",
                "Open connections to other servers",
                () -> connections.get().count());
        ofKind.gauge(
                "pending.bytes",
                "Bytes pending to other servers",
                () -> connections.get().mapToLong(PeerFigures::pendingBytes).sum());
        ofKind.inAndOut(
                "messages",
                "Messages received from other servers (in) and sent to them (out)",
                () -> total.read().inMessages(),
                () -> total.read().outMessages());
        ofKind.inAndOut(
                "message.bytes",
                "Headers and payload received from other servers (in) and sent to them (out)",
                () -> total.read().inBytes(),
                () -> total.read().outBytes());
    }
}
