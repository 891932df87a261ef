package dev.natsbroker.broker.websocket;

import dev.natsbroker.broker.config.WebSocketOptions;
import dev.natsbroker.broker.connection.Clients;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.transport.BindFailedException;
import dev.natsbroker.broker.transport.ChannelInterceptor;
import dev.natsbroker.broker.transport.Network;
import dev.natsbroker.broker.transport.SocketListener;
import dev.natsbroker.broker.transport.TlsSetup;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** The port for clients that connect by WebSocket. */
public final class WebSocketListener implements AutoCloseable {
    private final SocketListener sockets;
    private final WebSocketAcceptor acceptor;

    private WebSocketListener(SocketListener sockets, WebSocketAcceptor acceptor) {
        this.sockets = sockets;
        this.acceptor = acceptor;
    }

    /**
     * Opens the port that the options name; clients are served from {@link #accept()} on.
     *
     * @param tls the TLS of the port, or null for plain text
     * @param interceptor is shown each connection, once it speaks WebSocket
     * @throws BindFailedException if the address cannot be listened on
     */
    public static WebSocketListener bind(
            WebSocketOptions options,
            Network network,
            Clients clients,
            ServerLog log,
            @Nullable TlsSetup tls,
            ChannelInterceptor interceptor) {
        WebSocketAcceptor acceptor = new WebSocketAcceptor(options, clients, log, interceptor, tls);
        int port = Math.max(0, options.port());
        try {
            return new WebSocketListener(SocketListener.bind(options.host(), port, network, acceptor), acceptor);
        } catch (RuntimeException e) {
            throw BindFailedException.ofWebSocket(options.host(), port, e);
        }
    }

    /** The address that is listened on. */
    public InetSocketAddress address() {
        return sockets.address();
    }

    /** Begins to accept clients. */
    public void accept() {
        sockets.accept();
    }

    /** Serves leaf nodes, too. */
    public void acceptLeafNodes(LeafNodeAcceptor leafNodes) {
        acceptor.acceptLeafNodes(leafNodes);
    }

    /** The TLS of the connections that come from now on, or null for plain text. */
    public void useTls(@Nullable TlsSetup tls) {
        acceptor.useTls(tls);
    }

    /** Stops listening; open connections stay. */
    @Override
    public void close() {
        sockets.close();
    }
}
