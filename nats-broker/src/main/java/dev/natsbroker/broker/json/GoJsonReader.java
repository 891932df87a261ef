package dev.natsbroker.broker.json;

import dev.natsbroker.broker.text.GoQuote;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Reads JSON with the semantics and error messages of Go's decoder: names are case-insensitive, later documents in the input override earlier
 * ones, and JSON null either leaves a field unchanged or clears it. The syntax of a document is validated before any value is applied.
 * Recursion is bounded by the depth of the field tables.
 *
 * @see JsonFields
 */
public final class GoJsonReader {
    private final byte[] b;
    private final boolean isStrict;
    private final String rootType;

    /** Names and positions from the root to the current value; the innermost comes first. */
    private final Deque<Object> path = new ArrayDeque<>();

    private int at;

    private GoJsonReader(byte[] b, Unknown unknown, String rootType) {
        this.b = b;
        this.isStrict = unknown == Unknown.REJECT;
        this.rootType = rootType;
    }

    /** The policy for unknown fields. */
    public enum Unknown {
        /** Fail, as nats-server does by default. */
        REJECT,
        /** Skip them, as it does with {@code strict: false}. */
        IGNORE
    }

    /**
     * Reads all documents of the input into one target; empty input leaves the target unchanged.
     *
     * @return the target
     * @throws GoJsonException with Go's message; the target may then be partially filled
     */
    public static <B> B read(byte[] json, Unknown unknown, JsonFields<?, B> fields, B target) {
        GoJsonReader in = new GoJsonReader(json, unknown, fields.goType());
        for (in.skipBlanks(); in.at < json.length; in.skipBlanks()) {
            int end = JsonSyntax.end(json, in.at);
            if (in.isNull()) {
                in.at = end;
            } else {
                fields.read(in, target);
            }
        }
        return target;
    }

    boolean isStrict() {
        return isStrict;
    }

    boolean isNull() {
        return b[at] == 'n';
    }

    boolean readBoolean() {
        if (b[at] != 't' && b[at] != 'f') {
            throw mismatch("bool");
        }
        boolean value = b[at] == 't';
        skipValue();
        return value;
    }

    String readText() {
        if (b[at] != '"') {
            throw mismatch("string");
        }
        return string();
    }

    Instant readTime() {
        if (b[at] != '"') {
            throw mismatch("time.Time");
        }
        return GoTime.parse(string());
    }

    long readInt(String goType, long min, long max) {
        int start = at;
        String digits = number(goType);
        try {
            long value = Long.parseLong(digits);
            if (value >= min && value <= max) {
                return value;
            }
        } catch (NumberFormatException e) {
            // Reported below, together with out-of-range values.
        }
        at = start;
        throw mismatch("number " + digits, goType);
    }

    long readUnsigned() {
        int start = at;
        String digits = number("uint64");
        try {
            return Long.parseUnsignedLong(digits);
        } catch (NumberFormatException e) {
            at = start;
            throw mismatch("number " + digits, "uint64");
        }
    }

    private String number(String goType) {
        if (b[at] != '-' && (b[at] < '0' || b[at] > '9')) {
            throw mismatch(goType);
        }
        return readRaw();
    }

    /** The raw text of the value. */
    String readRaw() {
        int start = at;
        skipValue();
        return new String(b, start, at - start, StandardCharsets.UTF_8);
    }

    <V> List<V> readArray(String goType, List<V> target, Function<GoJsonReader, V> element) {
        if (b[at] != '[') {
            throw mismatch(goType);
        }
        for (at++; next(']'); ) {
            path.push(target.size());
            target.add(element.apply(this));
            path.pop();
        }
        return target;
    }

    <V> Map<String, V> readMap(String goType, Map<String, V> target, Function<GoJsonReader, V> element) {
        beginObject(goType);
        while (nextName()) {
            String name = String.valueOf(path.peek());
            target.put(name, element.apply(this));
            endMember();
        }
        return target;
    }

    void beginObject(String goType) {
        if (b[at] != '{') {
            throw mismatch(goType);
        }
        at++;
    }

    /** Moves to the value of the next member, whose name is on the path until {@link #endMember}. */
    boolean nextName() {
        if (!next('}')) {
            return false;
        }
        path.push(string());
        skipBlanks();
        at++;
        skipBlanks();
        return true;
    }

    String name() {
        return String.valueOf(path.peek());
    }

    void endMember() {
        path.pop();
    }

    /** Skips whitespace and a comma; returns whether a member or element follows, and otherwise skips the closing bracket. */
    private boolean next(char close) {
        skipBlanks();
        if (b[at] == ',') {
            at++;
            skipBlanks();
        }
        if (b[at] == close) {
            at++;
            return false;
        }
        return true;
    }

    /** The syntax has been checked, so a number or a literal ends at the first byte that cannot belong to one. */
    void skipValue() {
        if (b[at] == '"') {
            skipString();
        } else if (b[at] == '{' || b[at] == '[') {
            at = JsonSyntax.end(b, at);
        } else {
            while (b[at] > ' ' && b[at] != ',' && b[at] != '}' && b[at] != ']') {
                at++;
            }
        }
    }

    private void skipString() {
        int next = at + 1;
        while (b[next] != '"') {
            next += b[next] == '\\' ? 2 : 1;
        }
        at = next + 1;
    }

    private void skipBlanks() {
        at = JsonSyntax.skipBlanks(b, at);
    }

    private String string() {
        int start = at;
        skipValue();
        return JsonStrings.unquote(b, start + 1, at - 1);
    }

    GoJsonException unknownField() {
        return new GoJsonException("json: unknown field " + GoQuote.quote(name()));
    }

    private GoJsonException mismatch(String goType) {
        return mismatch(kind(), goType);
    }

    private GoJsonException mismatch(String found, String goType) {
        String where = "Go value";
        if (!path.isEmpty()) {
            String member = path.peek() instanceof String ? "Go struct field " : "";
            where = member + rootType + '.' + dottedPath();
        } else if (goType.equals(rootType)) {
            return new GoJsonException("json: cannot unmarshal " + found + " into Go value of type server." + goType);
        }
        return new GoJsonException("json: cannot unmarshal " + found + " into " + where + " of type " + goType);
    }

    private String dottedPath() {
        return path.stream().map(String::valueOf).collect(Collectors.collectingAndThen(Collectors.toList(), names -> {
            java.util.Collections.reverse(names);
            return String.join(".", names);
        }));
    }

    private String kind() {
        return switch (b[at]) {
            case '"' -> "string";
            case 't', 'f' -> "bool";
            case '[' -> "array";
            case '{' -> "object";
            case 'n' -> "null";
            default -> "number";
        };
    }
}
