package dev.natsbroker.broker.jetstream.stream.message;

import dev.natsbroker.broker.message.HeaderGuard;
import dev.natsbroker.broker.message.HeaderLines;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * An editable header block, for the few messages whose headers are not stored as received. Reused; owned by the lane, valid until the next
 * rewrite.
 */
public final class HeaderBlock {
    private static final byte[] EMPTY = "NATS/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] VERSION = "NATS/1.0".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] LINE_END = {'\r', '\n'};
    private static final HeaderGuard NO_NAMES = HeaderGuard.of();

    private byte[] bytes = new byte[0];
    private byte[] spare = new byte[0];
    private int length;

    /** Starts with a strictly formed copy of a block, or with an empty block if {@code size} is 0. */
    public HeaderBlock copy(byte[] source, int offset, int size) {
        return copy(source, offset, size, NO_NAMES);
    }

    /** Like {@link #copy(byte[], int, int)}, without the headers of {@code guard}. */
    public HeaderBlock copy(byte[] source, int offset, int size, HeaderGuard guard) {
        int needed = guard.linesLength(source, offset, size) + LINE_END.length;
        byte[] target = spare.length < needed ? new byte[Math.max(needed, bytes.length)] : spare;
        length = guard.copyLines(source, offset, size, target, 0);
        spare = bytes;
        bytes = target;
        return append(LINE_END, 0, LINE_END.length);
    }

    private HeaderBlock append(byte[] source, int offset, int size) {
        if (bytes.length - length < size) {
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, length + size));
        }
        System.arraycopy(source, offset, bytes, length, size);
        length += size;
        return this;
    }

    /** Removes the headers of {@code guard}. */
    public HeaderBlock remove(HeaderGuard guard) {
        return copy(bytes, 0, length, guard);
    }

    /** Removes all lines with that name. */
    public HeaderBlock remove(String name) {
        return remove(HeaderGuard.of(name));
    }

    /** Removes all lines whose name starts with {@code prefix}. */
    public HeaderBlock removePrefix(String prefix) {
        return remove(NO_NAMES.andPrefixes(prefix));
    }

    private boolean startsWith(int line, int next, byte[] name) {
        return next - line >= name.length && Arrays.equals(bytes, line, line + name.length, name, 0, name.length);
    }

    /** Adds a line at the end. */
    public HeaderBlock add(String name, String value) {
        length -= 2;
        byte[] line = (HeaderLines.line(name, value) + "\r\n").getBytes(StandardCharsets.UTF_8);
        return append(line, 0, line.length);
    }

    /** Replaces the value of the first line with that name; adds a line at the end if there is none. */
    public HeaderBlock replace(String name, String value) {
        byte[] key = (name + ':').getBytes(StandardCharsets.UTF_8);
        for (int line = HeaderLines.lineEnd(bytes, 0, length) + 2; line < length; ) {
            int next = Math.min(length, HeaderLines.lineEnd(bytes, line, length) + 2);
            if (startsWith(line, next, key)) {
                byte[] rest = Arrays.copyOfRange(bytes, next, length);
                byte[] changed = HeaderLines.line(name, value).getBytes(StandardCharsets.UTF_8);
                length = line;
                return append(changed, 0, changed.length).append(rest, 0, rest.length);
            }
            line = next;
        }
        return add(name, value);
    }

    /** Replaces all lines with that name by one at the end. */
    public HeaderBlock set(String name, String value) {
        return remove(name).add(name, value);
    }

    /** The bytes; the block starts at 0. */
    public byte[] bytes() {
        return bytes;
    }

    /** The length of the block; 0 if no field is left. */
    public int length() {
        return length <= EMPTY.length ? 0 : length;
    }

    /** A copy of the block. */
    public byte[] toByteArray() {
        return Arrays.copyOf(bytes, length());
    }

    /** Whether a block's first line has a status after the version; a status is not stored. */
    static boolean hasStatus(byte[] source, int offset, int size) {
        return size > VERSION.length
                && source[offset + VERSION.length] != '\r'
                && Arrays.equals(source, offset, offset + VERSION.length, VERSION, 0, VERSION.length)
                && HeaderLines.lineEnd(source, offset, offset + size) < offset + size;
    }

    /** Starts with a copy of a block, without its status. */
    HeaderBlock copyWithoutStatus(byte[] source, int offset, int size) {
        int line = HeaderLines.lineEnd(source, offset, offset + size);
        return copy(source, line, offset + size - line);
    }
}
