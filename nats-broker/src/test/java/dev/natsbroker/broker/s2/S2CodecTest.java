package dev.natsbroker.broker.s2;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.compression.Snappy;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The encoder and the decoder, against each other and against Netty's Snappy. */
class S2CodecTest {
    private static final long SEED = Long.getLong("test.seed", 1);

    private final Random random = new Random(SEED);
    private final S2Encoder encoder = new S2Encoder();

    /** Noise and copies of earlier bytes, of very different lengths and distances. */
    private byte[] sample(int size) {
        byte[] data = new byte[size];
        random.nextBytes(data);
        int scale = 2 + random.nextInt(16);
        for (int at = 1; at < size; at += random.nextInt(1 << random.nextInt(scale))) {
            int offset = 1 + random.nextInt(Math.min(at, 1 << random.nextInt(17)));
            for (int end = Math.min(size, at + random.nextInt(2 << random.nextInt(scale))); at < end; at++) {
                data[at] = data[at - offset];
            }
        }
        return data;
    }

    private byte[] chunk(byte[] data, S2Level level) {
        System.arraycopy(data, 0, encoder.input(), 0, data.length);
        return Arrays.copyOf(encoder.output(), encoder.encode(data.length, level));
    }

    private static S2Reader readerOf(byte[]... chunks) {
        S2Reader reader = new S2Reader();
        reader.add(S2Encoder.identifier(), 0, S2Encoder.identifier().length);
        for (byte[] chunk : chunks) {
            reader.add(chunk, 0, chunk.length);
        }
        return reader;
    }

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void shouldRestoreWhatItCompressed(S2Level level) {
        S2Reader reader = readerOf();
        for (int i = 0; i < 300; i++) {
            byte[] data = sample(i % 20 == 0 ? S2Encoder.INPUT_MAX : 1 + random.nextInt(1 << random.nextInt(17)));
            byte[] chunk = chunk(data, level);
            int cut = random.nextInt(chunk.length);

            reader.add(chunk, 0, cut);
            assertThat(reader.next()).isEmpty();
            reader.add(chunk, cut, chunk.length - cut);

            assertThat(reader.next()).as("seed %d, sample %d", SEED, i).isEqualTo(data);
            assertThat(reader.isTorn()).isFalse();
            assertThat(chunk.length).isLessThanOrEqualTo(data.length + 8);
        }
    }

    @Test
    @Tag("full")
    void shouldRestoreWhatItCompressedForStorage() {
        for (int i = 0; i < 300; i++) {
            byte[] data = sample(i % 20 == 0 ? S2Encoder.INPUT_MAX : 1 + random.nextInt(1 << random.nextInt(17)));
            chunk(sample(1_000), S2Level.BETTER); // leaves its positions in the tables
            System.arraycopy(data, 0, encoder.input(), 0, data.length);

            int length = encoder.encodeForStorage(data.length);

            assertThat(readerOf(Arrays.copyOf(encoder.output(), length)).next())
                    .as("seed %d, sample %d", SEED, i)
                    .isEqualTo(data);
            assertThat(length).isLessThanOrEqualTo(data.length + 8);
        }
    }

    @Test
    void shouldReadSnappy() {
        byte[] data = sample(30_000);
        ByteBuf block = Unpooled.wrappedBuffer(new byte[40_000]).clear();
        new Snappy().encode(Unpooled.wrappedBuffer(data), block, data.length);

        assertThat(S2Block.unpack(block.array(), 0, block.writerIndex()))
                .as("seed %d", SEED)
                .isEqualTo(data);
    }

    @Test
    void shouldReadPastEmptyAndSkippableChunks() {
        byte[] data = sample(100);
        byte[] padding = {(byte) 0xfe, 1, 0, 0, 9};

        assertThat(readerOf(
                                chunk(new byte[0], S2Level.FAST),
                                padding,
                                S2Encoder.identifier(),
                                chunk(data, S2Level.FAST))
                        .next())
                .isEqualTo(data);
    }

    @Test
    void shouldNeverReturnWrongBytes() {
        byte[] data = "a text that repeats, and repeats; ".repeat(20).getBytes(StandardCharsets.US_ASCII);
        byte[] chunk = chunk(data, S2Level.BEST);
        int rejected = 0;
        for (int bit = 0; bit < chunk.length * 8; bit++) {
            byte[] flipped = chunk.clone();
            flipped[bit / 8] ^= (byte) (1 << (bit % 8));
            try {
                assertThat(readerOf(flipped).next()).isIn(data, new byte[0]);
            } catch (S2Exception e) {
                rejected++;
            }
        }
        assertThat(rejected).isGreaterThan(chunk.length * 7);
    }
}
