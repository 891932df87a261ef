package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.runtime.Timers;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.CorruptedFrameException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The first handler of a connection that may start with a PROXY header. Removes itself once the client's address is known. INFO is not delayed
 * for that, since the header may arrive immediately or not at all.
 *
 * <p>Owned by the connection's event loop.
 */
final class ProxyGate extends ChannelInboundHandlerAdapter {
    /** How long a client may be silent, or a header incomplete. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ClientConnection client;
    /** The handler that negotiates TLS afterward; null for a plaintext port. */
    private final @Nullable TlsGate tls;

    private final Timers timers;
    private final ProxyHeader header = new ProxyHeader();
    private Timers.@Nullable Timer timer;
    private boolean settled;

    private ProxyGate(ClientConnection client, @Nullable TlsGate tls, Timers timers) {
        this.client = client;
        this.tls = tls;
        this.timers = timers;
    }

    /** Inserts a gate before the handlers of {@code client}, which must already be in the pipeline. */
    static ProxyGate before(Channel channel, ClientConnection client, @Nullable TlsGate tls, Timers timers) {
        ProxyGate gate = new ProxyGate(client, tls, timers);
        channel.pipeline().addFirst("proxy-gate", gate);
        return gate;
    }

    /** Opens the connection. */
    void open(Channel channel) {
        timer = timers.after(TIMEOUT_NANOS, () -> timeOut(channel));
        client.awaitAddress();
        if (tls != null) {
            tls.open();
        } else {
            client.openBeforeTls(true);
            client.flush(); // flushed last, so that the timeout is running when the client reads INFO
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext channel, Object received) {
        ByteBuf in = (ByteBuf) received;
        int start = in.readerIndex();
        byte[] before = header.taken();
        ProxyHeader.State state;
        try {
            state = settled ? ProxyHeader.State.OPEN : header.read(in);
        } catch (CorruptedFrameException e) {
            in.release();
            fail(String.valueOf(e.getMessage()), true);
            return;
        }
        switch (state) {
            case OPEN -> in.release();
            case COMPLETE -> settle(channel, header.source(), in);
            case ABSENT -> {
                in.readerIndex(start);
                settle(channel, null, before.length == 0 ? in : joined(before, in));
            }
        }
    }

    /** Joined into one buffer, because TLS may change the path that a second buffer would take. */
    private static ByteBuf joined(byte[] before, ByteBuf in) {
        ByteBuf all = Unpooled.buffer(before.length + in.readableBytes());
        all.writeBytes(before).writeBytes(in);
        in.release();
        return all;
    }

    private void settle(ChannelHandlerContext channel, @Nullable InetSocketAddress source, ByteBuf rest) {
        end();
        channel.pipeline().remove(this);
        client.addressSettled(source);
        if (tls == null) {
            client.stayPlain();
        }
        if (rest.isReadable()) {
            channel.fireChannelRead(rest);
        } else {
            rest.release();
        }
    }

    private void timeOut(Channel channel) {
        byte[] taken = header.taken();
        if (taken.length == 0 || header.hasBegun()) {
            fail(taken.length == 0 ? "no data received within 5s" : "incomplete after 5s", taken.length > 0);
        } else {
            settle(channel.pipeline().context(this), null, Unpooled.wrappedBuffer(taken));
        }
    }

    private void fail(String problem, boolean hasBegun) {
        if (!settled) {
            end();
            client.proxyHeaderFailed(problem, hasBegun);
        }
    }

    private void end() {
        settled = true;
        timers.cancel(timer);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext channel, Object event) {
        if (event instanceof ChannelInputShutdownEvent && !settled && !header.hasBegun()) {
            settle(channel, null, Unpooled.wrappedBuffer(header.taken()));
        }
        channel.fireUserEventTriggered(event);
    }

    @Override
    public void channelInactive(ChannelHandlerContext channel) {
        end();
        channel.fireChannelInactive();
    }
}
