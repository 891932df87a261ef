package dev.natsbroker.broker.server.clients;

import dev.natsbroker.broker.config.WebSocketOptions;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.server.service.ClientAddresses;
import dev.natsbroker.broker.server.service.ServerConfiguration;
import dev.natsbroker.broker.server.service.ServerContext;
import dev.natsbroker.broker.server.service.Service;
import dev.natsbroker.broker.transport.TlsSetup;
import dev.natsbroker.broker.websocket.WebSocketListener;
import org.jspecify.annotations.Nullable;

/** The port for clients and leaf nodes that connect by WebSocket. */
public record WebSocketPort(WebSocketListener listener) implements Service {

    /** @param tls null for plaintext */
    public static WebSocketPort open(ServerContext server, @Nullable TlsSetup tls) {
        WebSocketOptions options = server.options().webSocket();
        ServerLog log = server.log();
        WebSocketListener listener = new WebSocketListener(
                options,
                server.network(),
                server.view().clients(),
                log,
                tls,
                server.environment().interceptors().channels());
        log.info("Listening for websocket clients on " + (tls == null ? "ws" : "wss") + "://"
                + ClientAddresses.withPort(options.host(), listener.address().getPort()));
        if (tls == null) {
            log.warn("Websocket not configured with TLS. DO NOT USE IN PRODUCTION!");
        }
        return new WebSocketPort(listener);
    }

    @Override
    public void start() {
        listener.accept();
    }

    @Override
    public Runnable prepareReload(ServerConfiguration next) {
        return () -> listener.useTls(next.webSocketTls());
    }

    @Override
    public void stopAccepting() {
        listener.close();
    }
}
