package dev.natsbroker.test;

import dev.natsbroker.broker.link.LoopContext;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A proxy that simulates the network between two servers: one connects to its port, and it forwards to the other. Owned by its event loop; its
 * mutators are called by other threads and return once the change has taken effect.
 */
final class ClusterLink {
    /** Target port value that makes the link close connections immediately. */
    static final int NOWHERE = 0;

    private final LoopContext loop;
    private final int port;
    private final List<LinkDirection> directions = new CopyOnWriteArrayList<>();
    /** Faults may overlap: the link heals when the last one is released. */
    private final AtomicInteger cuts = new AtomicInteger();

    private final AtomicLong moves = new AtomicLong();
    private volatile int target = NOWHERE;
    private volatile long delayNanos;
    private boolean isDelaySuspended;

    /** Opens the port, which is closed with {@code loop}. */
    ClusterLink(LoopContext loop) {
        this.loop = loop;
        Channel listener = new ServerBootstrap()
                .group(loop.eventLoop())
                .channel(NioServerSocketChannel.class)
                .childOption(ChannelOption.AUTO_READ, false)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel near) {
                        accept(near);
                    }
                })
                .bind(EmbeddedSettings.LOCALHOST, 0)
                .syncUninterruptibly()
                .channel();
        this.port = ((InetSocketAddress) listener.localAddress()).getPort();
    }

    /** Host and port to connect to. */
    String address() {
        return EmbeddedSettings.LOCALHOST + ":" + port;
    }

    /** Sets the port to which new connections are forwarded. */
    void leadTo(int serverPort) {
        target = serverPort;
    }

    private void accept(Channel near) {
        int serverPort = target;
        if (serverPort == NOWHERE || isCut()) {
            near.close();
            return;
        }
        new Bootstrap()
                .group(loop.eventLoop())
                .channel(NioSocketChannel.class)
                .option(ChannelOption.AUTO_READ, false)
                .handler(new ChannelInboundHandlerAdapter())
                .connect(EmbeddedSettings.LOCALHOST, serverPort)
                .addListener((ChannelFutureListener) far -> {
                    if (far.isSuccess() && !isCut()) {
                        join(near, far.channel());
                        join(far.channel(), near);
                    } else {
                        near.close();
                        far.channel().close();
                    }
                });
    }

    private void join(Channel from, Channel to) {
        LinkDirection direction = new LinkDirection(this, loop.timers(), from, to);
        directions.add(direction);
        from.closeFuture().addListener(closed -> directions.remove(direction));
        from.pipeline().addLast(direction);
        from.config().setAutoRead(true);
    }

    /** Closes the connections, and rejects new ones until {@link #heal}. */
    void cut() {
        cuts.incrementAndGet();
        change(() -> directions.forEach(LinkDirection::cut));
    }

    void heal() {
        cuts.decrementAndGet();
    }

    boolean isCut() {
        return cuts.get() > 0;
    }

    /** Sets the one-way latency; bytes in flight are delivered immediately. */
    void delay(Duration delay) {
        change(() -> {
            delayNanos = delay.toNanos();
            directions.forEach(LinkDirection::passHeld);
        });
    }

    boolean isSlow() {
        return delayNanos > 0;
    }

    /** Suspends the delay until {@link #resumeDelay}: the clock does not advance while a test waits for two servers to connect or disconnect. */
    void suspendDelay() {
        change(() -> {
            isDelaySuspended = true;
            directions.forEach(LinkDirection::passHeld);
        });
    }

    void resumeDelay() {
        change(() -> isDelaySuspended = false);
    }

    /** The delay that applies to bytes read now. */
    long delayNanos() {
        return isDelaySuspended ? 0 : delayNanos;
    }

    void noteMove() {
        moves.incrementAndGet();
    }

    /** Number of reads and writes so far. */
    long moves() {
        return moves.get();
    }

    private void change(Runnable change) {
        CompletableFuture.runAsync(change, loop).join();
    }
}
