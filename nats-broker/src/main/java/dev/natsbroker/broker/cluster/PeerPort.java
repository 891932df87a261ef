package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.transport.BindFailedException;
import dev.natsbroker.broker.transport.Network;
import dev.natsbroker.broker.transport.SocketListener;
import java.net.InetSocketAddress;
import java.util.function.Consumer;

/** A port for other servers. */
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
     * Opens {@code port} of {@code host}, -1 for a free one; sockets are accepted from {@link #accept} on.
     *
     * @throws BindFailedException if the address cannot be listened on
     */
    public static PeerPort open(String host, int port, Network network) {
        return new PeerPort(host, port, network);
    }

    /** The address that is listened on. */
    public InetSocketAddress address() {
        return listener.address();
    }

    /** Begins to accept sockets; {@code taker} gets each of them on its event loop. */
    public void accept(Consumer<PeerSocket> taker) {
        acceptor = taker;
        listener.accept();
    }

    /** Stops listening; open connections stay. */
    @Override
    public void close() {
        listener.close();
    }
}
