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
 * Reads JSON with the semantics of Go's decoder: names are case-insensitive, later documents in the input override earlier
 * ones, and JSON null either leaves a field unchanged or clears it. The syntax of a document is validated before any value is applied.
 * Recursion is bounded by the depth of the field tables.
 *
 * @see JsonFields
 */
public final class GoJsonReader {
    private static final String UNSIGNED = "an unsigned 64-bit integer";

    private final byte[] b;
    private final boolean isStrict;

    /** Names and positions from the root to the current value; the innermost comes first. */
    private final Deque<Object> path = new ArrayDeque<>();

    private int at;

    private GoJsonReader(byte[] b, Unknown unknown) {
        this.b = b;
        this.isStrict = unknown == Unknown.REJECT;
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
     * @throws GoJsonException that names the field; the target may then be partially filled
     */
    public static <B> B read(byte[] json, Unknown unknown, JsonFields<?, B> fields, B target) {
        GoJsonReader in = new GoJsonReader(json, unknown);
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
            throw mismatch("true or false");
        }
        boolean value = b[at] == 't';
        skipValue();
        return value;
    }

    String readText() {
        if (b[at] != '"') {
            throw mismatch("a string");
        }
        return string();
    }

    Instant readTime() {
        if (b[at] != '"') {
            throw mismatch("a time in a string");
        }
        return GoTime.parse(string());
    }

    long readInt(String expected, long min, long max) {
        int start = at;
        String digits = number(expected);
        try {
            long value = Long.parseLong(digits);
            if (value >= min && value <= max) {
                return value;
            }
        } catch (NumberFormatException e) {
            // Reported below, together with out-of-range values.
        }
        at = start;
        throw mismatch(digits, expected);
    }

    long readUnsigned() {
        int start = at;
        String digits = number(UNSIGNED);
        try {
            return Long.parseUnsignedLong(digits);
        } catch (NumberFormatException e) {
            at = start;
            throw mismatch(digits, UNSIGNED);
        }
    }

    private String number(String expected) {
        if (b[at] != '-' && (b[at] < '0' || b[at] > '9')) {
            throw mismatch(expected);
        }
        return readRaw();
    }

    /** The raw text of the value. */
    String readRaw() {
        int start = at;
        skipValue();
        return new String(b, start, at - start, StandardCharsets.UTF_8);
    }

    <V> List<V> readArray(List<V> target, Function<GoJsonReader, V> element) {
        if (b[at] != '[') {
            throw mismatch("an array");
        }
        for (at++; next(']'); ) {
            path.push(target.size());
            target.add(element.apply(this));
            path.pop();
        }
        return target;
    }

    <V> Map<String, V> readMap(Map<String, V> target, Function<GoJsonReader, V> element) {
        beginObject();
        while (nextName()) {
            String name = String.valueOf(path.peek());
            target.put(name, element.apply(this));
            endMember();
        }
        return target;
    }

    void beginObject() {
        if (b[at] != '{') {
            throw mismatch("an object");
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

    private GoJsonException mismatch(String expected) {
        return mismatch(kind(), expected);
    }

    private GoJsonException mismatch(String found, String expected) {
        String what = path.isEmpty() ? "the document" : "field " + GoQuote.quote(dottedPath());
        return new GoJsonException("json: " + what + " must be " + expected + ", not " + found);
    }

    private String dottedPath() {
        return path.stream().map(String::valueOf).collect(Collectors.collectingAndThen(Collectors.toList(), names -> {
            java.util.Collections.reverse(names);
            return String.join(".", names);
        }));
    }

    private String kind() {
        return switch (b[at]) {
            case '"' -> "a string";
            case 't', 'f' -> "a boolean";
            case '[' -> "an array";
            case '{' -> "an object";
            case 'n' -> "null";
            default -> "a number";
        };
    }
}
