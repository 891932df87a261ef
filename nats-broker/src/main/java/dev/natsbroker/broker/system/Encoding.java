package dev.natsbroker.broker.system;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.compression.Snappy;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.zip.CRC32C;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/** How a response or report is compressed for a client that has sent {@code Accept-Encoding}. */
enum Encoding {
    /** The client has not sent the header. */
    NONE,
    /** The client accepts no encoding that this server supports. */
    IDENTITY,
    GZIP,
    /** Snappy's framing format, which readers of S2 understand as well. */
    SNAPPY;

    private static final byte[] SNAPPY_START = {(byte) 0xff, 6, 0, 0, 's', 'N', 'a', 'P', 'p', 'Y'};
    private static final int CHECKSUM_MASK = 0xa282ead8;

    static Encoding accepted(@Nullable String header) {
        if (header == null || header.isEmpty()) {
            return NONE;
        }
        String names = header.toLowerCase(Locale.ROOT);
        if (names.contains("snappy") || names.contains("s2")) {
            return SNAPPY;
        }
        return names.contains("gzip") ? GZIP : IDENTITY;
    }

    /** The header block that names it; empty for none. */
    byte[] headers() {
        String block =
                this == NONE ? "" : "NATS/1.0\r\nContent-Encoding: " + name().toLowerCase(Locale.ROOT) + "\r\n\r\n";
        return block.getBytes(StandardCharsets.US_ASCII);
    }

    byte[] encode(byte[] json) {
        return switch (this) {
            case NONE, IDENTITY -> json;
            case GZIP -> gzip(json);
            case SNAPPY -> snappy(json);
        };
    }

    private static byte[] gzip(byte[] json) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
            out.write(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // writing to memory does not fail
        }
        return bytes.toByteArray();
    }

    private static byte[] snappy(byte[] json) {
        ByteBuf out = Unpooled.buffer().writeBytes(SNAPPY_START);
        // Netty's compressor keeps positions in shorts.
        for (int offset = 0; offset < json.length; offset += Short.MAX_VALUE) {
            int length = Math.min(Short.MAX_VALUE, json.length - offset);
            CRC32C checksum = new CRC32C();
            checksum.update(json, offset, length);
            int chunk = out.writerIndex();
            out.writeInt(0).writeIntLE(Integer.rotateRight((int) checksum.getValue(), 15) + CHECKSUM_MASK);
            new Snappy().encode(Unpooled.wrappedBuffer(json, offset, length), out, length);
            out.setMediumLE(chunk + 1, out.writerIndex() - chunk - Integer.BYTES);
        }
        byte[] bytes = new byte[out.readableBytes()];
        out.readBytes(bytes).release();
        return bytes;
    }
}
