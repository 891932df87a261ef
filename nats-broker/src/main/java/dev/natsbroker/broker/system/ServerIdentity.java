package dev.natsbroker.broker.system;

import dev.natsbroker.broker.config.IdentityOptions;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.JsonWritable;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.ReportedCluster;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import tools.jackson.core.JsonGenerator;

/** Writes the {@code server} object that identifies the sender of every response and event. Thread-safe. */
final class ServerIdentity implements JsonWritable {
    /** The capability flags that nats-server of the compatible version reports with JetStream enabled. */
    private static final int JETSTREAM_FLAGS = 7;

    private final BrokerView view;
    private final AtomicLong sequence = new AtomicLong();

    ServerIdentity(BrokerView view) {
        this.view = view;
    }

    @Override
    public void writeTo(JsonGenerator json) {
        IdentityOptions identity = view.options().identity();
        String domain = view.options().jetStream().domain();
        boolean hasJetStream = view.jetStream() != null;
        json.writeStartObject();
        writeNames(json);
        String cluster = ReportedCluster.of(view);
        if (cluster != null && !cluster.isEmpty()) {
            json.writeStringProperty("cluster", cluster);
        }
        if (domain != null) {
            json.writeStringProperty("domain", domain);
        }
        json.writeStringProperty("ver", view.compatibleVersion());
        if (!identity.tags().isEmpty()) {
            json.writeArrayPropertyStart("tags");
            identity.tags().forEach(json::writeString);
            json.writeEndArray();
        }
        if (!identity.metadata().isEmpty()) {
            json.writeObjectPropertyStart("metadata");
            for (Map.Entry<String, String> entry : identity.metadata().entrySet()) {
                json.writeStringProperty(entry.getKey(), entry.getValue());
            }
            json.writeEndObject();
        }
        json.writeObjectPropertyStart("feature_flags");
        identity.featureFlagsInForce().forEach(json::writeBooleanProperty);
        json.writeEndObject();
        json.writeBooleanProperty("jetstream", hasJetStream);
        json.writeNumberProperty("flags", hasJetStream ? JETSTREAM_FLAGS : 0);
        json.writeNumberProperty("seq", sequence.incrementAndGet());
        json.writeStringProperty("time", GoJson.text(view.now()));
        json.writeEndObject();
    }

    /** Writes the members by which clients find a server: its name, host and id. */
    void writeNames(JsonGenerator json) {
        json.writeStringProperty("name", view.serverName());
        json.writeStringProperty("host", view.clients().settings().info().host());
        json.writeStringProperty("id", view.serverId());
    }
}
