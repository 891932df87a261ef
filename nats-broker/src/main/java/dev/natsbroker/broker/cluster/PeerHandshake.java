package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.config.ServerLogin;
import dev.natsbroker.broker.config.SubjectRules;
import dev.natsbroker.broker.json.JsonTrees;
import dev.natsbroker.broker.message.QueueRetry;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The JSON of an INFO or CONNECT exchanged between servers. Unknown fields are retained, because this server forwards the INFO of others.
 * Immutable.
 */
public final class PeerHandshake {
    /** The INFO field of a server that implements {@code verified_sender}; any other passes on what its clients claim. */
    public static final String VERIFIES_SENDERS = "verifies_senders";

    /** The INFO field of a server that takes packs over a route, and lets none in from elsewhere. */
    public static final String TAKES_PACKS = "takes_packs";

    /** The INFO or CONNECT field of a server that {@linkplain QueueRetry#COUNTED counts the hops of retries}. */
    public static final String COUNTS_RETRIES = "counts_retries";

    /** The lowest protocol level that supports message tracing. */
    private static final int TRACING_LEVEL = 3;

    private final ObjectNode fields;

    private PeerHandshake(ObjectNode fields) {
        this.fields = fields;
    }

    /** Returns a handshake without fields. */
    public static PeerHandshake empty() {
        return new PeerHandshake(JsonNodeFactory.instance.objectNode());
    }

    /** Parses the JSON; returns null if it is not an object. */
    public static @Nullable PeerHandshake read(byte[] bytes, int offset, int length) {
        ObjectNode object = JsonTrees.readObject(
                new String(bytes, offset, length, StandardCharsets.UTF_8).getBytes(StandardCharsets.UTF_8));
        return object == null ? null : new PeerHandshake(object);
    }

    /** The value of a string field; empty if it is absent. */
    public String text(String name) {
        JsonNode value = fields.get(name);
        return value == null || !value.isString() ? "" : value.asString();
    }

    /** Whether a field is true. */
    public boolean is(String name) {
        JsonNode value = fields.get(name);
        return value != null && value.isBoolean() && value.asBoolean();
    }

    /** The value of a numeric field; 0 if it is absent. */
    public int number(String name) {
        JsonNode value = fields.get(name);
        return value == null || !value.isInt() ? 0 : value.asInt();
    }

    /** The strings of a list field; empty if it is absent. */
    public List<String> texts(String name) {
        List<String> texts = new ArrayList<>();
        if (fields.get(name) instanceof ArrayNode list) {
            list.forEach(element -> texts.add(element.isString() ? element.asString() : element.toString()));
        }
        return texts;
    }

    /** The subjects that a field allows and denies; all are allowed if it is absent. */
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

    /** The name of the server in its INFO, or of a leaf node in its CONNECT. */
    public String name() {
        String name = text("name");
        return name.isEmpty() ? serverName() : name;
    }

    /** The cluster that the server belongs to. */
    public String cluster() {
        return text("cluster");
    }

    /** Whether the server supports message tracing. A leaf node reports this in CONNECT, all other servers in INFO. */
    public boolean takesTraces() {
        return Math.max(number("proto"), number("protocol")) >= TRACING_LEVEL && is("headers");
    }

    /** What the server knows of retries. */
    public QueueRetry queueRetry() {
        return is(COUNTS_RETRIES) ? QueueRetry.COUNTED : QueueRetry.UNKNOWN;
    }

    /** Whether the server says that it runs this implementation. */
    public boolean isJava() {
        return text("go").startsWith("java");
    }

    /** Returns a copy that advertises support for message tracing. */
    public PeerHandshake withTraces() {
        return with("proto", TRACING_LEVEL);
    }

    /** Returns a copy with the field set; an empty string or list, false or 0 removes the field. */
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

    /** Returns a copy with a permissions field, which is omitted if all subjects are allowed. */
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

    /** Returns a copy with the user and the password of {@code login}, if there is one. */
    public PeerHandshake withLogin(@Nullable ServerLogin login) {
        return login == null
                ? this
                : with("user", login.user()).with("pass", Objects.requireNonNullElse(login.password(), ""));
    }

    /** Returns a copy updated with the fields that differ between {@code before} and {@code after}. */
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

    /** Returns a copy with a field that is written even if it is false. */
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
        return JsonTrees.text(fields);
    }

    @Override
    public String toString() {
        return json();
    }
}
