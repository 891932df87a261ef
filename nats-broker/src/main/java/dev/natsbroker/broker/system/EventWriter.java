package dev.natsbroker.broker.system;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.monitoring.BrokerView;
import java.util.function.Supplier;

/**
 * Writes events with their common fields: type, id, time and server. Thread-safe.
 *
 * @param ids generates unique ids; must be thread-safe
 */
record EventWriter(BrokerView view, ServerIdentity server, Supplier<String> ids) {
    private static final String TYPE_PREFIX = "io.nats.server.advisory.v1.";

    /** An event that continues with the members of an object. */
    byte[] write(String type, Object members) {
        return GoJson.compact(new JsonObject()
                .with("type", TYPE_PREFIX + type)
                .with("id", ids.get())
                .with("timestamp", view.now())
                .with("server", server)
                .inline(members));
    }

    /** An event with only the server and an account; its subject says what has happened. */
    byte[] writeAccount(String account) {
        return server.message("acc", account);
    }

    /** An event with only the server; its subject says what has happened. */
    byte[] writeServer() {
        return GoJson.compact(server);
    }
}
