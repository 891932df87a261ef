package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.config.CompressionMode;
import dev.natsbroker.broker.config.CompressionOptions;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.protocol.CloseReason;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.websocketx.WebSocketFrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketFrameEncoder;
import io.netty.handler.codec.http.websocketx.extensions.WebSocketExtensionEncoder;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Negotiates and starts the compression of a route or leaf node connection. Owned by the connection's event loop.
 *
 * <pre>
 *   accepting server                 soliciting server
 *   INFO with its mode        ──►
 *                             ◄──    INFO with its mode, if the two modes result in compression
 *   INFO again, compressed    ──►    the usual handshake, compressed
 * </pre>
 */
public final class PeerCompression {
    private static final String MODE_IN_INFO = "compression";
    private static final String MODE_IN_CONNECT = "compress_mode";
    /**
     * A nats-server compresses WebSocket frames with their headers, which a reverse proxy that reads frames cannot pass. Two servers with this
     * field compress the payload instead.
     */
    private static final String IN_FRAMES = "jvm_s2_in_frames";

    private final PeerConnection connection;
    private final PeerHost host;
    private final Supplier<CompressionOptions> options;
    private final CompressionTerms terms;
    private final long startNanos;

    /** @param options supplies the current options, which a reload replaces */
    PeerCompression(PeerConnection connection, PeerHost host, Supplier<CompressionOptions> options) {
        this.connection = connection;
        this.host = host;
        this.options = options;
        this.terms = new CompressionTerms(options.get());
        this.startNanos = host.clock().nanoTime();
    }

    /** Adds this server's mode to an INFO of the handshake. */
    public PeerHandshake addToInfo(PeerHandshake info) {
        return isDeflated()
                ? info
                : info.with(MODE_IN_INFO, terms.offer())
                        .with(IN_FRAMES, pipeline().get(WebSocketFrameDecoder.class) != null);
    }

    /** Adds the result to the CONNECT of a leaf node. */
    public PeerHandshake addToConnect(PeerHandshake connect) {
        return connect.with(MODE_IN_CONNECT, terms.text());
    }

    /** Whether the other server may still ask for compression. */
    public boolean isNegotiable() {
        return !terms.isSettled() && !isDeflated() && options.get().mode() != CompressionMode.OFF;
    }

    /**
     * Handles an INFO of the other server's handshake.
     *
     * @param own this server's INFO, which is sent if compression begins
     * @return whether that INFO needs no further handling: compression has begun, or the connection is closing
     */
    public boolean negotiate(PeerHandshake said, PeerHandshake own, boolean isSoliciting) {
        if (terms.isSettled()) {
            return false;
        }
        try {
            // The age of the connection is the estimate of the round-trip time until the first PONG.
            terms.settle(said.text(MODE_IN_INFO), host.clock().nanoTime() - startNanos);
        } catch (IllegalArgumentException e) {
            connection.fail(String.valueOf(e.getMessage()), CloseReason.PROTOCOL_VIOLATION);
            return true;
        }
        if (terms.isOn()) {
            begin(addToInfo(own).line("INFO"), isSoliciting, said.is(IN_FRAMES));
        }
        return terms.isOn();
    }

    /** Handles the CONNECT of a leaf node, which ends the negotiation. */
    public void connected(PeerHandshake connect) {
        if (!terms.isSettled()) {
            terms.decline(connect.text(MODE_IN_CONNECT));
        }
    }

    private void begin(byte[] info, boolean isSoliciting, boolean isInFrames) {
        if (isSoliciting) {
            connection.send(info);
        }
        connection.flush(); // the last plain bytes
        if (connection.isClosing()) {
            return;
        }
        LoopContext loop = connection.loop();
        String next = isInFrames ? PeerSocket.HANDLER : firstAboveTls();
        pipeline()
                .addBefore(next, "s2-output", new S2Output(host.encoderOf(loop), terms::level))
                .addBefore(next, "s2-input", new S2Input(loop::executeNext, connection::isLoggedIn));
        if (!isSoliciting) {
            connection.send(info);
        }
        connection.restartHandshakeTimer(); // the negotiation costs a round trip
    }

    private String firstAboveTls() {
        for (Map.Entry<String, ChannelHandler> handler : pipeline()) {
            if (handler.getValue() instanceof WebSocketFrameDecoder
                    || handler.getValue() instanceof WebSocketFrameEncoder) {
                return handler.getKey();
            }
        }
        return PeerSocket.HANDLER;
    }

    /** Whether this is a WebSocket with its own compression. */
    private boolean isDeflated() {
        return pipeline().get(WebSocketExtensionEncoder.class) != null;
    }

    private ChannelPipeline pipeline() {
        return connection.link().context().pipeline();
    }

    /** Follows a new round-trip time. */
    void measured() {
        terms.measured(connection.rttNanos());
    }

    /** Applies the current options. */
    void reload() {
        if (!connection.isClosing() && !isDeflated() && !terms.tryChange(options.get(), connection.rttNanos())) {
            host.log().info(connection.label() + "Connecting again to negotiate compression");
            connection.close(CloseReason.CLIENT_CLOSED);
        }
    }

    /** The state, as monitoring shows it. Any thread. */
    String text() {
        return terms.text();
    }
}
