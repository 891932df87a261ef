package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.connection.ClientConnection;
import io.netty.channel.Channel;

/** Intercepts client connections to insert handlers between the socket and the broker, for fault injection in tests. */
@FunctionalInterface
public interface ChannelInterceptor {
    /** Leaves every connection unchanged. */
    ChannelInterceptor NONE = (channel, client) -> {};

    /**
     * A client has connected, and nothing was sent to it yet. Called on the channel's event loop.
     *
     * @param channel the channel, whose pipeline starts at the socket
     * @param client the client connection at the end of the pipeline
     */
    void accepted(Channel channel, ClientConnection client);
}
