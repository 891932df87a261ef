package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.transport.ExpectedServer;
import dev.natsbroker.broker.transport.Network;
import dev.natsbroker.broker.transport.PeerTls;
import dev.natsbroker.broker.transport.SocketListener;
import dev.natsbroker.broker.transport.TlsGate;
import dev.natsbroker.broker.transport.TlsSetup;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** An open socket to another server on which nothing has been sent yet. Used on its event loop. */
public final class PeerSocket {
    /** The name of the connection's handler in the pipeline. */
    static final String HANDLER = "nats";

    private final Channel channel;
    private final LoopContext loop;

    private final Network network;

    PeerSocket(Channel channel, LoopContext loop, Network network) {
        this.network = network;
        this.channel = channel;
        this.loop = loop;
    }

    /** The loop that owns the socket. */
    public LoopContext loop() {
        return loop;
    }

    /** The remote address. */
    public InetSocketAddress address() {
        return (InetSocketAddress) channel.remoteAddress();
    }

    /** Starts an inbound connection, with the TLS handshake if TLS is configured. */
    public void accept(PeerConnection connection, @Nullable PeerTls tls) {
        attach(connection);
        if (tls == null) {
            openPlain(connection);
        } else {
            tls.accept(channel, connection, loop.timers());
        }
    }

    /** Starts an inbound connection that sends INFO before the TLS handshake. */
    public void acceptWithInfo(PeerConnection connection, @Nullable TlsSetup tls) {
        attach(connection);
        if (tls == null) {
            connection.open();
        } else {
            TlsGate.before(channel, tls, connection, loop.timers()).open();
        }
    }

    /** Starts an outbound connection, with the TLS handshake if TLS is configured. */
    public void connect(PeerConnection connection, @Nullable PeerTls tls, ExpectedServer server, int port) {
        connection.speaksProtocol();
        attach(connection);
        if (tls == null) {
            openPlain(connection);
        } else {
            connection.openBeforeTls(false);
            tls.connect(channel, server, port, connection);
        }
    }

    private void attach(PeerConnection connection) {
        SocketListener.keepReadBuffers(channel); // larger reads than Netty's default
        channel.pipeline().addFirst(HANDLER, connection);
    }

    /** Not for leaf nodes, which may begin TLS later. */
    private void openPlain(PeerConnection connection) {
        network.shareReadBuffer(channel);
        connection.open();
    }
}
