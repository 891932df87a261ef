package dev.natsbroker.broker.websocket;

import dev.natsbroker.broker.config.WebSocketOptions;
import dev.natsbroker.broker.config.WebSocketOptions.LoginCookies;
import dev.natsbroker.broker.connection.WebRequest;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.link.RevocationWatcher;
import dev.natsbroker.broker.link.TlsCandidate;
import dev.natsbroker.broker.link.TlsInfo;
import dev.natsbroker.broker.refusal.Refusal;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.runtime.Timers;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.cookie.Cookie;
import io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketDecoderConfig;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker13;
import io.netty.util.NetUtil;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Handles a socket until it becomes a WebSocket connection: the optional TLS handshake and the HTTP upgrade request, under one timeout.
 * Removes itself after the response. Owned by the connection's event loop.
 */
final class OpeningHandshake extends ChannelInboundHandlerAdapter implements TlsCandidate {
    static final String NAME = "ws-handshake";

    private static final String NO_MASKING = "Nats-No-Masking";
    private static final String NEEDS_TLS =
            "HTTP/1.0 400 Bad Request\r\n\r\nThis port requires TLS: use wss:// or https://\n";
    private static final String BROWSER = "Mozilla/";

    private final WebSocketListener listener;
    private final LoopContext loop;
    private @Nullable ChannelHandlerContext context;
    private Timers.@Nullable Timer timeout;
    private @Nullable TlsInfo tls;
    private boolean answered;

    /** Health checks and port scanners do not. The key tells a client whose proxy has dropped the header Upgrade. */
    private boolean asksForWebSocket;

    OpeningHandshake(WebSocketListener listener, LoopContext loop) {
        this.listener = listener;
        this.loop = loop;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
    }

    /** Starts the handshake timeout. */
    void begin() {
        long nanos = listener.options().handshakeTimeout().toNanos();
        if (nanos > 0) {
            timeout = loop.timers()
                    .after(nanos, () -> closeFor(RefusalCause.HANDSHAKE_ABANDONED, "websocket handshake timeout"));
        }
    }

    private void closeFor(RefusalCause cause, String text) {
        ChannelHandlerContext added = context;
        if (added != null && added.channel().isActive()) {
            report(Level.DEBUG, cause.of(text).loggedAfter(address(added) + " - "), added);
        }
        close();
    }

    private void close() {
        ChannelHandlerContext added = context;
        if (added != null) {
            added.close();
        }
    }

    // ---- the HTTP request ----

    @Override
    public void channelRead(ChannelHandlerContext channel, Object received) {
        try {
            if (!answered && received instanceof FullHttpRequest request) {
                answered = true;
                asksForWebSocket = request.headers().contains(HttpHeaderNames.SEC_WEBSOCKET_KEY)
                        || request.headers().containsValue(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true);
                answer(channel, request);
            } else {
                fail(channel, "client sent data before handshake is complete");
                channel.close();
            }
        } finally {
            ReferenceCountUtil.release(received);
        }
    }

    private void answer(ChannelHandlerContext channel, FullHttpRequest request) {
        ConsoleRequests console = listener.console();
        HttpReply reply =
                console == null || request.decoderResult().isFailure() ? null : console.replyTo(request, tls != null);
        if (reply == null) {
            upgrade(channel, request);
        } else {
            reply.sendAndClose(channel);
        }
    }

    private void upgrade(ChannelHandlerContext channel, FullHttpRequest request) {
        RequestCheck.Rejection rejection = listener.rejectionOf(request, tls != null);
        if (rejection != null) {
            fail(channel, rejection.reason());
            reject(channel, rejection);
            return;
        }
        Compression compression =
                listener.options().compression() ? Compression.of(request.headers(), listener.inflatedMax()) : null;
        boolean masked = !"true".equals(request.headers().get(NO_MASKING));
        WebRequest said = detailsOf(request.headers(), listener.options().cookies(), tls, listener.console() != null);
        UpgradeTarget target = UpgradeTarget.of(request.uri());
        boolean browser = request.headers().get(HttpHeaderNames.USER_AGENT, "").startsWith(BROWSER);
        // The request may offer several protocols, and Netty's handshaker takes no list.
        request.headers().set(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET);
        channel.channel().config().setAutoRead(false); // the next bytes are for handlers that are not installed yet
        new WebSocketServerHandshaker13("", null, frames(masked, compression != null))
                .handshake(
                        channel.channel(),
                        request,
                        headers(masked, compression, target),
                        channel.channel().newPromise())
                .addListener(sent -> {
                    if (sent.isSuccess()) {
                        upgraded(channel, compression, said, browser, target);
                    } else {
                        channel.close();
                    }
                });
    }

    private WebSocketDecoderConfig frames(boolean masked, boolean compressed) {
        return WebSocketDecoderConfig.newBuilder()
                .expectMaskedFrames(masked)
                .allowExtensions(compressed)
                .maxFramePayloadLength(listener.frameMax())
                .closeOnProtocolViolation(false)
                .build();
    }

    private HttpHeaders headers(boolean masked, @Nullable Compression compression, UpgradeTarget target) {
        WebSocketOptions options = listener.options();
        HttpHeaders headers = new DefaultHttpHeaders();
        if (compression != null) {
            headers.set(HttpHeaderNames.SEC_WEBSOCKET_EXTENSIONS, Compression.AGREED);
        }
        if (target == UpgradeTarget.MQTT) {
            headers.set(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL, "mqtt");
        }
        if (!masked) {
            headers.set(NO_MASKING, "true");
        }
        options.headers().forEach(headers::set);
        return headers;
    }

    private void upgraded(
            ChannelHandlerContext channel,
            @Nullable Compression compression,
            WebRequest said,
            boolean browser,
            UpgradeTarget target) {
        Channel socket = channel.channel();
        if (!socket.isActive()) {
            return;
        }
        loop.timers().cancel(timeout);
        if (compression != null) {
            compression.addBefore(channel);
        }
        switch (target) {
            case CLIENT -> listener.serveClient(socket, loop, said, browser);
            case MQTT -> listener.serveMqtt(socket, loop, said, browser);
            case LEAF_NODE -> listener.serveLeafNode(socket, loop, tls);
        }
        socket.config().setAutoRead(true);
    }

    private static void reject(ChannelHandlerContext channel, RequestCheck.Rejection rejection) {
        ByteBuf body =
                ByteBufUtil.writeAscii(channel.alloc(), rejection.status().reasonPhrase() + "\n");
        FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, rejection.status(), body);
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, "text/plain; charset=utf-8")
                .set(HttpHeaderNames.CONTENT_LENGTH, body.readableBytes())
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE)
                .set(HttpHeaderNames.SEC_WEBSOCKET_VERSION, "13")
                .set("X-Content-Type-Options", "nosniff");
        channel.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }

    private void fail(ChannelHandlerContext channel, String reason) {
        String text = "websocket handshake error: " + reason;
        RefusalCause cause = asksForWebSocket ? RefusalCause.HANDSHAKE_FAILED : RefusalCause.HANDSHAKE_ABANDONED;
        report(
                asksForWebSocket ? Level.ERROR : Level.INFO,
                cause.of(text).loggedAfter(address(channel) + " - "),
                channel);
    }

    private void report(Level level, Refusal refusal, ChannelHandlerContext channel) {
        InetSocketAddress remote = (InetSocketAddress) channel.channel().remoteAddress();
        listener.log().refused(level, refusal.by(remote.getAddress().getHostAddress()));
    }

    private static String address(ChannelHandlerContext channel) {
        return NetUtil.toSocketAddressString(
                (InetSocketAddress) channel.channel().remoteAddress());
    }

    // ---- closing ----

    @Override
    public void userEventTriggered(ChannelHandlerContext channel, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            channel.close();
        } else {
            channel.fireUserEventTriggered(event);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext channel, Throwable cause) {
        caught(cause);
        channel.close();
    }

    @Override
    public void caught(Throwable failure) {
        listener.log().caught(failure);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext channel) {
        loop.timers().cancel(timeout);
    }

    // ---- TLS, which always comes first here ----

    @Override
    public boolean openBeforeTls(boolean withInfo) {
        return true;
    }

    @Override
    public void releaseInfo() {
        // there is none before the HTTP request
    }

    @Override
    public void stayPlain() {
        // the port either has TLS or not
    }

    @Override
    public void tlsEstablished(TlsInfo info) {
        tls = new TlsInfo(info.version(), info.cipherSuite(), info.peerCertificates(), info.verifiedChain(), false);
    }

    @Override
    public RevocationWatcher revocations() {
        return loop.revocations();
    }

    @Override
    public void throttled() {
        closeFor(RefusalCause.HANDSHAKE_RATE, "too many TLS handshakes");
    }

    @Override
    public void answerPlainText() {
        ChannelHandlerContext added = context;
        if (added != null) {
            added.pipeline()
                    .firstContext()
                    .writeAndFlush(Unpooled.copiedBuffer(NEEDS_TLS, StandardCharsets.US_ASCII), added.voidPromise());
        }
    }

    @Override
    public void tlsFailed(String problem, boolean probe) {
        ChannelHandlerContext added = context;
        if (added != null && added.channel().isActive()) {
            RefusalCause cause = probe ? RefusalCause.HANDSHAKE_ABANDONED : RefusalCause.HANDSHAKE_FAILED;
            report(
                    probe ? Level.INFO : Level.ERROR,
                    cause.of("websocket: TLS handshake error from " + address(added) + ": " + problem),
                    added);
        }
        loop.execute(this::close); // deferred, because TLS may be about to send the alert that reports the cause to the
        // client
    }

    @Override
    public void flush() {
        // nothing to release
    }

    /** Extracts the request headers that the connection needs later. */
    private static WebRequest detailsOf(
            HttpHeaders headers, LoginCookies names, @Nullable TlsInfo tls, boolean console) {
        // Proxies that accept HTTP/2 forward each cookie in a separate header.
        List<Cookie> cookies = headers.getAll(HttpHeaderNames.COOKIE).stream()
                .flatMap(header -> ServerCookieDecoder.LAX.decodeAll(header).stream())
                .toList();
        return new WebRequest(
                cookieValue(cookies, names.user()),
                cookieValue(cookies, names.password()),
                cookieValue(cookies, names.token()),
                cookieValue(cookies, names.jwt()),
                ipAddress(headers.get("X-Forwarded-For")),
                tls,
                console);
    }

    /** If several cookies have the same name, the last one wins, as in nats-server. */
    private static @Nullable String cookieValue(List<Cookie> cookies, @Nullable String name) {
        return cookies.stream()
                .filter(cookie -> cookie.name().equals(name))
                .map(Cookie::value)
                .reduce((earlier, later) -> later)
                .orElse(null);
    }

    /** Returns the string if it is a single IP address. */
    private static @Nullable String ipAddress(@Nullable String text) {
        return text != null && (NetUtil.isValidIpV4Address(text) || NetUtil.isValidIpV6Address(text)) ? text : null;
    }
}
