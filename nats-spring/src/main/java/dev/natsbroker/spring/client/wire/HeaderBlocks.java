package dev.natsbroker.spring.client.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks and repairs header blocks (ADR-4). Servers pass on any bytes as a header block, but the client library reads only this:
 *
 * <pre>
 * NATS/1.0[ code[ description]] CRLF
 * name:value CRLF                       any number; printable ASCII, and ASCII without CR and LF
 * CRLF
 * </pre>
 *
 * <p>It also takes every message with a status for a signal of the server, and discards its payload.
 */
final class HeaderBlocks {
    private static final String CRLF = "\r\n";
    private static final String VERSION = "NATS/1.0";
    private static final byte[] VERSION_BYTES = Ascii.bytes(VERSION);
    private static final Pattern STATUS_LINE = Pattern.compile("NATS/1\\.0 +(\\d{3})(?: +(.*))?", Pattern.DOTALL);

    /** Marks a stored message in the response to a Direct Get, and a republished one. */
    private static final String STORED = "Nats-Stream:";

    private static final byte[] STORED_BYTES = Ascii.bytes(STORED);
    private static final int INVALID = -1;

    private HeaderBlocks() {}

    /**
     * Whether the block needs no repair. Allocates nothing.
     *
     * @param isPublished whether the message is known not to be a status of the server
     */
    static boolean isReadable(byte[] bytes, int from, int to, boolean isPublished) {
        if (!Ascii.startsWith(bytes, from, to, VERSION_BYTES)) {
            return false;
        }
        int position = from + VERSION_BYTES.length;
        boolean hasStatus = position < to && bytes[position] == ' ';
        if (hasStatus && isPublished) {
            return false;
        }
        position = hasStatus ? afterStatus(bytes, position + 1, to) : afterLineEnd(bytes, position, to);
        while (position != INVALID && position < to - 2) {
            if (hasStatus && Ascii.startsWith(bytes, position, to, STORED_BYTES)) {
                return false;
            }
            position = afterHeader(bytes, position, to);
        }
        return position != INVALID && afterLineEnd(bytes, position, to) == to;
    }

    private static int afterStatus(byte[] bytes, int from, int to) {
        int i = from;
        while (i < to && Ascii.isDigit(bytes[i])) {
            i++;
        }
        if (i - from != 3) {
            return INVALID;
        }
        boolean hasDescription = i + 1 < to && bytes[i] == ' ' && bytes[i + 1] > ' ';
        return hasDescription ? afterValue(bytes, i, to) : afterLineEnd(bytes, i, to);
    }

    private static int afterHeader(byte[] bytes, int from, int to) {
        int i = from;
        while (i < to && isInName(bytes[i])) {
            i++;
        }
        return i > from && i < to && bytes[i] == ':' ? afterValue(bytes, i + 1, to) : INVALID;
    }

    private static int afterValue(byte[] bytes, int from, int to) {
        int i = from;
        while (i < to && isInValue(bytes[i])) {
            i++;
        }
        return afterLineEnd(bytes, i, to);
    }

    private static int afterLineEnd(byte[] bytes, int at, int to) {
        return at + 1 < to && bytes[at] == '\r' && bytes[at + 1] == '\n' ? at + 2 : INVALID;
    }

    private static boolean isInName(int c) {
        return c > ' ' && c <= '~' && c != ':';
    }

    private static boolean isInValue(int c) {
        return c >= 0 && c <= 127 && c != '\r' && c != '\n';
    }

    /**
     * Returns a readable block with all that can be kept, and tells {@code changes} of the rest. No malformed line is turned into a header: a
     * server that vouches for a header, as for the sender's, would not have seen it.
     */
    static byte[] repair(byte[] bytes, int from, int to, boolean isPublished, Consumer<String> changes) {
        String block = new String(bytes, from, to - from, ISO_8859_1);
        String[] lines = block.split(CRLF, -1);
        StringBuilder repaired = new StringBuilder(VERSION);
        repaired.append(afterVersion(lines[0], isPublished || block.contains(CRLF + STORED), changes));
        int next = 1;
        while (next < lines.length && !lines[next].isEmpty()) {
            repaired.append(header(lines[next++], changes));
        }
        if (next + 2 < lines.length || (next + 2 == lines.length && !lines[next + 1].isEmpty())) {
            changes.accept("what follows the empty line of its headers was dropped");
        }
        return Ascii.bytes(repaired.append(CRLF).toString());
    }

    private static String afterVersion(String line, boolean isPublished, Consumer<String> changes) {
        Matcher status = STATUS_LINE.matcher(line);
        if (!status.matches()) {
            if (!line.equals(VERSION)) {
                changes.accept("the first line of its headers was dropped, because it is not " + VERSION);
            }
            return CRLF;
        }
        String code = status.group(1);
        String description =
                status.group(2) == null ? "" : encode(status.group(2).trim());
        if (!isPublished) {
            return (" " + code + " " + description).stripTrailing() + CRLF;
        }
        changes.accept("its status " + code + " became the header 'Status'");
        return CRLF + "Status: " + code + CRLF + (description.isEmpty() ? "" : "Description: " + description + CRLF);
    }

    private static String header(String line, Consumer<String> changes) {
        int colon = line.indexOf(':');
        if (colon < 0) {
            changes.accept("a header without a colon was dropped");
            return "";
        }
        // The client library, too, ignores blanks between name and colon.
        String name = line.substring(0, colon).stripTrailing();
        if (name.isEmpty() || !name.chars().allMatch(HeaderBlocks::isInName)) {
            changes.accept("header " + Ascii.quote(name) + " was dropped, because its name is not valid");
            return "";
        }
        String value = line.substring(colon + 1);
        String encoded = encode(value);
        if (!encoded.equals(value)) {
            changes.accept("the value of header " + Ascii.quote(name) + " was percent-encoded");
        }
        return name + ":" + encoded + CRLF;
    }

    private static String encode(String value) {
        return Ascii.percentEncode(value, HeaderBlocks::isInValue);
    }
}
