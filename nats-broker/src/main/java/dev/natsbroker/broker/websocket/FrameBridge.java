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
import io.netty.handler.codec.TooLongFrameException;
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
 * Converts between WebSocket frames and the byte stream of a client connection. The payload of one read is passed on together, regardless of
 * frame boundaries, and each flush becomes one frame. Owned by the connection's event loop.
 */
final class FrameBridge extends ChannelDuplexHandler {
    /** Larger batches are split into several frames, so that the socket buffer signals backpressure in time. */
    private static final int FRAME_MAX = 256 << 10;
    /** Browsers handle small frames better. */
    private static final int BROWSER_FRAME_MAX = 4 << 10;
    /** Buffered payload is passed to the client connection when it reaches this size. */
    private static final int GATHERED_MAX = 128 << 10;
    /** The timeout for writing the close frame. */
    private static final long TIMEOUT_SECONDS = 2;

    /** Supplies the close reason; null while the connection is open. */
    private final Supplier<@Nullable CloseReason> end;

    private final int frameMax;
    private @Nullable ByteBuf received;
    private @Nullable ByteBuf toSend;
    /** The payload of the last unanswered PING. */
    private @Nullable ByteBuf ping;
    /** The close frame, if it is not derived from the close reason: the client's own close frame, or one for its protocol error. */
    private @Nullable CloseWebSocketFrame farewell;

    private boolean closing;

    FrameBridge(Supplier<@Nullable CloseReason> end, boolean browser) {
        this.end = end;
        this.frameMax = browser ? BROWSER_FRAME_MAX : FRAME_MAX;
    }

    // ---- inbound frames ----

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
        deliver(channel); // the frames before a malformed one count, also if they came in the same read
        channel.fireExceptionCaught(cause);
    }

    /** Responds only to the last PING, as the protocol allows, so that a client that does not read cannot exhaust memory with PONGs. */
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

    // ---- outbound bytes ----

    @Override
    public void write(ChannelHandlerContext channel, Object message, ChannelPromise promise) {
        ByteBuf bytes = (ByteBuf) message;
        if (!bytes.isReadable()) { // an empty write only serves to signal when all earlier writes have completed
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

    // ---- closing ----

    /** Sends the close frame, unless it can no longer reach the client, and then closes the socket. */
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

    /** Builds the close frames that report to WebSocket clients why their connection is closed: a status code and the reason shown in monitoring. */
    private static final class ClosingFrames {
        private ClosingFrames() {}

        /** The close frame for a client that sent a malformed frame. */
        static CloseWebSocketFrame of(DecoderException problem) {
            if (problem instanceof CorruptedWebSocketFrameException corrupted) {
                return new CloseWebSocketFrame(corrupted.closeStatus(), String.valueOf(corrupted.getMessage()));
            }
            return problem instanceof TooLongFrameException
                    ? new CloseWebSocketFrame(
                            WebSocketCloseStatus.MESSAGE_TOO_BIG, String.valueOf(problem.getMessage()))
                    : new CloseWebSocketFrame(
                            WebSocketCloseStatus.PROTOCOL_ERROR,
                            "compressed message is corrupt or larger than max_payload");
        }

        /** The close frame for a close reason; null if the connection is closed without one. */
        static @Nullable CloseWebSocketFrame of(CloseReason reason) {
            WebSocketCloseStatus status = switch (reason) {
                // the client is not reading, or its data cannot be parsed
                case SLOW_CONSUMER_PENDING_BYTES,
                        SLOW_CONSUMER_WRITE_DEADLINE,
                        WRITE_ERROR,
                        READ_ERROR,
                        TLS_HANDSHAKE_ERROR -> null;
                case CLIENT_CLOSED -> WebSocketCloseStatus.NORMAL_CLOSURE;
                case SERVER_SHUTDOWN, STALE_CONNECTION -> WebSocketCloseStatus.ENDPOINT_UNAVAILABLE;
                case PARSE_ERROR, PROTOCOL_VIOLATION, BAD_CLIENT_PROTOCOL_VERSION ->
                    WebSocketCloseStatus.PROTOCOL_ERROR;
                case AUTHENTICATION_TIMEOUT,
                        AUTHENTICATION_FAILURE,
                        AUTHENTICATION_EXPIRED,
                        CREDENTIALS_REVOKED,
                        MAX_CONNECTIONS_EXCEEDED,
                        MAX_ACCOUNT_CONNECTIONS_EXCEEDED,
                        MAX_CONTROL_LINE_EXCEEDED,
                        MAX_SUBSCRIPTIONS_EXCEEDED,
                        MISSING_ACCOUNT -> WebSocketCloseStatus.POLICY_VIOLATION;
                case MAX_PAYLOAD_EXCEEDED -> WebSocketCloseStatus.MESSAGE_TOO_BIG;
                default -> WebSocketCloseStatus.INTERNAL_SERVER_ERROR;
            };
            return status == null ? null : new CloseWebSocketFrame(status, reason.text());
        }
    }
}
