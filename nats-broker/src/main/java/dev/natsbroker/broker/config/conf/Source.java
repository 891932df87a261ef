package dev.natsbroker.broker.config.conf;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;

/**
 * The bytes of a file, read one UTF-8 character at a time, with the position of the item that is being read.
 *
 * <p>The end of the input reads as the character 0. Bytes that are not valid text are an error, because a password that contains one would
 * never match.
 */
final class Source {
    static final int END = 0;
    private static final int BROKEN = 0xFFFD;

    private final String file;
    private final byte[] text;
    private final ByteArrayOutputStream parts = new ByteArrayOutputStream();
    private boolean hasParts;
    private boolean hasSeenUnicode;
    private int start;
    private int lastStart;
    private int offset;
    private int width;
    private int line = 1;
    private int lineStart;
    private int itemLineStart;

    /** @param file path of the file for positions */
    Source(String file, byte[] text) {
        this.file = file;
        this.text = text;
    }

    /** Consumes one character. */
    int next() {
        if (isAtOrdinary()) {
            width = 1;
            return text[offset++];
        }
        return nextOfAnyKind();
    }

    /** Fast path: whether the next character is printable ASCII. Large files are read before the JIT compiler has warmed up. */
    private boolean isAtOrdinary() {
        return offset < text.length && text[offset] >= ' ';
    }

    private int nextOfAnyKind() {
        if (offset >= text.length) {
            width = 0;
            return END;
        }
        if (text[offset] == '\n') {
            line++;
            lineStart = offset;
        }
        int character = decode(text, offset, text.length);
        width = width(character, text, offset);
        if (character == END || character == BROKEN && width == 1) {
            throw noText(offset);
        }
        hasSeenUnicode |= width > 1;
        offset += width;
        return character;
    }

    /** Skips to the end of the line. Comments may contain any bytes, since only humans read them. */
    void skipLine() {
        while (offset < text.length && text[offset] != '\n' && text[offset] != '\r') {
            offset++;
        }
        width = 0;
        ignore();
    }

    /** Unreads the last character; a second call moves back by the same number of bytes. */
    void backup() {
        offset -= width;
        if (offset < text.length && text[offset] == '\n') {
            line--;
        }
    }

    int peek() {
        int character = next();
        backup();
        return character;
    }

    /** Starts the item at the next character. */
    void ignore() {
        start = offset;
        itemLineStart = lineStart;
    }

    /** Drops the first character of the item. */
    void dropFirst() {
        start++;
    }

    /** An error at the last character that was read. The reason must not quote the input, since any value may be a secret. */
    ConfigException error(String reason) {
        return located(offset - width, "Parse error on line " + line + ": '" + reason + "'");
    }

    /** An error about the item that has just been completed. */
    ConfigException errorOfItem(String reason) {
        return located(lastStart, reason);
    }

    private ConfigException located(int at, String reason) {
        return file.isEmpty() ? new ConfigException(reason) : errorAt(Math.max(0, at), reason);
    }

    private ConfigException noText(int at) {
        int found = text[at] & 0xFF;
        return errorAt(
                at,
                found == END
                        ? "unexpected NUL byte: the file is corrupt, or in an encoding other than UTF-8: save it as UTF-8"
                        : String.format(
                                Locale.ROOT, "the byte 0x%02X is not valid UTF-8: save the file as UTF-8", found));
    }

    /** An error at a byte offset, reported with 1-based line and character numbers, as in editors. */
    private ConfigException errorAt(int at, String reason) {
        int errorLine = 1;
        int errorLineStart = 0;
        for (int i = 0; i < at; i++) {
            if (text[i] == '\n') {
                errorLine++;
                errorLineStart = i + 1;
            }
        }
        int column = text(Arrays.copyOfRange(text, errorLineStart, at)).length() + 1;
        return ConfigException.at(new ConfigPosition(file, errorLine, column), reason);
    }

    /** Fails if the current unquoted item contains a confusable character. */
    void requirePlain() {
        for (int at = start; hasSeenUnicode && at < offset; ) {
            int character = decode(text, at, text.length);
            if (ConfusableCharacters.isLikely(character)) {
                throw errorAt(at, ConfusableCharacters.outsideQuotes(character));
            }
            at += width(character, text, at);
        }
    }

    /** An error for an unexpected character, which names the character if it is confusable. */
    ConfigException unexpected(int character, String reason) {
        return ConfusableCharacters.isLikely(character)
                ? errorAt(offset - width, ConfusableCharacters.outsideQuotes(character))
                : error(reason);
    }

    /** Fails if the current item, opened by a straight quote, has a line that ends with a curly quote. */
    void requirePlainEnd() {
        if (!hasSeenUnicode) {
            return;
        }
        int last = 0;
        int lastAt = start;
        for (int at = start; at < offset; ) {
            int character = decode(text, at, text.length);
            if (character == '\n' && ConfusableCharacters.isCurlyQuote(last)) {
                throw errorAt(lastAt, ConfusableCharacters.endOfText(last));
            }
            if (!Characters.isSpace(character) && ",;]}".indexOf(character) < 0) {
                last = character;
                lastAt = at;
            }
            at += width(character, text, at);
        }
    }

    /** The length of the current item in bytes, excluding the buffered parts. */
    int length() {
        return offset - start;
    }

    boolean startsWith(char first) {
        return start < text.length && text[start] == first;
    }

    /** Buffers the item, without its last bytes, as the first part of a string with escapes. */
    void setAside(int withoutLast) {
        hasParts = true;
        parts.write(text, start, offset - withoutLast - start);
        start = offset;
    }

    /** Buffers the decoded bytes of an escape. */
    void setAside(byte[] bytes) {
        parts.writeBytes(bytes);
        start = offset;
    }

    boolean hasEscapes() {
        return hasParts;
    }

    /** The last two bytes that were read. */
    byte[] lastTwo() {
        int from = Math.max(0, offset - 2);
        return Arrays.copyOfRange(text, from, offset);
    }

    /** Completes the item, including its buffered parts, and starts the next item here. */
    Item item() {
        Item item = hasParts ? itemOfParts() : new Item(current(), line, start - itemLineStart);
        lastStart = start;
        start = offset;
        itemLineStart = lineStart;
        return item;
    }

    private Item itemOfParts() {
        parts.write(text, start, offset - start);
        byte[] whole = parts.toByteArray();
        parts.reset();
        hasParts = false;
        return new Item(text(whole), line, offset - itemLineStart - whole.length);
    }

    /** The current item as a string. */
    String current() {
        return hasSeenUnicode
                ? text(Arrays.copyOfRange(text, start, offset))
                : new String(text, start, offset - start, StandardCharsets.ISO_8859_1);
    }

    /** Decodes bytes; each byte of a malformed sequence becomes the replacement character. */
    static String text(byte[] bytes) {
        String quick = new String(bytes, StandardCharsets.UTF_8);
        if (quick.indexOf(BROKEN) < 0) {
            return quick;
        }
        StringBuilder text = new StringBuilder(bytes.length);
        for (int i = 0; i < bytes.length; ) {
            int character = decode(bytes, i, bytes.length);
            text.appendCodePoint(character);
            i += width(character, bytes, i);
        }
        return text.toString();
    }

    private static int width(int character, byte[] bytes, int at) {
        if (character == BROKEN) {
            boolean written = at + 2 < bytes.length
                    && bytes[at] == (byte) 0xEF
                    && bytes[at + 1] == (byte) 0xBF
                    && bytes[at + 2] == (byte) 0xBD;
            return written ? 3 : 1;
        }
        return character < 0x80 ? 1 : character < 0x800 ? 2 : character < 0x10000 ? 3 : 4;
    }

    private static int decode(byte[] bytes, int at, int end) {
        int first = bytes[at] & 0xFF;
        if (first < 0x80) {
            return first;
        }
        int length = first >= 0xC2 && first < 0xE0
                ? 2
                : first >= 0xE0 && first < 0xF0 ? 3 : first >= 0xF0 && first < 0xF5 ? 4 : 0;
        if (length == 0 || at + length > end) {
            return BROKEN;
        }
        int character = first & (0xFF >> (length + 1));
        for (int i = 1; i < length; i++) {
            int following = bytes[at + i] & 0xFF;
            if ((following & 0xC0) != 0x80) {
                return BROKEN;
            }
            character = character << 6 | following & 0x3F;
        }
        boolean tooLong = length == 3 && character < 0x800 || length == 4 && character < 0x10000;
        boolean noCharacter = character > 0x10FFFF || character >= 0xD800 && character < 0xE000;
        return tooLong || noCharacter ? BROKEN : character;
    }

    /**
     * A finished item.
     *
     * @param text its text
     * @param line line where it ends, from 1
     * @param column byte in the line where it starts
     */
    record Item(String text, int line, int column) {}
}
