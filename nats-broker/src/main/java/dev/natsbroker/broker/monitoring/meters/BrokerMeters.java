package dev.natsbroker.broker.monitoring.meters;

import dev.natsbroker.broker.connection.Clients;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.JetStreamView;
import dev.natsbroker.broker.monitoring.LoopQueues;
import dev.natsbroker.broker.monitoring.PartView;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.monitoring.TlsPort;
import dev.natsbroker.broker.monitoring.Traffic;
import dev.natsbroker.broker.monitoring.refusals.Refusals;
import dev.natsbroker.broker.refusal.RefusalCause;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.time.Instant;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The metrics of a broker as Micrometer meters named {@code nats.broker.…}. They are read when they are scraped; the message path knows
 * nothing of them.
 *
 * <p>{@link #close} removes the meters that are added and removed while the broker runs.
 */
public final class BrokerMeters implements MeterBinder, AutoCloseable {
    private final BrokerView view;
    private final Queue<Runnable> removals = new ConcurrentLinkedQueue<>();

    /** Meters of {@code view}. */
    public BrokerMeters(BrokerView view) {
        this.view = view;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        MeterGroup meters = new MeterGroup(registry);
        bindClients(meters, view.clients());
        bindRefusals(meters, view.refusals());
        bindCertificates(meters);
        new VitalMeters(view, meters).bind();
        new ThrottleMeters(registry).bind(view);
        FindingMeters findings = new FindingMeters(view, registry);
        removals.add(findings::close);
        findings.bind();
        view.parts().forEach((name, part) -> part.figures().forEach(figure -> bindFigure(meters.below(name), figure)));
        view.loops()
                .forEach(loop -> bindLoop(meters.below("loop").tagged("loop", Integer.toString(loop.index())), loop));
        ServersView servers = view.servers();
        if (servers != null) {
            new ServerMeters(servers, meters.below("servers")).bind();
        }
        JetStreamView jetStream = view.jetStream();
        if (jetStream != null && view.options().monitor().jetStreamMeters().enabled()) {
            JetStreamMeters ofJetStream = new JetStreamMeters(view, jetStream, registry);
            removals.add(ofJetStream::close);
            ofJetStream.bind();
        }
        if (view.options().monitor().exporterMeters().enabled()) {
            ExporterMeters ofExporter = new ExporterMeters(view, registry);
            removals.add(ofExporter::close);
            ofExporter.bind();
        }
    }

    /** Removes the meters of JetStream and of findings, and those with the names of prometheus-nats-exporter, from the registries. */
    @Override
    public void close() {
        removals.forEach(Runnable::run);
        removals.clear();
    }

    private void bindClients(MeterGroup meters, Clients clients) {
        meters.gauge("connections", "Open client connections", clients::openCount);
        meters.gauge("subscriptions", "Subscriptions of all accounts", () -> Traffic.subscriptions(view));
        meters.counter("connections.accepted", "Client connections since the start", clients::accepted);
        meters.counter("slow.consumers", "Clients disconnected as slow consumers", clients::slowConsumers);
        meters.counter("stale.connections", "Clients closed for not answering PINGs", clients::staleConnections);
        meters.counter("stalled.clients", "Times that a publisher was stalled", clients::stalledClients);
        meters.inAndOut(
                "messages",
                "Messages received from clients (in) and delivered to them (out)",
                () -> Traffic.of(view).inMessages(),
                () -> Traffic.of(view).outMessages());
        meters.inAndOut(
                "message.bytes",
                "Headers and payload received from clients (in) and delivered to them (out)",
                () -> Traffic.of(view).inBytes(),
                () -> Traffic.of(view).outBytes());
    }

    private static void bindRefusals(MeterGroup meters, Refusals refusals) {
        for (RefusalCause cause : RefusalCause.values()) {
            meters.tagged("cause", cause.label())
                    .counter(
                            "refusals",
                            "What the server has refused, dropped or failed to do",
                            () -> refusals.total(cause));
        }
    }

    /** A port without a certificate has the value NaN, since a reload may add one. */
    private void bindCertificates(MeterGroup meters) {
        for (TlsPort port : TlsPort.values()) {
            MeterGroup ofPort = meters.tagged("port", port.label());
            ofPort.gauge("certificate.expiry.seconds", "Time until the certificate of a port expires", () -> {
                Instant end = view.credentials().earliestExpiryOf(port);
                return end == null
                        ? Double.NaN
                        : Duration.between(view.now(), end).toSeconds();
            });
        }
    }

    private static void bindFigure(MeterGroup part, PartView.Figure figure) {
        MeterGroup meters = part.tagged(figure.tags().toArray(String[]::new));
        if (figure.isCounter()) {
            meters.counter(figure.name(), figure.description(), figure.value()::getAsDouble);
        } else {
            meters.gauge(figure.name(), figure.description(), figure.value()::getAsDouble);
        }
    }

    private static void bindLoop(MeterGroup meters, LoopContext loop) {
        meters.gauge("pending.tasks", "Pending tasks of an event loop", () -> LoopQueues.pendingTasks(loop));
        String description = "Messages received (in) and delivered (out) by an event loop";
        meters.inAndOut("messages", description, loop.counters()::inMessages, loop.counters()::outMessages);
    }
}
