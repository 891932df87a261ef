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

    /** Adds a line at the end. A guard must have removed the publisher's lines with that name. */
    public HeaderBlock add(String name, String value) {
        length -= 2;
        byte[] line = (HeaderLines.line(name, value) + "\r\n").getBytes(StandardCharsets.UTF_8);
        return append(line, 0, line.length);
    }

    /** Replaces all lines with that name by one in the place of the first, or at the end if there is none. */
    public HeaderBlock replace(String name, String value) {
        int found = HeaderLines.find(bytes, 0, length, (name + ':').getBytes(StandardCharsets.UTF_8));
        if (found < 0) {
            return set(name, value);
        }
        HeaderGuard guard = HeaderGuard.of(name);
        int end = HeaderLines.lineEnd(bytes, found, length);
        HeaderBlock rest = new HeaderBlock().copy(bytes, end, length - end, guard);
        copy(bytes, 0, end, guard).add(name, value);
        length -= LINE_END.length;
        int firstField = VERSION.length + LINE_END.length;
        return append(rest.bytes, firstField, rest.length - firstField);
    }

    /** Replaces all lines with that name by one at the end. */
    public HeaderBlock set(String name, String value) {
        return remove(HeaderGuard.of(name)).add(name, value);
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
