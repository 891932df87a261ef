package dev.natsbroker.broker.websocket;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.websocketx.WebSocketClientHandshaker;
import io.netty.handler.codec.http.websocketx.WebSocketClientHandshakerFactory;
import io.netty.handler.codec.http.websocketx.WebSocketHandshakeException;
import io.netty.handler.codec.http.websocketx.WebSocketVersion;
import java.net.URI;
import java.util.function.Consumer;

/** Upgrades an outbound socket to a WebSocket. Owned by the connection's event loop. */
public final class WebSocketUpgrade extends SimpleChannelInboundHandler<FullHttpResponse> {
    private static final int ANSWER_MAX = 64 << 10;
    private static final int FRAME_MAX = 128 << 20;

    private final WebSocketClientHandshaker handshaker;
    private final FramePeer peer;
    private final Consumer<String> onFailure;

    private WebSocketUpgrade(URI uri, FramePeer peer, Consumer<String> onFailure) {
        HttpHeaders headers = new DefaultHttpHeaders();
        if (uri.getHost() == null) { // a name such as nats_1
            headers.set(HttpHeaderNames.HOST, uri.getRawAuthority());
        }
        // No Origin: that header marks a browser, which a server with allowed_origins would turn away.
        this.handshaker = WebSocketClientHandshakerFactory.newHandshaker(
                uri, WebSocketVersion.V13, null, false, headers, FRAME_MAX, true, false, -1, false, false);
        this.peer = peer;
        this.onFailure = onFailure;
    }

    /**
     * Sends the request for {@code uri}; the bytes that follow the response go to {@code peer}.
     *
     * @param name the name of {@code peer} in the pipeline
     * @param onFailure receives the reason if the remote server rejects the upgrade
     */
    public static void begin(Channel channel, String name, URI uri, FramePeer peer, Consumer<String> onFailure) {
        WebSocketUpgrade upgrade = new WebSocketUpgrade(uri, peer, onFailure);
        channel.pipeline()
                .addBefore(name, "http", new HttpClientCodec())
                .addBefore(name, "http-body", new HttpObjectAggregator(ANSWER_MAX))
                .addBefore(name, "ws-upgrade", upgrade);
        upgrade.handshaker.handshake(channel);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext channel, FullHttpResponse answer) {
        try {
            handshaker.finishHandshake(channel.channel(), answer);
            channel.pipeline().replace(this, "ws-frames", new FrameBridge(peer::closeReason, false));
        } catch (WebSocketHandshakeException e) {
            onFailure.accept("the response to the WebSocket upgrade request was " + answer.status());
        }
    }
}
