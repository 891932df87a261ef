package dev.natsbroker.broker.jetstream.store.file.format;

import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/**
 * Compresses each payload separately, if that makes it smaller, so that any record can be read on its own. Owned by the stream's lane. (The
 * NATS setting is called {@code s2}, but the disk format is our own, and the JDK provides Deflate.)
 */
public final class PayloadCompression {
    /** Smaller payloads are not worth compressing. */
    private static final int PAYLOAD_MIN = 128;

    private boolean enabled;
    private @Nullable Deflater deflater;
    private @Nullable Inflater inflater;
    private byte[] scratch = {};

    /** Sets whether new records are compressed. Existing records remain readable either way. */
    public void enabled(boolean compress) {
        enabled = compress;
    }

    /** The bytes that the payload would take in a record. */
    public int storedLength(NewMessage message) {
        int length = compress(message, new byte[message.payloadLength], 0);
        return length < 0 ? message.payloadLength : length;
    }

    /** Writes the compressed payload at {@code at} and returns its length; -1 if it stays uncompressed. The target has space for the raw payload. */
    int compress(NewMessage message, byte[] target, int at) {
        if (!enabled || message.payloadLength < PAYLOAD_MIN) {
            return -1;
        }
        if (deflater == null) {
            deflater = new Deflater(Deflater.BEST_SPEED, true);
        }
        deflater.reset();
        deflater.setInput(message.payload, message.payloadOffset, message.payloadLength);
        deflater.finish();
        int space = message.payloadLength - Integer.BYTES - 1;
        int length = deflater.deflate(target, at + Integer.BYTES, space);
        if (!deflater.finished()) {
            return -1;
        }
        Bytes.putInt(target, at, message.payloadLength);
        return Integer.BYTES + length;
    }

    /** Decompresses an intact record into a view; returns false if it cannot be inflated. */
    public boolean show(byte[] bytes, int at, StoredMessage into) {
        int head = RecordCodec.subjectLength(bytes, at) + RecordCodec.headersLength(bytes, at);
        int raw = RecordCodec.payloadLength(bytes, at);
        if (raw < 0) {
            return false;
        }
        if (scratch.length < head + raw) {
            scratch = new byte[head + raw];
        }
        System.arraycopy(bytes, at + RecordCodec.HEADER, scratch, 0, head);
        int from = RecordCodec.payloadAt(bytes, at) + Integer.BYTES;
        if (!inflate(bytes, from, at + RecordCodec.length(bytes, at) - from, head, raw)) {
            return false;
        }
        into.point(
                scratch,
                RecordCodec.sequence(bytes, at),
                RecordCodec.time(bytes, at),
                0,
                RecordCodec.subjectLength(bytes, at),
                RecordCodec.headersLength(bytes, at),
                raw);
        return true;
    }

    private boolean inflate(byte[] bytes, int from, int length, int to, int raw) {
        if (inflater == null) {
            inflater = new Inflater(true);
        }
        inflater.reset();
        inflater.setInput(bytes, from, length);
        try {
            return inflater.inflate(scratch, to, raw) == raw;
        } catch (DataFormatException e) {
            return false; // the caller reports the record as damaged
        }
    }

    /** Releases memory; it is allocated again when needed. */
    public void release() {
        scratch = new byte[0];
        if (deflater != null) {
            deflater.end();
            deflater = null;
        }
        if (inflater != null) {
            inflater.end();
            inflater = null;
        }
    }
}
