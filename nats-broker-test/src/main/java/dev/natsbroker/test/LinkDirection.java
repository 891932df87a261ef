package dev.natsbroker.test;

import dev.natsbroker.broker.runtime.Timers;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.ArrayDeque;
import java.util.Queue;

/** One direction of a connection over a {@link ClusterLink}: forwards bytes in order, after the link's delay. Owned by the link's event loop. */
final class LinkDirection extends ChannelInboundHandlerAdapter {
    /** Limits the bytes in flight, as a real network does; beyond it, the sender gets back pressure. */
    private static final long UNDER_WAY_BYTES_MAX = 16 << 20;

    private record Held(ByteBuf bytes, Timers.Timer timer) {}

    private final ClusterLink link;
    private final Timers timers;
    private final Channel from;
    private final Channel to;
    private final Queue<Held> held = new ArrayDeque<>();
    private long underWayBytes;

    LinkDirection(ClusterLink link, Timers timers, Channel from, Channel to) {
        this.link = link;
        this.timers = timers;
        this.from = from;
        this.to = to;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        count(bytes.readableBytes());
        long delay = link.delayNanos();
        if (delay == 0) {
            pass(bytes);
        } else {
            held.add(new Held(bytes, timers.after(delay, this::passOldest)));
        }
    }

    private void passOldest() {
        Held oldest = held.remove();
        timers.cancel(oldest.timer());
        pass(oldest.bytes());
    }

    /** Forwards all delayed bytes immediately. */
    void passHeld() {
        while (!held.isEmpty()) {
            passOldest();
        }
    }

    private void pass(ByteBuf bytes) {
        int length = bytes.readableBytes();
        to.writeAndFlush(bytes).addListener(written -> count(-length));
    }

    private void count(int bytes) {
        link.noteMove();
        underWayBytes += bytes;
        from.config().setAutoRead(underWayBytes < UNDER_WAY_BYTES_MAX);
    }

    /** Closes the connection; bytes in flight are lost. */
    void cut() {
        to.close();
        from.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        // Forwarding them would deliver them before their delay has elapsed.
        for (Held lost = held.poll(); lost != null; lost = held.poll()) {
            timers.cancel(lost.timer());
            lost.bytes().release();
        }
        to.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close(); // the servers report the closed connection
    }
}
