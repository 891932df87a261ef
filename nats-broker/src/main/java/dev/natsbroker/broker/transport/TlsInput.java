package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.link.LoopContext;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Makes decrypted input look like that of a plain socket to the next handler. The large records of one read are joined, because each buffer costs a
 * write to every receiver. The peer's close_notify becomes the end of input, and a corrupt record becomes a read error.
 *
 * <p>Owned by the connection's event loop.
 */
final class TlsInput extends ChannelInboundHandlerAdapter {
    /** A smaller record is usually the last of its read, and is not copied. */
    private static final int LARGE_RECORD_BYTES = 8 << 10;

    private @Nullable ByteBuf joined;

    @Override
    public void channelRead(ChannelHandlerContext channel, Object received) {
        ByteBuf record = (ByteBuf) received;
        if (joined != null && !joined.isWritable(record.readableBytes())) {
            passJoined(channel);
        }
        if (joined == null && record.readableBytes() < LARGE_RECORD_BYTES) {
            channel.fireChannelRead(record);
            return;
        }
        try {
            if (joined == null) {
                joined = channel.alloc().directBuffer(LoopContext.READ_SIZE);
            }
            joined.writeBytes(record);
        } finally {
            record.release();
        }
    }

    private void passJoined(ChannelHandlerContext channel) {
        ByteBuf bytes = joined;
        if (bytes != null) {
            joined = null;
            channel.fireChannelRead(bytes);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext channel) {
        passJoined(channel);
        channel.fireChannelReadComplete();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext channel, Object event) {
        passJoined(channel);
        channel.fireUserEventTriggered(
                event instanceof SslCloseCompletionEvent ? ChannelInputShutdownEvent.INSTANCE : event);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext channel, Throwable cause) {
        passJoined(channel);
        boolean wrapped = cause instanceof DecoderException && cause.getCause() instanceof IOException;
        channel.fireExceptionCaught(wrapped ? cause.getCause() : cause);
    }

    @Override
    public void channelInactive(ChannelHandlerContext channel) {
        passJoined(channel);
        channel.fireChannelInactive();
    }
}
