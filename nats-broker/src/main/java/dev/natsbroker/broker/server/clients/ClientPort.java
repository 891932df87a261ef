package dev.natsbroker.broker.server.clients;

import dev.natsbroker.broker.config.ListenOptions;
import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.server.service.ServerConfiguration;
import dev.natsbroker.broker.server.service.ServerContext;
import dev.natsbroker.broker.server.service.Service;
import dev.natsbroker.broker.transport.AcceptGuard;
import dev.natsbroker.broker.transport.ClientListener;
import dev.natsbroker.broker.transport.TlsSetup;
import org.jspecify.annotations.Nullable;

/** The TCP port for clients. */
public record ClientPort(ClientListener listener) implements Service {

    /** @param tls null for plaintext */
    public static ClientPort open(ServerContext server, @Nullable TlsSetup tls) {
        ListenOptions listen = server.options().listen();
        if (tls != null) {
            server.log().info("TLS provider for client connections: " + tls.provider());
        }
        return new ClientPort(new ClientListener(
                listen.host(),
                Math.max(0, listen.port()),
                server.network(),
                (loop, address, web) -> new ClientConnection(server.view().clients(), loop, address, web),
                tls,
                listen.proxyProtocol(),
                server.environment().interceptors().channels(),
                AcceptGuard.Kind.CLIENT,
                server.log()));
    }

    @Override
    public void start() {
        listener.accept();
    }

    @Override
    public Runnable prepareReload(ServerConfiguration next) {
        return () -> listener.useTls(next.tls());
    }

    @Override
    public void stopAccepting() {
        listener.close();
    }
}
