package dev.natsbroker.broker.jetstream.takeover.format;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Reads the little-endian numbers and varints of a file in bounded memory. Fails with {@link ForeignDamageException} at the end of the input. */
record FieldReader(Path file, InputStream in) {
    FieldReader(Path file, byte[] bytes) {
        this(file, new ByteArrayInputStream(bytes));
    }

    int u8() throws IOException {
        int next = in.read();
        require(next >= 0, "is truncated");
        return next;
    }

    long fixed(int bytes) throws IOException {
        long value = 0;
        for (int i = 0; i < bytes; i++) {
            value |= (long) u8() << 8 * i;
        }
        return value;
    }

    long varint() throws IOException {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            int next = u8();
            value |= (next & 0x7FL) << shift;
            if (next < 0x80) {
                return value;
            }
        }
        throw new ForeignDamageException(file, "has a number of more than 64 bits");
    }

    long signedVarint() throws IOException {
        long zigZag = varint();
        return zigZag >>> 1 ^ -(zigZag & 1);
    }

    /** A varint that is a length or a number of entries. */
    long count() throws IOException {
        long count = varint();
        require(count >= 0, "has a negative length");
        return count;
    }

    void skipVarints(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            varint();
        }
    }

    void skip(long length) throws IOException {
        for (long i = 0; i < length; i++) {
            u8();
        }
    }

    byte[] bytes(long length) throws IOException {
        require(length >= 0 && length <= ForeignFolder.FILE_BYTES_MAX, "has an invalid length");
        byte[] bytes = in.readNBytes((int) length);
        require(bytes.length == length, "is truncated");
        return bytes;
    }

    byte[] rest() throws IOException {
        return in.readAllBytes();
    }

    String text(long length) throws IOException {
        return new String(bytes(length), StandardCharsets.UTF_8);
    }

    void require(boolean condition, String otherwise) throws ForeignDamageException {
        if (!condition) {
            throw new ForeignDamageException(file, otherwise);
        }
    }
}
