package dev.natsbroker.broker.json;

import dev.natsbroker.broker.text.GoQuote;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.StringJoiner;

/** A position in JSON, whose syntax is validated a document ahead. Its errors name the path to the value. Used by one thread. */
public final class JsonCursor {
    private static final String UNSIGNED = "an unsigned 64-bit integer";

    private final byte[] b;

    /** Names and positions from the root to the current value; the innermost comes first. */
    private final Deque<Object> path = new ArrayDeque<>();

    private int at;

    public JsonCursor(byte[] b) {
        this.b = b;
    }

    /** Validates the document that begins here. */
    public void beginDocument() {
        skipBlanks();
        JsonSyntax.end(b, at);
    }

    /** Whether anything but blanks follows. */
    public boolean hasMore() {
        skipBlanks();
        return at < b.length;
    }

    /** A cursor at the next value, which this one skips: an error in that value leaves this one usable. */
    JsonCursor split() {
        JsonCursor value = new JsonCursor(b);
        value.at = at;
        skipValue();
        return value;
    }

    boolean isNull() {
        return b[at] == 'n';
    }

    void skipNull() {
        at += "null".length();
    }

    public boolean readBoolean() {
        if (b[at] != 't' && b[at] != 'f') {
            throw mismatch("true or false");
        }
        boolean value = b[at] == 't';
        skipValue();
        return value;
    }

    public String readText() {
        if (b[at] != '"') {
            throw mismatch("a string");
        }
        return string();
    }

    public Instant readTime() {
        if (b[at] != '"') {
            throw mismatch("a time in a string");
        }
        return GoTime.parse(string());
    }

    public <E> E readConstant(E[] constants) {
        String json = readRaw();
        if (json.startsWith("\"")) {
            String text = json.substring(1, json.length() - 1);
            for (E constant : constants) {
                if (constant instanceof WireName named ? named.isNamedBy(text) : text.equals(constant.toString())) {
                    return constant;
                }
            }
        }
        throw new GoJsonException(
                constants[0] instanceof WireName named ? named.rejectionOf(json) : "json: unknown constant " + json);
    }

    public long readLong() {
        return readInt("a 64-bit integer", Long.MIN_VALUE, Long.MAX_VALUE);
    }

    public int readInt32() {
        return (int) readInt("a 32-bit integer", Integer.MIN_VALUE, Integer.MAX_VALUE);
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

    public long readUnsigned() {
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
    public String readRaw() {
        int start = at;
        skipValue();
        return new String(b, start, at - start, StandardCharsets.UTF_8);
    }

    public void beginArray() {
        if (b[at] != '[') {
            throw mismatch("an array");
        }
        at++;
    }

    /** Moves to the next element, whose index is on the path until {@link #endValue}. */
    public boolean nextElement(int index) {
        boolean hasNext = next(']');
        if (hasNext) {
            path.push(index);
        }
        return hasNext;
    }

    public void beginObject() {
        if (b[at] != '{') {
            throw mismatch("an object");
        }
        at++;
    }

    /** Moves to the value of the next member, whose name is on the path until {@link #endValue}. */
    public boolean nextName() {
        if (!next('}')) {
            return false;
        }
        path.push(string());
        skipBlanks();
        at++;
        skipBlanks();
        return true;
    }

    public String name() {
        return String.valueOf(path.peek());
    }

    public void endValue() {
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
            at = JsonStrings.end(b, at);
        } else if (b[at] == '{' || b[at] == '[') {
            at = JsonSyntax.end(b, at);
        } else {
            while (at < b.length && b[at] > ' ' && b[at] != ',' && b[at] != '}' && b[at] != ']') {
                at++;
            }
        }
    }

    private void skipBlanks() {
        at = JsonSyntax.skipBlanks(b, at);
    }

    private String string() {
        int start = at;
        skipValue();
        return JsonStrings.unquote(b, start + 1, at - 1);
    }

    private GoJsonException mismatch(String expected) {
        return mismatch(kind(), expected);
    }

    private GoJsonException mismatch(String found, String expected) {
        String what = path.isEmpty() ? "the document" : "field " + GoQuote.quote(dottedPath());
        return new GoJsonException("json: " + what + " must be " + expected + ", not " + found);
    }

    private String dottedPath() {
        StringJoiner names = new StringJoiner(".");
        path.descendingIterator().forEachRemaining(name -> names.add(name.toString()));
        return names.toString();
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
