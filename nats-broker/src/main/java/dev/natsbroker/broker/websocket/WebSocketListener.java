package dev.natsbroker.broker.websocket;

import dev.natsbroker.broker.config.WebSocketOptions;
import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.connection.Clients;
import dev.natsbroker.broker.connection.WebRequest;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.link.TlsInfo;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.transport.AcceptGuard;
import dev.natsbroker.broker.transport.BindFailedException;
import dev.natsbroker.broker.transport.ChannelInterceptor;
import dev.natsbroker.broker.transport.ClientFactory;
import dev.natsbroker.broker.transport.Network;
import dev.natsbroker.broker.transport.SocketListener;
import dev.natsbroker.broker.transport.TlsGate;
import dev.natsbroker.broker.transport.TlsSetup;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.websocketx.CorruptedWebSocketFrameException;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The listener for WebSocket clients: handles the HTTP upgrade of each socket, and then creates its connection. Thread-safe. */
public final class WebSocketListener implements AutoCloseable {
    private static final int REQUEST_LINE_MAX = 16 << 10;
    /** Cookies may hold whole tokens. */
    private static final int HEADERS_MAX = 64 << 10;
    /** A request for an upgrade has no body. */
    private static final int BODY_MAX = 1 << 10;

    /** A CONNECT packet holds a will and credentials of up to 64 KiB each. */
    private static final int MQTT_CONNECT_MAX = 256 << 10;

    /** The data that may arrive in the same read as a CONNECT. */
    private static final int READ_AT_ONCE = LoopContext.READ_SIZE;

    /** Clients buffer this much while disconnected, and send it in one frame after reconnecting. */
    private static final int SENT_AT_ONCE_MAX = 8 << 20;

    /** Serves leaf nodes that connect by WebSocket. */
    @FunctionalInterface
    public interface LeafNodeAcceptor {
        /** The handler of a leaf node at {@code address}, on its event loop. */
        FramePeer accept(InetSocketAddress address, LoopContext loop);
    }

    private final SocketListener sockets;
    private final WebSocketOptions options;
    private final RequestCheck check;
    private final Clients clients;
    private final ServerLog log;
    private final ChannelInterceptor interceptor;
    private volatile @Nullable TlsSetup tls;
    private volatile @Nullable LeafNodeAcceptor leafNodes;
    private volatile @Nullable ClientFactory mqtt;
    private volatile @Nullable ConsoleRequests console;

    /**
     * Binds the configured port; clients are served once {@link #accept()} is called.
     *
     * @param tls the TLS of the port, or null for plain text
     * @param interceptor is called for each connection after its WebSocket upgrade
     * @throws BindFailedException if the address cannot be listened on
     */
    public WebSocketListener(
            WebSocketOptions options,
            Network network,
            Clients clients,
            ServerLog log,
            @Nullable TlsSetup tls,
            ChannelInterceptor interceptor) {
        this.options = options;
        this.check = new RequestCheck(options);
        this.clients = clients;
        this.log = log;
        this.interceptor = interceptor;
        this.tls = tls;
        int port = Math.max(0, options.port());
        try {
            this.sockets = SocketListener.bind(options.host(), port, network, this::beginUpgrade);
        } catch (RuntimeException e) {
            throw BindFailedException.of("Unable to listen for websocket connections", options.host(), port, e);
        }
        sockets.guard(new AcceptGuard(AcceptGuard.Kind.WEBSOCKET, () -> this.tls != null, log));
    }

    /** The listen address. */
    public InetSocketAddress address() {
        return sockets.address();
    }

    /** Begins to accept clients. */
    public void accept() {
        sockets.accept();
    }

    /** Also accepts leaf nodes. */
    public void acceptLeafNodes(LeafNodeAcceptor leafNodes) {
        this.leafNodes = leafNodes;
    }

    /** Makes this the port of the console. Called before {@link #accept()}, and again after a reload. */
    public void serveConsole(ConsoleRequests requests) {
        console = requests;
    }

    /** Also accepts MQTT clients. */
    public void acceptMqtt(ClientFactory factory) {
        mqtt = factory;
    }

    /** Sets the TLS of new connections; null for plain text. */
    public void useTls(@Nullable TlsSetup tls) {
        this.tls = tls;
    }

    /** Stops listening; existing connections stay open. */
    @Override
    public void close() {
        sockets.close();
    }

    private void beginUpgrade(Channel channel, LoopContext loop) {
        OpeningHandshake handshake = new OpeningHandshake(this, loop);
        HttpDecoderConfig limits = new HttpDecoderConfig()
                .setMaxInitialLineLength(REQUEST_LINE_MAX)
                .setMaxHeaderSize(HEADERS_MAX);
        SocketListener.keepReadBuffers(channel);
        channel.pipeline()
                .addFirst(OpeningHandshake.NAME, handshake)
                .addFirst("http-body", new HttpObjectAggregator(BODY_MAX, true))
                .addFirst("http", new HttpServerCodec(limits));
        handshake.begin();
        TlsSetup setup = tls;
        if (setup != null) {
            TlsGate.before(channel, setup, handshake, loop.timers()).open();
        }
    }

    /** Creates the client connection of an upgraded socket. */
    void serveClient(Channel channel, LoopContext loop, WebRequest request, boolean browser) {
        ClientConnection client =
                new ClientConnection(clients, loop, (InetSocketAddress) channel.remoteAddress(), request);
        open(channel, client, browser);
        guardUntil(client::isLoggedIn, channel, connectLineMax());
    }

    /** Creates the MQTT connection of an upgraded socket. */
    void serveMqtt(Channel channel, LoopContext loop, WebRequest request, boolean browser) {
        ClientConnection client =
                Objects.requireNonNull(mqtt).newConnection(loop, (InetSocketAddress) channel.remoteAddress(), request);
        channel.pipeline().addBefore(OpeningHandshake.NAME, "ws-binary", new BinaryFrameGuard());
        open(channel, client, browser);
        guardUntil(client::isLoggedIn, channel, MQTT_CONNECT_MAX);
    }

    private void open(Channel channel, ClientConnection client, boolean browser) {
        channel.pipeline().addAfter(OpeningHandshake.NAME, "nats", client);
        channel.pipeline().replace(OpeningHandshake.NAME, "ws-frames", new FrameBridge(client::closeReason, browser));
        interceptor.accepted(channel, client);
        client.open();
    }

    private long connectLineMax() {
        return (long) clients.settings().maxConnectLine() + clients.settings().maxControlLine();
    }

    private void guardUntil(BooleanSupplier isLoggedIn, Channel channel, long connectMax) {
        if (!isLoggedIn.getAsBoolean()) {
            long max = READ_AT_ONCE + connectMax;
            channel.pipeline().addBefore("wsdecoder", "ws-login", new LoginGuard(isLoggedIn, max));
        }
    }

    /** Creates the leaf node connection of an upgraded socket. */
    void serveLeafNode(Channel channel, LoopContext loop, @Nullable TlsInfo handshake) {
        FramePeer peer = Objects.requireNonNull(leafNodes).accept((InetSocketAddress) channel.remoteAddress(), loop);
        channel.pipeline().addAfter(OpeningHandshake.NAME, "nats", peer);
        channel.pipeline().replace(OpeningHandshake.NAME, "ws-frames", new FrameBridge(peer::closeReason, false));
        peer.openWebSocket(handshake);
        guardUntil(peer::isLoggedIn, channel, connectLineMax());
    }

    /** Null unless this is the port of the console. */
    @Nullable
    ConsoleRequests console() {
        return console;
    }

    WebSocketOptions options() {
        return options;
    }

    /** Returns why the request is rejected; null if it is valid and its protocol is served. */
    RequestCheck.@Nullable Rejection rejectionOf(FullHttpRequest request, boolean encrypted) {
        return check.rejectionOf(request, encrypted, leafNodes != null, mqtt != null);
    }

    /** The maximum decompressed size of a client message, in bytes. */
    int inflatedMax() {
        long max = clients.settings().maxPayload() + connectLineMax();
        return (int) Math.min(Integer.MAX_VALUE, max);
    }

    /** The maximum frame size in bytes; a frame is buffered until it is complete. */
    int frameMax() {
        return (int) Math.min(Integer.MAX_VALUE, (long) clients.settings().maxPayload() + SENT_AT_ONCE_MAX);
    }

    ServerLog log() {
        return log;
    }

    /** Fails a connection that sends a text frame, which MQTT forbids [MQTT-6.0.0-1]. */
    private static final class BinaryFrameGuard extends ChannelInboundHandlerAdapter {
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

    /**
     * Limits how much a client or leaf node may send before it has authenticated. A frame is buffered until it is complete, so unauthenticated
     * peers could otherwise exhaust memory with incomplete frames. Removes itself after authentication. Owned by the connection's event loop.
     */
    private static final class LoginGuard extends ChannelInboundHandlerAdapter {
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
}
