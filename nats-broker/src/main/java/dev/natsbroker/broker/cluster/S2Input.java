package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.s2.S2Chunk;
import dev.natsbroker.broker.s2.S2Exception;
import dev.natsbroker.broker.s2.S2Frame;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.TooLongFrameException;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * Decompresses the input of a connection. A few bytes can stand for megabytes, so it pauses between chunks while the connection has turned
 * reading off, and the socket is not read until it has caught up. An idle connection holds no buffer. Owned by the connection's event loop.
 */
final class S2Input extends ChannelDuplexHandler {
    /** After this much output, the other connections of the loop are served. */
    private static final int TURN_BYTES = 2 << 20;

    private static final int BEFORE_LOGIN_MAX = 256 << 10;

    private final Executor nextTurn;
    private final BooleanSupplier isLoggedIn;
    /** A copy of the input, because a read may be in the loop's shared buffer. */
    private ByteBuf pending = Unpooled.EMPTY_BUFFER;

    private int leftBeforeLogin = BEFORE_LOGIN_MAX;
    private boolean hasBegun;
    private boolean isPaused;
    private boolean isEndPending;
    private boolean isDiscarding;

    /** @param nextTurn runs a task on the loop, after it has polled its sockets */
    S2Input(Executor nextTurn, BooleanSupplier isLoggedIn) {
        this.nextTurn = nextTurn;
        this.isLoggedIn = isLoggedIn;
    }

    @Override
    public void channelRead(ChannelHandlerContext channel, Object received) {
        ByteBuf bytes = (ByteBuf) received;
        if (isDiscarding || !bytes.isReadable()) {
            bytes.release();
        } else if (isPlain(bytes)) {
            channel.fireChannelRead(bytes);
        } else {
            append(channel, bytes);
            decode(channel);
        }
    }

    /** A server that rejects this one sends its error without having begun to compress. */
    private boolean isPlain(ByteBuf bytes) {
        return !hasBegun && !pending.isReadable() && bytes.getUnsignedByte(bytes.readerIndex()) != S2Frame.STREAM_ID;
    }

    private void append(ChannelHandlerContext channel, ByteBuf bytes) {
        try {
            pending = pending.isReadable()
                    ? pending.discardReadBytes()
                    : channel.alloc().heapBuffer(bytes.readableBytes());
            pending.writeBytes(bytes);
        } finally {
            bytes.release();
        }
    }

    private void decode(ChannelHandlerContext channel) {
        ChannelConfig config = channel.channel().config();
        try {
            int left = TURN_BYTES;
            while (left > 0 && config.isAutoRead() && hasChunk()) {
                left -= passChunks(channel);
            }
            isPaused = hasChunk();
        } catch (S2Exception | TooLongFrameException e) {
            discard();
            channel.fireExceptionCaught(e);
        }
        if (isPaused && config.isAutoRead()) {
            config.setAutoRead(false);
            nextTurn.execute(() -> config.setAutoRead(true));
        }
    }

    /** Passes small chunks on together, because each buffer costs a write to every receiver. Returns the number of bytes. */
    private int passChunks(ChannelHandlerContext channel) {
        ByteBuf plain = channel.alloc()
                .heapBuffer(Math.max(nextSize(), Math.min(pending.readableBytes(), LoopContext.READ_SIZE)));
        try {
            do {
                unpackChunk(plain);
            } while (isLoggedIn.getAsBoolean()
                    && hasChunk()
                    && plain.readableBytes() + nextSize() <= LoopContext.READ_SIZE);
            return plain.readableBytes();
        } finally {
            // The chunks before a corrupt one count, also if they came in the same read.
            if (plain.isReadable()) {
                channel.fireChannelRead(plain);
            } else {
                plain.release();
            }
        }
    }

    private void unpackChunk(ByteBuf plain) {
        int size = nextSize();
        plain.ensureWritable(size);
        S2Chunk.unpack(pending.array(), position(), plain.array(), plain.arrayOffset() + plain.writerIndex());
        plain.writerIndex(plain.writerIndex() + size);
        pending.skipBytes(nextLength());
        hasBegun = true;
        leftBeforeLogin = Math.max(0, leftBeforeLogin - size);
        if (!pending.isReadable()) {
            releasePending();
        }
    }

    private boolean hasChunk() {
        return pending.readableBytes() >= S2Frame.HEADER_LENGTH && pending.readableBytes() >= nextLength();
    }

    private int nextLength() {
        return allowed(S2Chunk.length(pending.array(), position(), !hasBegun));
    }

    private int nextSize() {
        return allowed(S2Chunk.size(pending.array(), position()));
    }

    private int allowed(int bytes) {
        if (bytes > leftBeforeLogin && !isLoggedIn.getAsBoolean()) {
            throw new TooLongFrameException("more than " + BEFORE_LOGIN_MAX + " bytes before authentication");
        }
        return bytes;
    }

    private int position() {
        return pending.arrayOffset() + pending.readerIndex();
    }

    /** Called when reading is turned on again. */
    @Override
    public void read(ChannelHandlerContext channel) {
        if (!isPaused) {
            channel.read();
        } else if (channel.channel().config().isAutoRead()) {
            nextTurn.execute(() -> resume(channel));
        }
    }

    private void resume(ChannelHandlerContext channel) {
        decode(channel);
        channel.fireChannelReadComplete();
        if (isPaused) {
            return;
        }
        if (isEndPending) {
            isEndPending = false;
            channel.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        } else if (channel.channel().config().isAutoRead()) {
            channel.read();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext channel, Object event) {
        if (isPaused && event instanceof ChannelInputShutdownEvent) {
            isEndPending = true;
        } else {
            channel.fireUserEventTriggered(event);
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext channel) {
        discard();
    }

    private void discard() {
        isDiscarding = true;
        isPaused = false;
        releasePending();
    }

    private void releasePending() {
        pending.release();
        pending = Unpooled.EMPTY_BUFFER;
    }
}
