package dev.natsbroker.broker;

import dev.natsbroker.broker.auth.Authenticator;
import dev.natsbroker.broker.auth.ConfiguredAuthenticator;
import dev.natsbroker.broker.auth.ProxiedAuthenticator;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.config.WebSocketOptions;
import dev.natsbroker.broker.connection.ClientSettings;
import dev.natsbroker.broker.connection.Clients;
import dev.natsbroker.broker.protocol.ServerInfo;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.transport.Network;
import dev.natsbroker.broker.transport.TlsSetup;
import dev.natsbroker.broker.websocket.LeafNodeAcceptor;
import dev.natsbroker.broker.websocket.WebSocketListener;
import java.net.InetSocketAddress;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The port for WebSocket clients with what applies to them, or nothing at all on a broker without. Changed under the lock of
 * {@link BrokerRuntime}, read by any thread.
 */
final class WebSocketPort {
    private volatile @Nullable Prepared prepared;
    private volatile @Nullable WebSocketListener listener;

    /** @param prepared from the options at the start */
    WebSocketPort(@Nullable Prepared prepared) {
        this.prepared = prepared;
    }

    /**
     * What options ask for, made and checked.
     *
     * @param authenticator knows who may connect by WebSocket
     * @param tls the TLS of the port, with its files loaded; null for plain text
     */
    record Prepared(Authenticator authenticator, @Nullable TlsSetup tls) {
        /**
         * Null if the options name no port.
         *
         * @param ofAll knows the users of all ports; null if those of each port are configured
         */
        static @Nullable Prepared of(
                BrokerOptions options,
                @Nullable Authenticator ofAll,
                BrokerClock clock,
                ServerLog log,
                Executor slowLogins) {
            WebSocketOptions webSocket = options.webSocket();
            if (!webSocket.enabled()) {
                return null;
            }
            TlsOptions tls = webSocket.tls();
            return new Prepared(
                    new ProxiedAuthenticator(
                            ofAll == null ? ConfiguredAuthenticator.of(webSocket.applyTo(options), slowLogins) : ofAll,
                            options.listen().trustedProxies(),
                            slowLogins),
                    tls == null ? null : TlsSetup.withoutInfo(tls, clock, log));
        }
    }

    /** Opens the port; clients are served from {@link #accept()} on. */
    void open(BrokerOptions options, Network network, Clients clients, ServerLog log, Interceptors interceptors) {
        Prepared ready = prepared;
        if (ready == null) {
            return;
        }
        WebSocketOptions webSocket = options.webSocket();
        WebSocketListener bound =
                WebSocketListener.bind(webSocket, network, clients, log, ready.tls(), interceptors.channels());
        listener = bound;
        log.info("Listening for websocket clients on " + (ready.tls() == null ? "ws" : "wss") + "://"
                + StartBanner.hostAndPort(webSocket.host(), bound.address()));
        if (ready.tls() == null) {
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

    /** Takes over what a reload has prepared. */
    void use(@Nullable Prepared reloaded) {
        prepared = reloaded;
        WebSocketListener bound = listener;
        if (bound != null && reloaded != null) {
            bound.useTls(reloaded.tls());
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
            boolean lameDuck,
            UnaryOperator<ServerInfo> cluster,
            ClientSettings ofOthers) {
        Prepared ready = prepared;
        InetSocketAddress address = address();
        if (ready == null || address == null) {
            return ofOthers;
        }
        WebSocketOptions webSocket = options.webSocket();
        BrokerOptions applied = webSocket.applyTo(options);
        return Settings.of(
                applied.toBuilder()
                        .authorization(authorization -> authorization.timeout(webSocket.authTimeout(options)))
                        .build(),
                ready.authenticator(),
                cluster.apply(Settings.info(
                        applied, serverId, webSocket.host(), address.getPort(), ready.authenticator(), lameDuck)));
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
