package dev.natsbroker.broker.websocket;

import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpChunkedInput;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.stream.ChunkedStream;
import io.netty.handler.stream.ChunkedWriteHandler;
import java.io.ByteArrayInputStream;

/** A response after which the connection is closed. The body is shared, and never changed. */
public record HttpReply(HttpResponseStatus status, HttpHeaders headers, byte[] body) {

    /** Copies the body only as fast as the client reads it, so that clients that do not read hold little memory. */
    void sendAndClose(ChannelHandlerContext channel) {
        headers.set(HttpHeaderNames.CONTENT_LENGTH, body.length)
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        channel.channel().config().setWriteBufferWaterMark(WriteBufferWaterMark.DEFAULT);
        channel.pipeline().addBefore(channel.name(), "http-chunks", new ChunkedWriteHandler());
        channel.write(new DefaultHttpResponse(HttpVersion.HTTP_1_1, status, headers));
        channel.writeAndFlush(new HttpChunkedInput(new ChunkedStream(new ByteArrayInputStream(body))))
                .addListener(ChannelFutureListener.CLOSE);
    }
}
