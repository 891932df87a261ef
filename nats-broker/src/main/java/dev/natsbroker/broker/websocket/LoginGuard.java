package dev.natsbroker.broker.websocket;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.TooLongFrameException;
import java.util.function.BooleanSupplier;

/**
 * Lets a client or leaf node send little before it has logged in: a frame is held until it is complete, and strangers must not fill the memory with
 * frames that never are. Goes away after the login. Owned by the connection's event loop.
 */
final class LoginGuard extends ChannelInboundHandlerAdapter {
    private final BooleanSupplier isLoggedIn;
    private long left;

    /** @param max the most bytes before the login */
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
            channel.fireExceptionCaught(new TooLongFrameException("too many bytes before the login"));
        }
    }
}
