package dev.natsbroker.broker.transport;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import java.io.IOException;

/**
 * Translates the end of an established TLS connection for the next handler: the client's close_notify becomes the end of input, and a corrupt
 * record becomes a read error.
 */
@ChannelHandler.Sharable
final class TlsCloseHandler extends ChannelInboundHandlerAdapter {
    static final TlsCloseHandler INSTANCE = new TlsCloseHandler();

    private TlsCloseHandler() {}

    @Override
    public void userEventTriggered(ChannelHandlerContext channel, Object event) {
        if (event instanceof SslCloseCompletionEvent) {
            channel.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        } else {
            channel.fireUserEventTriggered(event);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext channel, Throwable cause) {
        boolean wrapped = cause instanceof DecoderException && cause.getCause() instanceof IOException;
        channel.fireExceptionCaught(wrapped ? cause.getCause() : cause);
    }
}
