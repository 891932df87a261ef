package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.fuzz.CountedChannel;
import dev.natsbroker.broker.fuzz.FuzzTarget;
import dev.natsbroker.broker.fuzz.Reads;
import dev.natsbroker.broker.s2.S2Block;
import dev.natsbroker.broker.s2.S2Chunk;
import dev.natsbroker.broker.s2.S2Encoder;
import dev.natsbroker.broker.s2.S2Exception;
import dev.natsbroker.broker.s2.S2Frame;
import dev.natsbroker.broker.s2.S2Level;
import io.netty.handler.codec.TooLongFrameException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** The chunks of a compressed connection, which get right checksums. The input is also compressed, and has to come back. */
public final class S2Target implements FuzzTarget {

    private static final int DATA_OFFSET = S2Frame.HEADER_LENGTH + S2Frame.CHECKSUM_LENGTH;

    /** Larger chunks keep their checksums, because a few bytes would make each run slow. */
    private static final int OUTPUT_MAX = 512 << 10;

    private final S2Encoder encoder = new S2Encoder();

    @Override
    public Stream<byte[]> seeds() {
        byte[] padding = {(byte) 0xfe, 1, 0, 0, 9};
        return FuzzTarget.texts("PING\r\n", "a text that repeats, and repeats; ".repeat(20))
                .map(text -> FuzzTarget.join(chunk(text, S2Level.FAST), padding, chunk(text, S2Level.BEST)));
    }

    @Override
    public boolean accepts(byte[] input) {
        S2Level level = S2Level.values()[input.length % S2Level.values().length];
        byte[] restored = new byte[input.length];
        S2Chunk.unpack(chunk(input, level), 0, restored, 0);
        assertThat(restored).isEqualTo(input);

        byte[] stream = FuzzTarget.join(S2Encoder.identifier(), input);
        setChecksums(stream);
        boolean isLoggedIn = input.length % 2 == 0;
        return !Reads.sameInAnySplit(stream, reads -> receive(reads, isLoggedIn))
                .isRejected();
    }

    private static CountedChannel.Outcome receive(List<byte[]> reads, boolean isLoggedIn) {
        CountedChannel channel = new CountedChannel();
        channel.pipeline().addLast(new S2Input(channel.pipeline().channel().eventLoop(), () -> isLoggedIn));
        return channel.receive(reads, error -> error instanceof S2Exception || error instanceof TooLongFrameException);
    }

    private byte[] chunk(byte[] data, S2Level level) {
        System.arraycopy(data, 0, encoder.input(), 0, data.length);
        return Arrays.copyOf(encoder.output(), encoder.encode(data.length, level));
    }

    private static void setChecksums(byte[] stream) {
        ByteBuffer view = ByteBuffer.wrap(stream).order(ByteOrder.LITTLE_ENDIAN);
        int left = OUTPUT_MAX;
        try {
            for (int at = 0, end; at + DATA_OFFSET <= stream.length; at = end) {
                end = at + S2Chunk.length(stream, at, at == 0);
                if (end <= stream.length && (stream[at] & 0xff) <= S2Frame.AS_IT_IS) {
                    byte[] data = stream[at] == S2Frame.COMPRESSED
                            ? S2Block.unpack(stream, at + DATA_OFFSET, end, left)
                            : Arrays.copyOfRange(stream, at + DATA_OFFSET, end);
                    view.putInt(at + S2Frame.HEADER_LENGTH, S2Frame.checksum(data, 0, data.length));
                    left -= data.length;
                }
            }
        } catch (S2Exception e) {
            // The connection ends at this chunk, too.
        }
    }

    /** Each of the three splits may end with a block of the largest size. */
    @Override
    public long allocationMax(int inputLength) {
        return 5L * S2Frame.BLOCK_MAX + FuzzTarget.super.allocationMax(inputLength);
    }
}
