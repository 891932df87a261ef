package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.s2.S2Encoder;
import dev.natsbroker.broker.s2.S2Level;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.util.function.Supplier;

/**
 * Compresses each write of a connection. It holds nothing back, so the socket's buffer still signals back-pressure. Owned by the
 * connection's event loop.
 */
final class S2Output extends ChannelOutboundHandlerAdapter {
    private final S2Encoder encoder;
    private final Supplier<S2Level> level;
    private boolean hasBegun;

    /** @param encoder the encoder of the connection's loop */
    S2Output(S2Encoder encoder, Supplier<S2Level> level) {
        this.encoder = encoder;
        this.level = level;
    }

    @Override
    public void write(ChannelHandlerContext channel, Object message, ChannelPromise promise) {
        ByteBuf plain = (ByteBuf) message;
        if (!plain.isReadable()) { // only signals when all earlier writes have completed
            channel.write(plain, promise);
            return;
        }
        try {
            if (!hasBegun) {
                hasBegun = true;
                channel.write(Unpooled.wrappedBuffer(S2Encoder.identifier()), channel.voidPromise());
            }
            while (plain.isReadable()) {
                ByteBuf chunk = nextChunk(channel, plain);
                channel.write(chunk, plain.isReadable() ? channel.voidPromise() : promise);
            }
        } finally {
            plain.release();
        }
    }

    private ByteBuf nextChunk(ChannelHandlerContext channel, ByteBuf plain) {
        int size = Math.min(plain.readableBytes(), S2Encoder.INPUT_MAX);
        plain.readBytes(encoder.input(), 0, size);
        int length = encoder.encode(size, level.get());
        return channel.alloc().ioBuffer(length).writeBytes(encoder.output(), 0, length);
    }
}
