package dev.natsbroker.broker.system;

import dev.natsbroker.broker.config.IdentityOptions;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.json.JsonWritable;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.ReportedCluster;
import java.util.concurrent.atomic.AtomicLong;

/** The {@code server} object that identifies the sender of every response and event. Thread-safe. */
final class ServerIdentity implements JsonWritable {
    /** The capability flags that nats-server of the compatible version reports with JetStream enabled. */
    private static final int JETSTREAM_FLAGS = 7;

    private final BrokerView view;
    private final AtomicLong sequence = new AtomicLong();

    ServerIdentity(BrokerView view) {
        this.view = view;
    }

    @Override
    public Object asJson() {
        IdentityOptions identity = view.options().identity();
        boolean hasJetStream = view.jetStream() != null;
        JsonObject metadata = new JsonObject(); // in the order of the configuration
        identity.metadata().forEach(metadata::with);
        return names().withNonEmpty("cluster", ReportedCluster.of(view))
                .withNonNull("domain", view.options().jetStream().domain())
                .with("ver", view.compatibleVersion())
                .withNonEmpty("tags", identity.tags())
                .withNonNull("metadata", identity.metadata().isEmpty() ? null : metadata)
                .with("feature_flags", identity.featureFlagsInForce())
                .with("jetstream", hasJetStream)
                .with("flags", hasJetStream ? JETSTREAM_FLAGS : 0)
                .with("seq", sequence.incrementAndGet())
                .with("time", view.now());
    }

    /** The members by which clients find a server: its name, host and id. */
    JsonObject names() {
        return new JsonObject()
                .with("name", view.serverName())
                .with("host", view.clients().settings().info().host())
                .with("id", view.serverId());
    }

    /** A message of this server with one further member. */
    byte[] message(String name, Object value) {
        return GoJson.compact(new JsonObject().with("server", this).with(name, value));
    }
}
