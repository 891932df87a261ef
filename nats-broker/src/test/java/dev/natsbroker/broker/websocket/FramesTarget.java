package dev.natsbroker.broker.websocket;

import dev.natsbroker.broker.fuzz.CountedChannel;
import dev.natsbroker.broker.fuzz.FuzzTarget;
import dev.natsbroker.broker.fuzz.Reads;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.codec.http.websocketx.WebSocketDecoderConfig;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The frames of a WebSocket. The first byte says whether masks and compression were agreed. */
public final class FramesTarget implements FuzzTarget {

    private static final int MASKED = 1;
    private static final int COMPRESSED = 2;
    private static final int SIZE_MAX = 64 << 10;
    private static final HttpHeaders OFFER =
            new DefaultHttpHeaders().set(HttpHeaderNames.SEC_WEBSOCKET_EXTENSIONS, Compression.AGREED);

    @Override
    public Stream<byte[]> seeds() {
        String deflatedPing = "\12\360\364\163\347\345\2\0";
        return FuzzTarget.texts(
                "\0\2\2PI\211\1x\200\4NG\r\n\212\0\210\4\3\350ok",
                "\0\202\176\0\200" + "x".repeat(128),
                "\1\201\206\1\1\1\1QHOF\14\13",
                "\2\302\10" + deflatedPing + "\102\10" + deflatedPing + "\200\0\210\2\3\350");
    }

    @Override
    public boolean accepts(byte[] input) {
        return !Reads.sameInAnySplit(FuzzTarget.rest(input), reads -> receive(input[0], reads))
                .isRejected();
    }

    private static CountedChannel.Outcome receive(int mode, List<byte[]> reads) {
        boolean isCompressed = (mode & COMPRESSED) != 0;
        WebSocketDecoderConfig config = WebSocketDecoderConfig.newBuilder()
                .expectMaskedFrames((mode & MASKED) != 0)
                .allowExtensions(isCompressed)
                .maxFramePayloadLength(Integer.MAX_VALUE)
                .closeOnProtocolViolation(false)
                .build();
        CountedChannel channel = new CountedChannel();
        channel.pipeline()
                .addLast(
                        new WebSocket13FrameEncoder(false),
                        new WebSocket13FrameDecoder(config),
                        new FrameBridge(() -> null, false));
        if (isCompressed) {
            Objects.requireNonNull(Compression.of(OFFER, SIZE_MAX))
                    .addBefore(channel.pipeline().lastContext());
        }
        return channel.receive(reads, DecoderException.class::isInstance);
    }

    /** Deflate expands up to a thousandfold, and each message gets a new inflater. */
    @Override
    public long allocationMax(int inputLength) {
        return 4 * FuzzTarget.super.allocationMax(inputLength);
    }
}
