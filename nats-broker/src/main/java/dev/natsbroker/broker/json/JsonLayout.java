package dev.natsbroker.broker.json;

/** Adds and removes the blanks between the tokens of a valid document. */
final class JsonLayout {

    private JsonLayout() {}

    /** Two spaces for each level of a compact document; an empty object or array stays on its line. */
    static byte[] indent(byte[] json) {
        JsonOutput out = new JsonOutput(json.length + json.length / 2);
        int depth = 0;
        for (int at = 0, end; at < json.length; at = end) {
            end = endOfPiece(json, at);
            if (isClosing(json[at]) && !isOpening(json[at - 1])) {
                newLine(out, --depth);
            }
            out.put(json, at, end);
            if (isOpening(json[at]) && !isClosing(json[end])) {
                newLine(out, ++depth);
            } else if (json[at] == ',') {
                newLine(out, depth);
            } else if (json[at] == ':') {
                out.put(' ');
            }
        }
        return out.toBytes();
    }

    static byte[] compact(byte[] json) {
        JsonOutput out = new JsonOutput(json.length);
        for (int at = JsonSyntax.skipBlanks(json, 0), end; at < json.length; at = JsonSyntax.skipBlanks(json, end)) {
            end = endOfPiece(json, at);
            out.put(json, at, end);
        }
        return out.toBytes();
    }

    /** A piece is a whole string, or any other single byte. */
    private static int endOfPiece(byte[] json, int at) {
        return json[at] == '"' ? JsonStrings.end(json, at) : at + 1;
    }

    private static boolean isOpening(byte c) {
        return c == '{' || c == '[';
    }

    private static boolean isClosing(byte c) {
        return c == '}' || c == ']';
    }

    private static void newLine(JsonOutput out, int depth) {
        out.put('\n');
        for (int i = 0; i < 2 * depth; i++) {
            out.put(' ');
        }
    }
}
