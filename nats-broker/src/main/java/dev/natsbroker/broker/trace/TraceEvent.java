package dev.natsbroker.broker.trace;

import dev.natsbroker.broker.json.JsonWritable;
import dev.natsbroker.broker.message.TracedConnection;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** One event of a message trace. Filled by one thread before the trace is complete. */
final class TraceEvent implements JsonWritable {
    private final Map<String, Object> members = new LinkedHashMap<>();

    TraceEvent(String type, Instant time) {
        members.put("type", type);
        members.put("ts", time);
    }

    TraceEvent with(String name, Object value) {
        members.put(name, value);
        return this;
    }

    TraceEvent withIfGiven(String name, @Nullable String text) {
        return text == null || text.isEmpty() ? this : with(name, text);
    }

    TraceEvent of(TracedConnection connection) {
        int kind = switch (connection.kind()) {
            case CLIENT -> 0;
            case ROUTE -> 1;
            case GATEWAY -> 2;
            case SYSTEM -> 3;
            case LEAF -> 4;
        };
        return with("kind", kind).with("cid", connection.id()).withIfGiven("name", connection.name());
    }

    @Override
    public void writeTo(JsonGenerator json) {
        json.writeStartObject();
        members.forEach(json::writePOJOProperty);
        json.writeEndObject();
    }
}
