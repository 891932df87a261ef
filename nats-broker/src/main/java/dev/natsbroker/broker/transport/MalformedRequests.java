package dev.natsbroker.broker.transport;

import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.ReferenceCountUtil;
import reactor.netty.ChannelPipelineConfigurer;
import reactor.netty.NettyPipeline;

/** Rejects what is not HTTP before Reactor Netty sees it, which would log a warning for each port scan. */
public final class MalformedRequests extends ChannelInboundHandlerAdapter {

    private MalformedRequests() {}

    /** Adds the handler to each connection of an HTTP server. */
    public static ChannelPipelineConfigurer rejected() {
        return (observer, channel, remote) ->
                channel.pipeline().addAfter(NettyPipeline.HttpCodec, "malformed-requests", new MalformedRequests());
    }

    @Override
    public void channelRead(ChannelHandlerContext channel, Object received) {
        if (received instanceof HttpRequest request && request.decoderResult().isFailure()) {
            FullHttpResponse response = new DefaultFullHttpResponse(
                    HttpVersion.HTTP_1_1, statusOf(request.decoderResult().cause()));
            ReferenceCountUtil.release(request);
            HttpUtil.setContentLength(response, 0);
            HttpUtil.setKeepAlive(response, false);
            channel.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
        } else {
            channel.fireChannelRead(received);
        }
    }

    private static HttpResponseStatus statusOf(Throwable failure) {
        if (failure instanceof TooLongHttpHeaderException) {
            return HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE;
        }
        return failure instanceof TooLongHttpLineException
                ? HttpResponseStatus.REQUEST_URI_TOO_LONG
                : HttpResponseStatus.BAD_REQUEST;
    }
}
