package dev.natsbroker.broker.websocket;

import dev.natsbroker.broker.config.WebSocketOptions;
import dev.natsbroker.broker.connection.Clients;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.transport.BindFailedException;
import dev.natsbroker.broker.transport.ChannelInterceptor;
import dev.natsbroker.broker.transport.ClientFactory;
import dev.natsbroker.broker.transport.Network;
import dev.natsbroker.broker.transport.SocketListener;
import dev.natsbroker.broker.transport.TlsSetup;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** The listener for WebSocket clients. */
public final class WebSocketListener implements AutoCloseable {
    private final SocketListener sockets;
    private final WebSocketAcceptor acceptor;

    private WebSocketListener(SocketListener sockets, WebSocketAcceptor acceptor) {
        this.sockets = sockets;
        this.acceptor = acceptor;
    }

    /**
     * Binds the configured port; clients are served once {@link #accept()} is called.
     *
     * @param tls the TLS of the port, or null for plain text
     * @param interceptor is called for each connection after its WebSocket upgrade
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
            throw BindFailedException.of("Unable to listen for websocket connections", options.host(), port, e);
        }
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
        acceptor.acceptLeafNodes(leafNodes);
    }

    /** Makes this the port of the console. Called before {@link #accept()}, and again after a reload. */
    public void serveConsole(ConsoleRequests requests) {
        acceptor.serveConsole(requests);
    }

    /** Also accepts MQTT clients. */
    public void acceptMqtt(ClientFactory clients) {
        acceptor.acceptMqtt(clients);
    }

    /** Sets the TLS of new connections; null for plain text. */
    public void useTls(@Nullable TlsSetup tls) {
        acceptor.useTls(tls);
    }

    /** Stops listening; existing connections stay open. */
    @Override
    public void close() {
        sockets.close();
    }
}
