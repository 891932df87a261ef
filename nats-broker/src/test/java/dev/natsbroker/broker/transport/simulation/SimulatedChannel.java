package dev.natsbroker.broker.transport.simulation;

import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.transport.SocketListener;
import io.netty.buffer.ByteBuf;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;

/** Stands for a socket: one end of a {@link Line}. It takes all that is written at once. */
final class SimulatedChannel extends AbstractChannel {
    private static final ChannelMetadata METADATA = new ChannelMetadata(false);

    private final ChannelConfig config = new DefaultChannelConfig(this).setAutoRead(false);
    private final Line line;
    private final SimulatedHost host;
    private final LoopContext context;
    private final InetSocketAddress address;
    private boolean isOpen = true;

    SimulatedChannel(Line line, SimulatedHost host, LoopContext context, int port) {
        super(null);
        this.line = line;
        this.host = host;
        this.context = context;
        this.address = new InetSocketAddress(host.address(), port);
    }

    SimulatedHost host() {
        return host;
    }

    SimulatedLoop loop() {
        return (SimulatedLoop) context.eventLoop();
    }

    /** Gives it to {@code taker} on its loop, and begins to read. */
    void handTo(SocketListener.Acceptor taker) {
        loop().execute(() -> {
            loop().register(this);
            taker.accept(this, context);
            config.setAutoRead(true);
        });
    }

    @Override
    protected void doBeginRead() {
        line.wake();
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer written) {
        while (written.current() instanceof ByteBuf bytes) {
            line.from(this).write(bytes.toString(StandardCharsets.ISO_8859_1));
            written.remove();
        }
    }

    @Override
    protected void doClose() {
        isOpen = false;
        line.from(this).finish();
        line.wake();
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    @Override
    protected void doBind(SocketAddress local) {
        throw new UnsupportedOperationException("It is connected already");
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new AbstractUnsafe() {
            @Override
            public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
                throw new UnsupportedOperationException("It is connected already");
            }
        };
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return loop instanceof SimulatedLoop;
    }

    @Override
    protected InetSocketAddress localAddress0() {
        return address;
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return line.from(this).reader().address;
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    @Override
    public boolean isActive() {
        return isOpen;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }

    @Override
    public String toString() {
        return host + ":" + address.getPort();
    }
}
