package dev.natsbroker.broker.websocket;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.websocketx.CorruptedWebSocketFrameException;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;

/** Fails a connection that sends a text frame, which MQTT forbids [MQTT-6.0.0-1]. */
final class BinaryFrameGuard extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext channel, Object received) {
        if (received instanceof TextWebSocketFrame text) {
            text.release();
            channel.fireExceptionCaught(new CorruptedWebSocketFrameException(
                    WebSocketCloseStatus.INVALID_MESSAGE_TYPE, "MQTT packets must be sent in binary frames"));
        } else {
            channel.fireChannelRead(received);
        }
    }
}
