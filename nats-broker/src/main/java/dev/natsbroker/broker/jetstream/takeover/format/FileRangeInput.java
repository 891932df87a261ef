package dev.natsbroker.broker.jetstream.takeover.format;

import dev.natsbroker.broker.disk.DiskFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import javax.crypto.Cipher;
import org.jspecify.annotations.Nullable;

/** A range of a file as a buffered stream, decrypted if there is a cipher. Not thread-safe. */
final class FileRangeInput extends InputStream {
    private static final int BUFFER_BYTES = 64 << 10;

    private final DiskFile file;
    private final long end;
    private final @Nullable Cipher cipher;
    private long position;
    private byte[] buffer = {};
    private int at;

    FileRangeInput(DiskFile file, long start, long end, @Nullable Cipher cipher) {
        this.file = file;
        this.position = start;
        this.end = end;
        this.cipher = cipher;
    }

    @Override
    public int read() throws IOException {
        while (at == buffer.length) {
            if (position >= end) {
                return -1;
            }
            buffer = nextChunk();
            at = 0;
        }
        return buffer[at++] & 0xFF;
    }

    /** The next bytes, for a caller that does not use {@link #read()}; empty at the end. */
    byte[] nextChunk() throws IOException {
        byte[] chunk = new byte[(int) Math.max(0, Math.min(BUFFER_BYTES, end - position))];
        file.read(ByteBuffer.wrap(chunk), position);
        position += chunk.length;
        return cipher == null ? chunk : Objects.requireNonNullElse(cipher.update(chunk), new byte[0]);
    }
}
