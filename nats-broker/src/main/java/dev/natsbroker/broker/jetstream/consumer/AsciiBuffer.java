package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.message.Digits;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A growable ASCII string, held in its wire format. Allocates on first use, because a stream may have many idle consumers. Owned by one thread. */
final class AsciiBuffer {
    private static final byte[] NO_BYTES = {};

    private byte[] bytes = NO_BYTES;
    private int length;

    static byte[] of(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    byte[] bytes() {
        return bytes;
    }

    int length() {
        return length;
    }

    AsciiBuffer clear() {
        return truncate(0);
    }

    /** Keeps only the first {@code kept} bytes. */
    AsciiBuffer truncate(int kept) {
        length = kept;
        return this;
    }

    AsciiBuffer put(byte[] source) {
        return put(source, 0, source.length);
    }

    AsciiBuffer put(byte[] source, int offset, int count) {
        ensure(count);
        System.arraycopy(source, offset, bytes, length, count);
        length += count;
        return this;
    }

    AsciiBuffer put(char character) {
        ensure(1);
        bytes[length++] = (byte) character;
        return this;
    }

    AsciiBuffer put(String text) {
        return put(of(text));
    }

    /** Appends a decimal number, which may be negative. */
    AsciiBuffer put(long number) {
        if (number < 0) {
            return put(Long.toString(number));
        }
        ensure(Digits.LENGTH_MAX);
        length = Digits.write(number, bytes, length);
        return this;
    }

    private void ensure(int space) {
        if (bytes.length - length < space) {
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, length + space));
        }
    }
}
