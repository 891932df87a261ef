package dev.natsbroker.broker.link;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Closes a connection that may still have pending bytes: the socket is closed after the last byte, or when writing makes no progress for a
 * while. Owned by the connection's event loop.
 */
final class LastFlush {
    /** How long writing may make no progress. */
    private static final long TIMEOUT_SECONDS = 2;

    private final ChannelHandlerContext context;
    private final OutboundQueue outbound;

    LastFlush(ChannelHandlerContext context, OutboundQueue outbound) {
        this.context = context;
        this.outbound = outbound;
    }

    void start() {
        if (outbound.isDrained(context.channel())) {
            context.close();
        } else {
            outbound.flushAll(context);
            context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        }
        lookAgain();
    }

    private void lookAgain() {
        Channel channel = context.channel();
        if (!channel.isOpen()) {
            return;
        }
        long sent = outbound.sentBytes(channel);
        Future<?> next = channel.eventLoop().schedule(() -> closeUnlessMore(sent), TIMEOUT_SECONDS, TimeUnit.SECONDS);
        channel.closeFuture().addListener(closed -> next.cancel(false));
    }

    private void closeUnlessMore(long sentBefore) {
        if (outbound.sentBytes(context.channel()) == sentBefore) {
            context.close();
        } else {
            lookAgain();
        }
    }
}
