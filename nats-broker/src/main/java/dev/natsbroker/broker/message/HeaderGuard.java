package dev.natsbroker.broker.message;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Copies a publisher's header block so that the server can append headers of its own: no client library reads a copied line as one of the guarded
 * names, and none misses the lines that follow. Immutable; copying into a given array allocates nothing.
 *
 * <p>Libraries disagree about every block that is not strictly formed. Therefore:
 *
 * <ul>
 *   <li>Names are compared in any case, and without the blanks and control characters that some libraries trim.
 *   <li>A CR or LF inside a line becomes a blank. Splitting there would turn the rest into a header that the server has never checked.
 *   <li>Empty lines, continuation lines and lines without a name are dropped. They end the block, or join two lines, for some libraries.
 *   <li>The first line is the version, with its status if it has one.
 * </ul>
 *
 * @see <a href="https://github.com/nats-io/nats-architecture-and-design/blob/main/adr/ADR-4.md">ADR-4</a>
 */
public final class HeaderGuard {
    private static final byte[] VERSION = "NATS/1.0".getBytes(StandardCharsets.US_ASCII);
    private static final int STATUS_DIGITS = 3;
    private static final int LINE_END = 2;

    /** How the guarded lines begin, in lower case: a name with its colon, or a prefix. */
    private final byte[][] starts;

    /** The names that are guarded at any position of a line, in lower case. */
    private final byte[][] mentions;

    private HeaderGuard(byte[][] starts, byte[][] mentions) {
        this.starts = starts;
        this.mentions = mentions;
    }

    /** Guards the headers with these names. */
    public static HeaderGuard of(String... names) {
        return new HeaderGuard(new byte[0][], new byte[0][]).and(names);
    }

    /** Guards every line that contains {@code name}. That is for a header that servers read, since old ones search the whole block for it. */
    public static HeaderGuard ofMentions(String name) {
        return new HeaderGuard(new byte[0][], lowerCase(Stream.of(name)));
    }

    /** Returns a guard that also covers the headers with these names. */
    public HeaderGuard and(String... names) {
        return andPrefixes(Stream.of(names).map(name -> name + ':').toArray(String[]::new));
    }

    /** Returns a guard that also covers all headers whose name starts with one of {@code prefixes}. */
    public HeaderGuard andPrefixes(String... prefixes) {
        return new HeaderGuard(
                Stream.of(starts, lowerCase(Stream.of(prefixes)))
                        .flatMap(Stream::of)
                        .toArray(byte[][]::new),
                mentions);
    }

    private static byte[][] lowerCase(Stream<String> texts) {
        return texts.map(text -> text.toLowerCase(Locale.ROOT).getBytes(StandardCharsets.US_ASCII))
                .toArray(byte[][]::new);
    }

    /** Whether some library may read a guarded header in the block. */
    public boolean isClaimedIn(byte[] block, int offset, int length) {
        return hasGuardedLine(block, offset, offset + length) || hasMention(block, offset, offset + length);
    }

    private boolean hasGuardedLine(byte[] block, int from, int to) {
        // Some libraries skip the version and the next two bytes unseen.
        int secondLine = from + VERSION.length + LINE_END;
        boolean mayBeginLine = true;
        for (int at = from; at < to && starts.length > 0; at++) {
            mayBeginLine |= at == secondLine || isBreak(block[at]);
            if (mayBeginLine && isPrintable(block[at])) {
                if (hasGuardedName(block, at, to)) {
                    return true;
                }
                mayBeginLine = false;
            }
        }
        return false;
    }

    /** The number of bytes that {@link #copyLines} writes. */
    public int linesLength(byte[] block, int offset, int length) {
        return write(block, offset, offset + length, null, 0);
    }

    /**
     * Writes the first line and the retained lines, each with its CR LF. The caller appends its own lines, and the empty one that ends a block.
     *
     * @param length 0 for a message without headers
     * @return the offset in {@code target} behind the lines
     */
    public int copyLines(byte[] block, int offset, int length, byte[] target, int at) {
        return write(block, offset, offset + length, target, at);
    }

    private int write(byte[] block, int offset, int end, byte @Nullable [] target, int start) {
        int stop = HeaderLines.lineEnd(block, offset, end);
        int at = isStatus(block, offset, stop) && !hasMention(block, offset, stop)
                ? writeLine(block, offset, stop, target, start)
                : writeLine(VERSION, 0, VERSION.length, target, start);
        for (int line = stop + LINE_END; line < end; line = stop + LINE_END) {
            stop = HeaderLines.lineEnd(block, line, end);
            if (isField(block, line, stop) && !hasGuardedName(block, line, stop) && !hasMention(block, line, stop)) {
                at = writeLine(block, line, stop, target, at);
            }
        }
        return at;
    }

    private static int writeLine(byte[] block, int from, int to, byte @Nullable [] target, int start) {
        if (target != null) {
            int at = start;
            for (int i = from; i < to; i++) {
                target[at++] = isBreak(block[i]) ? (byte) ' ' : block[i];
            }
            target[at] = '\r';
            target[at + 1] = '\n';
        }
        return start + to - from + LINE_END;
    }

    private static boolean isStatus(byte[] block, int from, int to) {
        int code = from + VERSION.length + 1;
        if (code + STATUS_DIGITS > to || block[code - 1] != ' ') {
            return false;
        }
        for (int i = code; i < code + STATUS_DIGITS; i++) {
            if (block[i] < '0' || block[i] > '9') {
                return false;
            }
        }
        return Arrays.equals(block, from, code - 1, VERSION, 0, VERSION.length);
    }

    private static boolean isField(byte[] block, int from, int to) {
        int colon = from;
        while (colon < to && block[colon] != ':') {
            colon++;
        }
        return colon > from && colon < to && (block[from] & 0xff) > ' ';
    }

    private boolean hasGuardedName(byte[] block, int from, int to) {
        for (byte[] start : starts) {
            if (startsWith(block, from, to, start)) {
                return true;
            }
        }
        return false;
    }

    /** Skips all that is not printable ASCII, which includes the blanks of Unicode. */
    private static boolean startsWith(byte[] block, int from, int to, byte[] start) {
        int matched = 0;
        for (int at = from; at < to && matched < start.length; at++) {
            if (isPrintable(block[at]) && lowerCase(block[at]) != start[matched++]) {
                return false;
            }
        }
        return matched == start.length;
    }

    private boolean hasMention(byte[] block, int from, int to) {
        for (byte[] name : mentions) {
            for (int at = from; at <= to - name.length; at++) {
                if (lowerCase(block[at]) == name[0] && startsWith(block, at, at + name.length, name)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static int lowerCase(byte character) {
        return character >= 'A' && character <= 'Z' ? character + ('a' - 'A') : character;
    }

    private static boolean isPrintable(byte character) {
        return character > ' ' && character <= '~';
    }

    private static boolean isBreak(byte character) {
        return character == '\r' || character == '\n';
    }
}
