package dev.natsbroker.broker.json;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/** The bytes of a document that is being written. Used by one thread. */
final class JsonOutput {

    private static final int ESCAPE_LENGTH = 6;

    private byte[] bytes;
    private int length;

    JsonOutput(int capacity) {
        bytes = new byte[capacity];
    }

    void put(int character) {
        reserve(1);
        bytes[length++] = (byte) character;
    }

    void put(byte[] source, int from, int to) {
        reserve(to - from);
        System.arraycopy(source, from, bytes, length, to - from);
        length += to - from;
    }

    void put(byte[] source) {
        put(source, 0, source.length);
    }

    void put(String json) {
        put(json.getBytes(StandardCharsets.UTF_8));
    }

    void putAscii(String text) {
        reserve(text.length());
        for (int i = 0; i < text.length(); i++) {
            bytes[length++] = (byte) text.charAt(i);
        }
    }

    /** Begins a member or an element. */
    void separate() {
        if (bytes[length - 1] != '{' && bytes[length - 1] != '[') {
            put(',');
        }
    }

    void quote(String text, Dialect dialect) {
        put('"');
        reserve(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c >= ' ' && c < 0x80 && c != '"' && c != '\\' && !isMarkup(c)) {
                bytes[length++] = (byte) c;
            } else {
                int character = text.codePointAt(i);
                i += Character.charCount(character) - 1;
                reserve(ESCAPE_LENGTH + text.length() - i);
                putSpecial(character, dialect);
            }
        }
        put('"');
    }

    private void putSpecial(int character, Dialect dialect) {
        int named = "\"\\\b\f\n\r\t".indexOf(character);
        if (named >= 0) {
            put('\\');
            put("\"\\bfnrt".charAt(named));
        } else if (character < ' '
                || (character >= Character.MIN_SURROGATE && character <= Character.MAX_SURROGATE)
                || (dialect == Dialect.GO && isMarkup(character))) {
            HexFormat hex =
                    dialect == Dialect.GO ? HexFormat.of() : HexFormat.of().withUpperCase();
            put('\\');
            put('u');
            put(hex.toHexDigits((char) character));
        } else {
            length = Utf8.put(character, bytes, length);
        }
    }

    /** Go escapes what has a meaning in HTML or JavaScript. */
    private static boolean isMarkup(int character) {
        return character == '<' || character == '>' || character == '&' || character == 0x2028 || character == 0x2029;
    }

    private void reserve(int count) {
        if (count > bytes.length - length) {
            bytes = Arrays.copyOf(bytes, Math.max(Math.addExact(length, count), 2 * bytes.length));
        }
    }

    byte[] toBytes() {
        return Arrays.copyOf(bytes, length);
    }
}
