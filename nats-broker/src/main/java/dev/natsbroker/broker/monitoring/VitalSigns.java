package dev.natsbroker.broker.monitoring;

import dev.natsbroker.broker.jetstream.cluster.ClusterNode;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.vitals.ClockOffsets;
import dev.natsbroker.broker.vitals.DiskVitals;
import dev.natsbroker.broker.vitals.LinkLosses;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the vital signs of a broker in its parts. Thread-safe, and waits for no lane: those may be what hangs. */
public record VitalSigns(BrokerView view) {
    /** Null without JetStream. */
    public @Nullable DiskVitals disk() {
        JetStreamView jetStream = view.jetStream();
        return jetStream == null ? null : jetStream.engine().diskVitals();
    }

    /** Null outside a JetStream cluster. */
    public @Nullable ClockOffsets clocks() {
        JetStreamView jetStream = view.jetStream();
        ClusterNode node = jetStream == null ? null : jetStream.cluster();
        return node == null ? null : node.clockOffsets();
    }

    /** The clock for the dates that JetStream stores: in a cluster, that of the majority. */
    public BrokerClock agreedClock() {
        JetStreamView jetStream = view.jetStream();
        return jetStream == null
                ? view.clients().clock()
                : jetStream.engine().setup().clock();
    }

    /** The losses since the start. */
    public long linksLost(LinkLosses.Kind kind) {
        ServersView servers = view.servers();
        return servers == null ? 0 : servers.statistics().losses().total(kind);
    }

    /** The links that were lost lately, the most often lost first. */
    public List<LinkLosses.Lost> lostLinks() {
        ServersView servers = view.servers();
        return servers == null
                ? List.of()
                : servers.statistics().losses().recent(view.clients().clock().nanoTime());
    }
}
