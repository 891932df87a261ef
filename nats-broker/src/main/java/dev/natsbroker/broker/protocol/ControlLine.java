package dev.natsbroker.broker.protocol;

/**
 * One control line split into its arguments. Owned by the decoder, reused for every line.
 *
 * <p>A line ends at LF, with or without a CR before it. Arguments are separated by one or more blanks (SP, TAB). A line is <em>canonical</em>
 * if exactly one SP precedes each argument and CRLF directly follows the last; its bytes can then be copied into a delivery unchanged.
 */
final class ControlLine {
    private final Arguments arguments;
    private int argumentsLength;
    private int end;
    private boolean canonical;

    /** @param argumentsMax how many arguments are kept, at least one more than any operation takes */
    ControlLine(int argumentsMax) {
        this.arguments = new Arguments(argumentsMax);
    }

    /**
     * Splits the line that continues at {@code start}, a blank after the verb.
     *
     * @return whether the line is complete; if not, only {@link #argumentsLength()} is valid
     */
    boolean scan(byte[] bytes, int start, int to) {
        return scanCanonical(bytes, start, to) || scanAny(bytes, start, to);
    }

    /** The fast path for a complete, canonical line; returns false for any other. */
    private boolean scanCanonical(byte[] bytes, int start, int to) {
        arguments.reset(bytes);
        int at = start;
        while (bytes[at] == ' ') {
            int tokenEnd = Words.tokenEnd(bytes, at + 1, to);
            if (tokenEnd == at + 1 || tokenEnd + 1 >= to) {
                return false;
            }
            arguments.add(at + 1, tokenEnd);
            at = tokenEnd;
        }
        argumentsLength = at - (start + 1);
        end = at + 2;
        canonical = bytes[at] == '\r' && bytes[at + 1] == '\n';
        return canonical;
    }

    private boolean scanAny(byte[] bytes, int start, int to) {
        arguments.reset(bytes);
        canonical = true;
        int first = -1;
        int i = start;
        while (i < to) {
            int blanks = i;
            i = skipBlanks(bytes, i, to);
            if (i == to) {
                break;
            }
            if (isLineEnd(bytes, i, to)) {
                canonical &= blanks == i && bytes[i] == '\r';
                end = bytes[i] == '\r' ? i + 2 : i + 1;
                argumentsLength = first < 0 ? 0 : i - first;
                return true;
            }
            canonical &= i - blanks == 1 && bytes[blanks] == ' ';
            int tokenStart = i;
            i = skipToken(bytes, i, to);
            arguments.add(tokenStart, i);
            first = first < 0 ? tokenStart : first;
        }
        int last = bytes[to - 1] == '\r' ? to - 1 : to; // the CR may belong to the line end
        argumentsLength = first < 0 ? 0 : last - first;
        return false;
    }

    private static int skipBlanks(byte[] bytes, int from, int to) {
        int i = from;
        while (i < to && isBlank(bytes[i])) {
            i++;
        }
        return i;
    }

    /** Any byte but a blank and a line end belongs to an argument; a CR does unless LF follows or it is the last byte read. */
    private static int skipToken(byte[] bytes, int from, int to) {
        int i = Words.tokenEnd(bytes, from, to);
        while (i < to && !isBlank(bytes[i]) && !isLineEnd(bytes, i, to)) {
            i = Words.tokenEnd(bytes, i + 1, to);
        }
        return i;
    }

    private static boolean isLineEnd(byte[] bytes, int i, int to) {
        return bytes[i] == '\n' || (bytes[i] == '\r' && i + 1 < to && bytes[i + 1] == '\n');
    }

    static boolean isBlank(byte b) {
        return b == ' ' || b == '\t';
    }

    /** The position of the next LF, or -1. */
    static int indexOfLineEnd(byte[] bytes, int from, int to) {
        for (int i = from; i < to; i++) {
            if (bytes[i] == '\n') {
                return i;
            }
        }
        return -1;
    }

    /** The number of bytes up to and including the next LF, or of the whole range if there is none. */
    static int lengthThroughLineEnd(byte[] bytes, int from, int to) {
        int end = indexOfLineEnd(bytes, from, to);
        return (end < 0 ? to : end + 1) - from;
    }

    /** The end of the text before the LF at {@code end}, without a CR. */
    static int withoutReturn(byte[] bytes, int start, int end) {
        return end > start && bytes[end - 1] == '\r' ? end - 1 : end;
    }

    /** Shifts the line's offsets by {@code distance} bytes. */
    void move(int distance) {
        arguments.move(distance);
        end += distance;
    }

    Arguments arguments() {
        return arguments;
    }

    /** The number of bytes from the first argument to the line end. */
    int argumentsLength() {
        return argumentsLength;
    }

    /** The position after the line end. */
    int end() {
        return end;
    }

    /** Whether the line can be copied as it is. */
    boolean isCanonical() {
        return canonical;
    }
}
