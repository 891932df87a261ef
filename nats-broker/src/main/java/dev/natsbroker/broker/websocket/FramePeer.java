package dev.natsbroker.broker.websocket;

import dev.natsbroker.broker.link.TlsInfo;
import dev.natsbroker.broker.protocol.CloseReason;
import io.netty.channel.ChannelInboundHandler;
import org.jspecify.annotations.Nullable;

/** Another server that speaks in frames, and whose handler knows bytes only. */
public interface FramePeer extends ChannelInboundHandler {
    /** The frames can be understood now: begins. {@code tls} is that of the socket below them; null for plain text. */
    void openWebSocket(@Nullable TlsInfo tls);

    /** Whether it is admitted. */
    boolean isLoggedIn();

    /** Why the connection ends; null while it does not. */
    @Nullable
    CloseReason closeReason();
}
