package dev.natsbroker.broker.monitoring.meters;

import dev.natsbroker.broker.cluster.PeerFigures;
import dev.natsbroker.broker.cluster.PeerTraffic;
import dev.natsbroker.broker.cluster.gateway.GatewayFigures;
import dev.natsbroker.broker.cluster.leaf.LeafFigures;
import dev.natsbroker.broker.cluster.route.RouteFigures;
import dev.natsbroker.broker.monitoring.ServersView;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** The connections to other servers as meters {@code nats.broker.servers.…}, with the tag {@code kind}: route, gateway or leafnode. */
final class ServerMeters {
    private static final String PREFIX = "nats.broker.servers.";

    private final ServersView view;
    private final MeterRegistry registry;

    ServerMeters(ServersView view, MeterRegistry registry) {
        this.view = view;
        this.registry = registry;
    }

    void bind() {
        bind(
                "route",
                servers -> servers.routes(false).stream()
                        .map(RouteFigures::connection)
                        .toList());
        bind("gateway", servers -> gateways(servers.gateways(false)));
        bind(
                "leafnode",
                servers -> servers.leafNodes(false).stream()
                        .map(LeafFigures::connection)
                        .toList());
        gauge(
                "missing",
                "Configured or recently lost servers without a route",
                Tags.empty(),
                servers -> servers.missingServers().size());
        counter("slow", "Servers disconnected as slow consumers", Tags.empty(), ServersView::slowPeers);
        counter("stale", "Servers disconnected for not answering PINGs", Tags.empty(), ServersView::stalePeers);
    }

    private static List<PeerFigures> gateways(GatewayFigures gateways) {
        return Stream.concat(
                        gateways.outbound().values().stream().map(GatewayFigures.Outbound::connection),
                        gateways.inbound().values().stream().flatMap(Collection::stream))
                .toList();
    }

    private void bind(String kind, Function<ServersView, List<PeerFigures>> connections) {
        Tags tags = Tags.of("kind", kind);
        gauge(
                "connections",
                "Open connections to other servers",
                tags,
                servers -> connections.apply(servers).size());
        gauge(
                "pending.bytes",
                "Bytes pending to other servers",
                tags,
                servers -> connections.apply(servers).stream()
                        .mapToLong(PeerFigures::pendingBytes)
                        .sum());
        TrafficTotal total = new TrafficTotal();
        Function<ServersView, PeerTraffic> traffic = servers -> total.with(() -> connections.apply(servers));
        String messages = "Messages received from other servers (in) and sent to them (out)";
        counter(
                "messages",
                messages,
                tags.and("direction", "in"),
                servers -> traffic.apply(servers).inMessages());
        counter(
                "messages",
                messages,
                tags.and("direction", "out"),
                servers -> traffic.apply(servers).outMessages());
        String bytes = "Headers and payload received from other servers (in) and sent to them (out)";
        counter(
                "message.bytes",
                bytes,
                tags.and("direction", "in"),
                servers -> traffic.apply(servers).inBytes());
        counter(
                "message.bytes",
                bytes,
                tags.and("direction", "out"),
                servers -> traffic.apply(servers).outBytes());
    }

    private void gauge(String name, String description, Tags tags, ToDoubleFunction<ServersView> value) {
        Gauge.builder(PREFIX + name, view, value)
                .description(description)
                .tags(tags)
                .register(registry);
    }

    private void counter(String name, String description, Tags tags, ToDoubleFunction<ServersView> value) {
        FunctionCounter.builder(PREFIX + name, view, value)
                .description(description)
                .tags(tags)
                .register(registry);
    }
}
