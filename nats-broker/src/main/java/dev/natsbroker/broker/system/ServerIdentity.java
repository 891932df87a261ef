package dev.natsbroker.broker.system;

import dev.natsbroker.broker.config.IdentityOptions;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.json.JsonWritable;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.ReportedCluster;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** The {@code server} object that identifies the sender of every response and event, and the messages around it. Thread-safe. */
final class ServerIdentity implements JsonWritable {
    /** The capability flags that nats-server of the compatible version reports with JetStream enabled. */
    private static final int JETSTREAM_FLAGS = 7;

    private static final String EVENT_TYPE = "io.nats.server.advisory.v1.";

    private final BrokerView view;
    private final Supplier<String> ids;
    private final AtomicLong sequence = new AtomicLong();

    /** @param ids generates unique ids for events; must be thread-safe */
    ServerIdentity(BrokerView view, Supplier<String> ids) {
        this.view = view;
        this.ids = ids;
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

    /** An event that continues with the members of an object. */
    byte[] event(String type, Object members) {
        return GoJson.compact(new JsonObject()
                .with("type", EVENT_TYPE + type)
                .with("id", ids.get())
                .with("timestamp", view.now())
                .with("server", this)
                .inline(members));
    }

    /** Counts the error with which a system request is answered. */
    void countError(RefusalCause cause, String error) {
        view.refusals().refused(Level.DEBUG, cause.of("A system request has failed: " + error));
    }
}
