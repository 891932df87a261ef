package dev.natsbroker.broker.websocket;

import dev.natsbroker.broker.protocol.CloseReason;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CorruptedWebSocketFrameException;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Between the frames of a WebSocket and a client, who knows bytes only. What one read brings goes to the client at once, whatever the
 * frames in it; what the client flushes at once becomes one frame. Owned by the connection's event loop.
 */
final class FrameBridge extends ChannelDuplexHandler {
    /** Larger batches become several frames, so that the socket's buffer tells in time when it is full. */
    private static final int FRAME_MAX = 256 << 10;
    /** Browsers handle small frames better. */
    private static final int BROWSER_FRAME_MAX = 4 << 10;
    /** The client gets what has come when it is this much. */
    private static final int GATHERED_MAX = 128 << 10;
    /** The time for the last frame to reach the socket. */
    private static final long TIMEOUT_SECONDS = 2;

    /** Why the connection ends; null while it does not. */
    private final Supplier<@Nullable CloseReason> end;

    private final int frameMax;
    private @Nullable ByteBuf received;
    private @Nullable ByteBuf toSend;
    /** What the last PING said that has not been answered. */
    private @Nullable ByteBuf ping;
    /** The last frame, if it does not follow from why the connection ends: what the client said at its end, or what it did wrong. */
    private @Nullable CloseWebSocketFrame farewell;

    private boolean closing;

    FrameBridge(Supplier<@Nullable CloseReason> end, boolean browser) {
        this.end = end;
        this.frameMax = browser ? BROWSER_FRAME_MAX : FRAME_MAX;
    }

    // ---- frames in ----

    @Override
    public void channelRead(ChannelHandlerContext channel, Object message) {
        if (!(message instanceof WebSocketFrame frame) || frame.rsv() != 0) {
            ReferenceCountUtil.release(message);
            exceptionCaught(
                    channel,
                    new CorruptedWebSocketFrameException(
                            WebSocketCloseStatus.PROTOCOL_ERROR, "reserved bits must be clear"));
        } else if (frame instanceof PingWebSocketFrame) {
            ReferenceCountUtil.release(ping);
            ping = frame.content();
        } else if (frame instanceof PongWebSocketFrame) {
            frame.release();
        } else if (frame instanceof CloseWebSocketFrame last) {
            farewell = last;
            deliver(channel);
            channel.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        } else {
            gather(channel, frame.content());
        }
    }

    private void gather(ChannelHandlerContext channel, ByteBuf bytes) {
        ByteBuf before = received;
        received =
                before == null ? bytes : ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(channel.alloc(), before, bytes);
        if (received.readableBytes() >= GATHERED_MAX) {
            deliver(channel);
        }
    }

    private void deliver(ChannelHandlerContext channel) {
        ByteBuf bytes = received;
        received = null;
        if (bytes != null) {
            channel.fireChannelRead(bytes);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext channel) {
        deliver(channel);
        answerPing(channel);
        channel.fireChannelReadComplete();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext channel, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            deliver(channel);
        }
        channel.fireUserEventTriggered(event);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext channel, Throwable cause) {
        if (farewell == null && cause instanceof DecoderException) {
            farewell = ClosingFrames.of((DecoderException) cause);
        }
        channel.fireExceptionCaught(cause);
    }

    /** Answers the last PING only, as the protocol allows: a client that does not read must not fill the memory with answers. */
    private void answerPing(ChannelHandlerContext channel) {
        ByteBuf payload = ping;
        if (payload != null && !closing && channel.channel().isWritable()) {
            ping = null;
            channel.writeAndFlush(new PongWebSocketFrame(payload), channel.voidPromise());
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext channel) {
        answerPing(channel);
        channel.fireChannelWritabilityChanged();
    }

    // ---- bytes out ----

    @Override
    public void write(ChannelHandlerContext channel, Object message, ChannelPromise promise) {
        ByteBuf bytes = (ByteBuf) message;
        if (!bytes.isReadable()) { // nothing but the question when all before it is sent
            writeFrames(channel);
            channel.write(bytes, promise);
            return;
        }
        toSend = append(channel, toSend, bytes);
        if (toSend.readableBytes() >= FRAME_MAX) {
            writeFrames(channel);
        }
    }

    private static ByteBuf append(ChannelHandlerContext channel, @Nullable ByteBuf before, ByteBuf bytes) {
        if (before == null) {
            return bytes;
        }
        CompositeByteBuf all = before instanceof CompositeByteBuf composite
                ? composite
                : channel.alloc().compositeBuffer(Integer.MAX_VALUE).addComponent(true, before);
        return all.addComponent(true, bytes);
    }

    private void writeFrames(ChannelHandlerContext channel) {
        ByteBuf bytes = toSend;
        toSend = null;
        if (bytes == null) {
            return;
        }
        while (bytes.readableBytes() > frameMax) {
            channel.write(new BinaryWebSocketFrame(bytes.readRetainedSlice(frameMax)), channel.voidPromise());
        }
        channel.write(new BinaryWebSocketFrame(bytes), channel.voidPromise());
    }

    @Override
    public void flush(ChannelHandlerContext channel) {
        writeFrames(channel);
        channel.flush();
    }

    // ---- the end ----

    /** Says why, unless that cannot reach the client any more, and then closes the socket. */
    @Override
    public void close(ChannelHandlerContext channel, ChannelPromise promise) {
        CloseWebSocketFrame last = closing ? null : lastFrame();
        closing = true;
        if (last == null) {
            channel.close(promise);
            return;
        }
        Future<?> timeout = channel.executor().schedule(() -> channel.close(), TIMEOUT_SECONDS, TimeUnit.SECONDS);
        channel.writeAndFlush(last).addListener(sent -> {
            timeout.cancel(false);
            channel.close(promise);
        });
    }

    private @Nullable CloseWebSocketFrame lastFrame() {
        CloseWebSocketFrame said = farewell;
        farewell = null;
        CloseReason reason = end.get();
        return said != null || reason == null ? said : ClosingFrames.of(reason);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext channel) {
        ReferenceCountUtil.release(received);
        ReferenceCountUtil.release(toSend);
        ReferenceCountUtil.release(ping);
        ReferenceCountUtil.release(farewell);
        received = null;
        toSend = null;
        ping = null;
        farewell = null;
    }
}
