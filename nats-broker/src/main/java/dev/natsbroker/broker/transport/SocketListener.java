package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.link.LoopContext;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import java.net.InetSocketAddress;
import java.time.Duration;
import reactor.core.publisher.Mono;
import reactor.netty.Connection;
import reactor.netty.tcp.TcpServer;

/**
 * A bound port. Reactor Netty accepts and owns the sockets; the handler that serves them is first in each pipeline and drives the reads,
 * because Reactor Netty's own receiver would disable reading and queue the input.
 */
public final class SocketListener implements AutoCloseable {
    private static final Duration BIND_TIMEOUT = Duration.ofSeconds(10);
    private static final int BACKLOG = 4096;
    /** Up to this much is passed to the socket's buffer; the rest stays in the connection's own queue. */
    static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(256 << 10, 512 << 10);

    /** For connections whose first handler retains its input until a TLS record or a frame is complete; they cannot use the loop's shared buffer. */
    private static final RecvByteBufAllocator KEPT_READ_BUFFERS =
            new AdaptiveRecvByteBufAllocator(1 << 10, 4 << 10, LoopContext.READ_SIZE).maxMessagesPerRead(1);

    private final Channel server;

    private SocketListener(Channel server) {
        this.server = server;
    }

    /** Receives the sockets of a port. */
    @FunctionalInterface
    public interface Acceptor {
        /** Receives {@code channel}, on its event loop. Nothing is read before this returns. */
        void accept(Channel channel, LoopContext loop);
    }

    /**
     * Binds {@code port} on {@code host}, or a random free port for 0; sockets are accepted once {@link #accept()} is called.
     *
     * @throws RuntimeException if the address cannot be listened on, see {@link BindFailedException}
     */
    public static SocketListener bind(String host, int port, Network network, Acceptor acceptor) {
        return new SocketListener(network.listen(host, port, acceptor));
    }

    /** Binds an operating system socket, see {@link Network#listen}. */
    static Channel open(String host, int port, EventLoops loops, Acceptor acceptor) {
        TcpServer server = TcpServer.create()
                .runOn(loops.resources(), loops.preferNative())
                .bindAddress(() -> new InetSocketAddress(host, port))
                .option(ChannelOption.AUTO_READ, false)
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .doOnChannelInit(loops.sockets().tracker())
                .doOnConnection(accepted -> accept(accepted, loops, acceptor))
                .handle((in, out) -> Mono.never());
        return server.bindNow(BIND_TIMEOUT).channel();
    }

    private static void accept(Connection accepted, EventLoops loops, Acceptor acceptor) {
        Channel channel = accepted.channel();
        acceptor.accept(channel, loops.contextOf(channel.eventLoop()));
        channel.config().setAutoRead(true);
    }

    /** Gives each read of the channel its own buffer, which handlers may retain. */
    public static void keepReadBuffers(Channel channel) {
        channel.config().setRecvByteBufAllocator(KEPT_READ_BUFFERS);
    }

    /** The listen address. */
    public InetSocketAddress address() {
        return (InetSocketAddress) server.localAddress();
    }

    /** Starts accepting sockets. Connections made since {@link #bind} wait in the accept backlog until then. */
    public void accept() {
        server.config().setAutoRead(true);
    }

    /** Stops listening; existing connections stay open. */
    @Override
    public void close() {
        server.close().syncUninterruptibly();
    }
}
