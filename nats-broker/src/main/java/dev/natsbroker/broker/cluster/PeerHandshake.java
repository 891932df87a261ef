package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.config.SubjectRules;
import dev.natsbroker.broker.json.GoJson;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * What a server says of itself to another one: the JSON of INFO and CONNECT. Fields that this server does not know are kept, because it
 * passes on what others say. Immutable.
 */
public final class PeerHandshake {
    /** The level of the protocol from which servers go on with the traces of messages. */
    private static final int TRACING_LEVEL = 3;

    private final ObjectNode fields;

    private PeerHandshake(ObjectNode fields) {
        this.fields = fields;
    }

    /** Without any fields. */
    public static PeerHandshake empty() {
        return new PeerHandshake(JsonNodeFactory.instance.objectNode());
    }

    /** Reads the JSON; null if it is no object. */
    public static @Nullable PeerHandshake read(byte[] bytes, int offset, int length) {
        try {
            JsonNode tree = GoJson.tree(
                    new String(bytes, offset, length, StandardCharsets.UTF_8).getBytes(StandardCharsets.UTF_8));
            return tree instanceof ObjectNode object ? new PeerHandshake(object) : null;
        } catch (JacksonException e) {
            return null;
        }
    }

    /** The text of a field, empty if there is none. */
    public String text(String name) {
        JsonNode value = fields.get(name);
        return value == null || !value.isString() ? "" : value.asString();
    }

    /** Whether a field is true. */
    public boolean is(String name) {
        JsonNode value = fields.get(name);
        return value != null && value.isBoolean() && value.asBoolean();
    }

    /** The number of a field, 0 if there is none. */
    public int number(String name) {
        JsonNode value = fields.get(name);
        return value == null || !value.isInt() ? 0 : value.asInt();
    }

    /** The texts of a list, empty if there is none. */
    public List<String> texts(String name) {
        List<String> texts = new ArrayList<>();
        if (fields.get(name) instanceof ArrayNode list) {
            list.forEach(element -> texts.add(element.isString() ? element.asString() : element.toString()));
        }
        return texts;
    }

    /** The subjects that a field allows and denies; all are allowed if there is none. */
    public SubjectRules rules(String name) {
        return fields.get(name) instanceof ObjectNode rules
                ? new SubjectRules(new PeerHandshake(rules).texts("allow"), new PeerHandshake(rules).texts("deny"))
                : SubjectRules.allowAll();
    }

    /** The public key of the server. */
    public String serverId() {
        return text("server_id");
    }

    /** The name of the server. */
    public String serverName() {
        return text("server_name");
    }

    /** The cluster that the server belongs to. */
    public String cluster() {
        return text("cluster");
    }

    /** Whether the server goes on with the traces of messages. A leaf node says so in CONNECT, all others in INFO. */
    public boolean takesTraces() {
        return Math.max(number("proto"), number("protocol")) >= TRACING_LEVEL && is("headers");
    }

    /** The same of a server that goes on with the traces of messages. */
    public PeerHandshake withTraces() {
        return with("proto", TRACING_LEVEL);
    }

    /** The same with one more field; an empty text, list, false or 0 takes it away. */
    public PeerHandshake with(String name, Object value) {
        ObjectNode changed = fields.deepCopy();
        if (value instanceof String text && !text.isEmpty()) {
            changed.put(name, text);
        } else if (value instanceof Integer number && number != 0) {
            changed.put(name, number);
        } else if (value instanceof Boolean flag && flag) {
            changed.put(name, true);
        } else if (value instanceof List<?> list && !list.isEmpty()) {
            ArrayNode array = changed.putArray(name);
            list.forEach(element -> array.add(String.valueOf(element)));
        } else {
            changed.remove(name);
        }
        return new PeerHandshake(changed);
    }

    /** The same with a field that says which subjects are allowed; left out if all are. */
    public PeerHandshake with(String name, SubjectRules rules) {
        if (rules.equals(SubjectRules.allowAll())) {
            return this;
        }
        ObjectNode changed = fields.deepCopy();
        ObjectNode field = changed.putObject(name);
        List<String> allowed = rules.allow();
        if (allowed != null) {
            allowed.forEach(field.putArray("allow")::add);
        }
        if (!rules.deny().isEmpty()) {
            rules.deny().forEach(field.putArray("deny")::add);
        }
        return new PeerHandshake(changed);
    }

    /** The same, with the fields that {@code after} has changed against {@code before}. */
    public PeerHandshake withChangesOf(PeerHandshake before, PeerHandshake after) {
        ObjectNode changed = fields.deepCopy();
        before.fields.propertyNames().forEach(name -> {
            if (!after.fields.has(name)) {
                changed.remove(name);
            }
        });
        after.fields.properties().forEach(field -> {
            if (!field.getValue().equals(before.fields.get(field.getKey()))) {
                changed.set(field.getKey(), field.getValue());
            }
        });
        return new PeerHandshake(changed);
    }

    /** The same with a field that is there even if it says nothing. */
    public PeerHandshake withAlways(String name, boolean value) {
        ObjectNode changed = fields.deepCopy();
        changed.put(name, value);
        return new PeerHandshake(changed);
    }

    /** The line {@code verb JSON}. */
    public byte[] line(String verb) {
        return (verb + " " + json() + " \r\n").getBytes(StandardCharsets.UTF_8);
    }

    /** The JSON on one line. */
    public String json() {
        return GoJson.compactText(fields);
    }

    @Override
    public String toString() {
        return json();
    }
}
