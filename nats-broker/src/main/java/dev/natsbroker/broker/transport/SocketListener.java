package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.link.LoopContext;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.AttributeKey;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import reactor.netty.NettyPipeline;
import reactor.netty.tcp.TcpServer;

/**
 * A bound port. Reactor Netty accepts the sockets, and the acceptor's handlers serve them. Its bridge to reactive streams is removed: it would
 * disable reading, queue the input, and cost each connection memory.
 */
public final class SocketListener implements AutoCloseable {
    private static final Duration BIND_TIMEOUT = Duration.ofSeconds(10);
    private static final int BACKLOG = 4096;
    /** Up to this much is passed to the socket's buffer; the rest stays in the connection's own queue. */
    static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(256 << 10, 512 << 10);

    /** Completed by {@link #accept}. Reactor Netty ignores the option that would keep a server channel from accepting until then. */
    private static final AttributeKey<CompletableFuture<Boolean>> STARTED = AttributeKey.valueOf("nats-started");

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
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        Tail tail = new Tail(loops, acceptor, started);
        TcpServer server = TcpServer.create()
                .runOn(loops.resources(), loops.preferNative())
                .bindAddress(() -> new InetSocketAddress(host, port))
                .attr(STARTED, started)
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .doOnChannelInit(loops.sockets().tracker())
                .doOnChannelInit((observer, channel, remote) ->
                        channel.pipeline().replace(NettyPipeline.ReactiveBridge, "tail", tail));
        return server.bindNow(BIND_TIMEOUT).channel();
    }

    /** The last handler of each socket: passes a new socket to the acceptor, and closes one whose handlers let an exception pass. */
    @ChannelHandler.Sharable
    private static final class Tail extends ChannelInboundHandlerAdapter {
        private final EventLoops loops;
        private final Acceptor acceptor;
        private final CompletableFuture<Boolean> started;

        Tail(EventLoops loops, Acceptor acceptor, CompletableFuture<Boolean> started) {
            this.loops = loops;
            this.acceptor = acceptor;
            this.started = started;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            Channel channel = context.channel();
            LoopContext loop = loops.contextOf(channel.eventLoop());
            if (started.isDone()) {
                serve(channel, loop);
            } else {
                started.thenRun(() -> loop.tryExecute(() -> serve(channel, loop)));
            }
        }

        private void serve(Channel channel, LoopContext loop) {
            if (channel instanceof DuplexChannel socket && socket.isInputShutdown()) {
                channel.close(); // it has ended while it waited for the start, and cannot be read any more
            } else if (channel.isActive()) {
                acceptor.accept(channel, loop);
                channel.config().setAutoRead(true);
            }
        }

        /** Health checks do not wait for the start, and a long one would collect their sockets. */
        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof ChannelInputShutdownEvent && !started.isDone()) {
                context.close();
            }
            context.fireUserEventTriggered(event);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
            if (!(cause instanceof IOException)) {
                context.fireExceptionCaught(cause); // Netty logs it
            }
        }
    }

    /** Gives each read of the channel its own buffer, which handlers may retain. */
    public static void keepReadBuffers(Channel channel) {
        channel.config().setRecvByteBufAllocator(new KeptReadBuffers(channel));
    }

    /** The listen address. */
    public InetSocketAddress address() {
        return (InetSocketAddress) server.localAddress();
    }

    /** Lets {@code guard} see each socket first. */
    public void guard(AcceptGuard guard) {
        if (server.hasAttr(STARTED)) { // other networks use no descriptors
            server.pipeline().addFirst(guard);
        }
    }

    /** Starts accepting sockets. Connections made since {@link #bind} wait until then. */
    public void accept() {
        server.config().setAutoRead(true);
        CompletableFuture<Boolean> started = server.attr(STARTED).get();
        if (started != null) { // other networks keep the sockets in their backlog
            started.complete(true);
        }
    }

    /** Stops listening; existing connections stay open. */
    @Override
    public void close() {
        server.close().syncUninterruptibly();
    }
}
