package dev.natsbroker.broker;

import dev.natsbroker.broker.auth.LoginRequirements;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.WebSocketOptions;
import dev.natsbroker.broker.connection.ClientSettings;
import dev.natsbroker.broker.connection.Clients;
import dev.natsbroker.broker.protocol.ServerInfo;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.transport.Network;
import dev.natsbroker.broker.transport.TlsSetup;
import dev.natsbroker.broker.websocket.LeafNodeAcceptor;
import dev.natsbroker.broker.websocket.WebSocketListener;
import java.net.InetSocketAddress;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The port for WebSocket clients with what applies to them, or nothing at all on a broker without. Changed under the lock of
 * {@link BrokerRuntime}, read by any thread.
 */
final class WebSocketPort {
    private volatile @Nullable WebSocketListener listener;

    /**
     * Opens the port if the options name one; clients are served from {@link #accept()} on.
     *
     * @param tls the TLS of the port, with its files loaded; null for plain text
     */
    void open(
            BrokerOptions options,
            @Nullable TlsSetup tls,
            Network network,
            Clients clients,
            ServerLog log,
            Interceptors interceptors) {
        WebSocketOptions webSocket = options.webSocket();
        if (!webSocket.enabled()) {
            return;
        }
        WebSocketListener bound =
                WebSocketListener.bind(webSocket, network, clients, log, tls, interceptors.channels());
        listener = bound;
        log.info("Listening for websocket clients on " + (tls == null ? "ws" : "wss") + "://"
                + StartBanner.hostAndPort(webSocket.host(), bound.address()));
        if (tls == null) {
            log.warn("Websocket not configured with TLS. DO NOT USE IN PRODUCTION!");
        }
    }

    void accept() {
        WebSocketListener bound = listener;
        if (bound != null) {
            bound.accept();
        }
    }

    /** Serves leaf nodes, too, if there is a port. */
    void acceptLeafNodes(LeafNodeAcceptor leafNodes) {
        WebSocketListener bound = listener;
        if (bound != null) {
            bound.acceptLeafNodes(leafNodes);
        }
    }

    /** Takes over the certificates of a reload. */
    void useTls(@Nullable TlsSetup tls) {
        WebSocketListener bound = listener;
        if (bound != null) {
            bound.useTls(tls);
        }
    }

    /**
     * What applies to WebSocket clients; on a broker without a port for them what applies to the others.
     *
     * @param cluster adds what is known of other servers
     */
    ClientSettings settings(
            BrokerOptions options,
            String serverId,
            LoginRequirements login,
            boolean lameDuck,
            UnaryOperator<ServerInfo> cluster,
            ClientSettings ofOthers) {
        InetSocketAddress address = address();
        if (address == null) {
            return ofOthers;
        }
        WebSocketOptions webSocket = options.webSocket();
        BrokerOptions applied = webSocket.applyTo(options);
        return Settings.of(
                applied.toBuilder()
                        .authorization(authorization -> authorization.timeout(webSocket.authTimeout(options)))
                        .build(),
                cluster.apply(Settings.info(applied, serverId, webSocket.host(), address.getPort(), login, lameDuck)));
    }

    /** The address that is listened on; null if there is none. */
    @Nullable
    InetSocketAddress address() {
        WebSocketListener bound = listener;
        return bound == null ? null : bound.address();
    }

    void close() {
        WebSocketListener bound = listener;
        if (bound != null) {
            bound.close();
        }
    }
}
