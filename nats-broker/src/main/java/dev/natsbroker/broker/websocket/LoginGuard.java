package dev.natsbroker.broker.websocket;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.TooLongFrameException;
import java.util.function.BooleanSupplier;

/**
 * Limits how much a client or leaf node may send before it has authenticated. A frame is buffered until it is complete, so unauthenticated
 * peers could otherwise exhaust memory with incomplete frames. Removes itself after authentication. Owned by the connection's event loop.
 */
final class LoginGuard extends ChannelInboundHandlerAdapter {
    private final BooleanSupplier isLoggedIn;
    private long left;

    /** @param max the maximum number of bytes before authentication */
    LoginGuard(BooleanSupplier isLoggedIn, long max) {
        this.isLoggedIn = isLoggedIn;
        this.left = max;
    }

    @Override
    public void channelRead(ChannelHandlerContext channel, Object received) {
        ByteBuf bytes = (ByteBuf) received;
        if (isLoggedIn.getAsBoolean()) {
            channel.fireChannelRead(bytes);
            channel.pipeline().remove(this);
            return;
        }
        boolean refused = left < 0;
        left -= bytes.readableBytes();
        if (left >= 0) {
            channel.fireChannelRead(bytes);
            return;
        }
        bytes.release();
        if (!refused) {
            channel.fireExceptionCaught(new TooLongFrameException("too many bytes before authentication"));
        }
    }
}
