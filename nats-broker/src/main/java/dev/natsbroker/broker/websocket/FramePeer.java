package dev.natsbroker.broker.websocket;

import dev.natsbroker.broker.link.TlsInfo;
import dev.natsbroker.broker.protocol.CloseReason;
import io.netty.channel.ChannelInboundHandler;
import org.jspecify.annotations.Nullable;

/** The byte-stream handler of a server that is connected by WebSocket. */
public interface FramePeer extends ChannelInboundHandler {
    /** Starts the connection once the WebSocket handshake is complete. {@code tls} describes the underlying socket; null for plain text. */
    void openWebSocket(@Nullable TlsInfo tls);

    /** Whether the peer is authenticated. */
    boolean isLoggedIn();

    /** The close reason; null while the connection is open. */
    @Nullable
    CloseReason closeReason();
}
