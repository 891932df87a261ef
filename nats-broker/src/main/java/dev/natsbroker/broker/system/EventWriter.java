package dev.natsbroker.broker.system;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.JsonWritable;
import dev.natsbroker.broker.monitoring.BrokerView;
import java.util.function.Consumer;
import java.util.function.Supplier;
import tools.jackson.core.JsonGenerator;

/**
 * Writes events with their common fields: type, id, time and server. Thread-safe.
 *
 * @param ids generates unique ids; must be thread-safe
 */
record EventWriter(BrokerView view, ServerIdentity server, Supplier<String> ids) {
    private static final String TYPE_PREFIX = "io.nats.server.advisory.v1.";

    /** An event with the members that {@code members} adds. */
    byte[] write(String type, Consumer<JsonGenerator> members) {
        return GoJson.compact((JsonWritable) json -> {
            json.writeStartObject();
            json.writeStringProperty("type", TYPE_PREFIX + type);
            json.writeStringProperty("id", ids.get());
            json.writeStringProperty("timestamp", GoJson.text(view.now()));
            json.writeName("server");
            server.writeTo(json);
            members.accept(json);
            json.writeEndObject();
        });
    }

    /** An event with only the server and an account; its subject says what has happened. */
    byte[] writeAccount(String account) {
        return GoJson.compact((JsonWritable) json -> {
            json.writeStartObject();
            json.writeName("server");
            server.writeTo(json);
            json.writeStringProperty("acc", account);
            json.writeEndObject();
        });
    }

    /** An event with only the server; its subject says what has happened. */
    byte[] writeServer() {
        return GoJson.compact(server);
    }
}
