package dev.natsbroker.broker.jetstream.takeover.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import dev.natsbroker.broker.s2.S2Encoder;
import dev.natsbroker.broker.s2.S2Level;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/** Writes a block in nats-server's format, for states that a real server cannot be stopped in reliably. */
public final class BlockBuilder {
    private final ByteArrayOutputStream block = new ByteArrayOutputStream();
    private final HighwayHash checksum;

    public BlockBuilder(String stream, int number) {
        this.checksum = new HighwayHash(stream + '-' + number);
    }

    public BlockBuilder add(long sequence, String subject, String payload, String... headerLines) {
        byte[] name = subject.getBytes(UTF_8);
        String headers = "NATS/1.0\r\n" + String.join("\r\n", headerLines) + "\r\n\r\n";
        byte[] body = (headers + payload).getBytes(UTF_8);
        ByteBuffer record = Bytes.wrap(new byte[34 + name.length + body.length]);
        record.putInt(record.capacity() | Integer.MIN_VALUE).putLong(sequence).putLong(1_800_000_000_000_000_000L);
        record.putShort((short) name.length).put(name).putInt(headers.length()).put(body);
        record.putLong(checksum.update(record.array(), 4, 16)
                .update(name, 0, name.length)
                .update(body, 0, body.length)
                .digest());
        block.writeBytes(record.array());
        return this;
    }

    public byte[] bytes() {
        return block.toByteArray();
    }

    /** Compresses a block of up to 64 KiB. Its header has the compressed size, as nats-server 2.11.17 writes it. */
    public byte[] compressedAsBy211() {
        byte[] plain = bytes();
        int length = plain.length - Long.BYTES;
        S2Encoder encoder = new S2Encoder();
        System.arraycopy(plain, 0, encoder.input(), 0, length);
        int chunk = encoder.encode(length, S2Level.FAST);

        ByteArrayOutputStream file = new ByteArrayOutputStream();
        file.writeBytes(new byte[] {'c', 'm', 'p', 1});
        for (int size = S2Encoder.identifier().length + chunk + Long.BYTES; size > 0; size >>>= 7) {
            file.write(size < 0x80 ? size : size | 0x80);
        }
        file.writeBytes(S2Encoder.identifier());
        file.write(encoder.output(), 0, chunk);
        file.write(plain, length, Long.BYTES);
        return file.toByteArray();
    }
}
