package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.transport.AcceptGuard;
import dev.natsbroker.broker.transport.BindFailedException;
import dev.natsbroker.broker.transport.Network;
import dev.natsbroker.broker.transport.SocketListener;
import java.net.InetSocketAddress;
import java.util.function.Consumer;

/** A listener for connections from other servers. */
public final class PeerPort implements AutoCloseable {
    private final SocketListener listener;
    private Consumer<PeerSocket> acceptor = socket -> {};

    private PeerPort(String host, int port, Network network) {
        try {
            this.listener = SocketListener.bind(
                    host,
                    Math.max(0, port),
                    network,
                    (channel, loop) -> acceptor.accept(new PeerSocket(channel, loop, network)));
        } catch (RuntimeException e) {
            throw BindFailedException.of(host, port, e);
        }
    }

    /**
     * Binds {@code port} on {@code host}, or a random free port for -1; sockets are accepted once {@link #accept} is called.
     *
     * @throws BindFailedException if the address cannot be listened on
     */
    public static PeerPort open(String host, int port, Network network, AcceptGuard guard) {
        PeerPort opened = new PeerPort(host, port, network);
        opened.listener.guard(guard);
        return opened;
    }

    /** The listen address. */
    public InetSocketAddress address() {
        return listener.address();
    }

    /** Begins to accept sockets; {@code taker} receives each socket on its event loop. */
    public void accept(Consumer<PeerSocket> taker) {
        acceptor = taker;
        listener.accept();
    }

    /** Stops listening; existing connections stay open. */
    @Override
    public void close() {
        listener.close();
    }
}
