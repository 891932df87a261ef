package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.runtime.ServerLog;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** The listener for NATS or MQTT clients. */
public final class ClientListener implements AutoCloseable {
    private final SocketListener sockets;
    private final Network network;
    private final ClientFactory clients;
    private final ChannelInterceptor interceptor;
    private final boolean proxied;
    private volatile @Nullable TlsSetup tls;

    /**
     * Binds {@code port} on {@code host}, or a random free port for 0; clients are served once {@link #accept()} is called.
     *
     * @param tls the TLS of the port, or null for plain text
     * @param proxied whether connections may start with a PROXY protocol header
     * @param interceptor is called for each connection
     * @param kind who connects, for refusals when file descriptors run out
     * @throws BindFailedException if the address cannot be listened on
     */
    public ClientListener(
            String host,
            int port,
            Network network,
            ClientFactory clients,
            @Nullable TlsSetup tls,
            boolean proxied,
            ChannelInterceptor interceptor,
            AcceptGuard.Kind kind,
            ServerLog log) {
        this.network = network;
        this.clients = clients;
        this.interceptor = interceptor;
        this.proxied = proxied;
        this.tls = tls;
        try {
            this.sockets = SocketListener.bind(host, port, network, this::serve);
        } catch (RuntimeException e) {
            throw BindFailedException.of(host, port, e);
        }
        sockets.guard(new AcceptGuard(kind, () -> this.tls != null, log));
    }

    private void serve(Channel channel, LoopContext loop) {
        ClientConnection client = clients.newConnection(loop, (InetSocketAddress) channel.remoteAddress(), null);
        TlsSetup setup = tls;
        channel.pipeline().addFirst("nats", client);
        if (setup == null) {
            network.shareReadBuffer(channel);
            open(channel, client, null, loop);
        } else {
            open(channel, client, TlsGate.before(channel, setup, client, loop.timers()), loop);
        }
    }

    private void open(Channel channel, ClientConnection client, @Nullable TlsGate gate, LoopContext loop) {
        ProxyGate proxyGate = proxied ? ProxyGate.before(channel, client, gate, loop.timers()) : null;
        interceptor.accepted(channel, client);
        if (proxyGate != null) {
            proxyGate.open(channel);
        } else if (gate != null) {
            gate.open();
        } else {
            client.open();
        }
    }

    /** The listen address. */
    public InetSocketAddress address() {
        return sockets.address();
    }

    /** Starts accepting clients. Until then, connections wait in the accept backlog. */
    public void accept() {
        sockets.accept();
    }

    /** Sets the TLS of new connections; null for plain text. */
    public void useTls(@Nullable TlsSetup tls) {
        this.tls = tls;
    }

    /** Stops listening; existing connections stay open. */
    @Override
    public void close() {
        sockets.close();
    }
}
