package dev.natsbroker.broker.link;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The bytes on their way to one client: chunks that wait here, and a bounded part of them that the socket's buffer has already
 * taken. Owned by the connection's event loop; {@link #pendingBytes()} and {@link #heldBytes()} may be read by any thread.
 */
final class OutboundQueue {
    private @Nullable Chunk first;
    private @Nullable Chunk last;
    private long queuedBytes;
    /** Bytes that the socket has taken over the connection's life, for the write deadline. */
    private long handedBytes;

    private volatile long pendingBytes;
    /** The memory of all that waits; chunks need not be full. */
    private volatile long heldBytes;

    private long queuedCapacity;
    private final OutboundLink link;
    private final LoopContext loop;

    /** The queue of {@code link}. */
    OutboundQueue(OutboundLink link, LoopContext loop) {
        this.link = link;
        this.loop = loop;
    }

    /** Appends chunks, which from now on belong to this queue. */
    void enqueue(@Nullable Chunk chunks, long bytes) {
        if (chunks == null) {
            return;
        }
        queuedBytes += bytes;
        Chunk tail = last;
        if (tail != null && chunks.next == null && tail.space() >= chunks.length()) {
            tail.append(chunks); // what waits in small pieces would take many times its size
            return;
        }
        if (tail == null) {
            first = chunks;
        } else {
            tail.next = chunks;
        }
        Chunk end = chunks;
        queuedCapacity += end.capacity();
        for (Chunk next = end.next; next != null; next = end.next) {
            end = next;
            queuedCapacity += end.capacity();
        }
        last = end;
    }

    /** The same for chunks with {@linkplain Gaps gaps}: only what the socket does not take at once is copied and appended. */
    void writeOrEnqueue(@Nullable Chunk chunks, long bytes, ChannelHandlerContext context) {
        boolean isIdle = first == null && socketPendingBytes(context.channel()) == 0;
        long sent = isIdle ? loop.gatheringWrites().write(chunks, context) : 0;
        handedBytes += sent;
        Chunk rest = dropSent(chunks, sent);
        for (Chunk chunk = rest; chunk != null; chunk = chunk.next) {
            chunk.fillGaps();
        }
        enqueue(rest, bytes - sent);
    }

    /** Returns what follows the first {@code sent} bytes. */
    private @Nullable Chunk dropSent(@Nullable Chunk chunks, long sent) {
        Chunk chunk = chunks;
        long left = sent;
        while (chunk != null && left >= chunk.length()) {
            left -= chunk.length();
            Chunk next = chunk.next;
            chunk.next = null;
            chunk.forgetGaps();
            loop.spareChunks().takeBack(chunk);
            chunk = next;
        }
        if (chunk != null && left > 0) {
            chunk.dropFirst((int) left);
        }
        return chunk;
    }

    /** Writes as much as the socket takes. */
    void flush(ChannelHandlerContext context) {
        Channel channel = context.channel();
        for (Chunk chunk = first; chunk != null && channel.isWritable(); chunk = first) {
            writeFrom(chunk, context);
        }
        updatePending(channel);
    }

    /** Stays below the channel's water mark if it can: crossing that costs two events, and the chunks are not reused. */
    private void writeFrom(Chunk head, ChannelHandlerContext context) {
        Chunk written = null;
        Chunk chunk = head;
        do {
            removeFirst(chunk);
            chunk.next = written;
            written = chunk;
            context.write(chunk.lend(), context.voidPromise());
            chunk = first;
        } while (chunk != null && chunk.length() < context.channel().bytesBeforeUnwritable());
        context.flush();
        loop.spareChunks().takeBack(written);
    }

    /**
     * Writes everything, whether or not the socket's buffer has room: for a connection that ends after it.
     *
     * <p>This must go on without a pause. Once a client has closed its side, a pause between two writes leaves the socket
     * nothing to wait for; Netty 4.2.17 then takes it out of epoll for good, and the next write that has to wait fails.
     */
    void flushAll(ChannelHandlerContext context) {
        context.channel().config().setWriteSpinCount(Integer.MAX_VALUE);
        for (Chunk chunk = first; chunk != null; chunk = first) {
            removeFirst(chunk);
            context.write(chunk.take(), context.voidPromise());
        }
        context.flush();
        updatePending(context.channel());
    }

    private void removeFirst(Chunk chunk) {
        first = chunk.next;
        last = first == null ? null : last;
        queuedBytes -= chunk.length();
        queuedCapacity -= chunk.capacity();
        handedBytes += chunk.length();
    }

    private void updatePending(Channel channel) {
        long inSocket = socketPendingBytes(channel);
        long pending = queuedBytes + inSocket;
        if (pending != pendingBytes) {
            pendingBytes = pending;
            hold(queuedCapacity + inSocket);
        }
    }

    private void hold(long bytes) {
        long before = heldBytes;
        heldBytes = bytes;
        loop.outboundMemory().changed(link, before, bytes);
    }

    /** The memory in which bytes wait. Any thread may ask; others than the owner see a recent value. */
    long heldBytes() {
        return heldBytes;
    }

    private static long socketPendingBytes(Channel channel) {
        ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
        return buffer == null ? 0 : buffer.totalPendingWriteBytes();
    }

    /** How many bytes the socket has really sent, over the connection's life. */
    long sentBytes(Channel channel) {
        return handedBytes - socketPendingBytes(channel);
    }

    /** Bytes that wait, here and in the socket's buffer. Any thread may ask; others than the owner see a recent value. */
    long pendingBytes() {
        return pendingBytes;
    }

    /** Drops everything that waits here. */
    void discard() {
        Chunk.release(first);
        first = null;
        last = null;
        queuedBytes = 0;
        queuedCapacity = 0;
        pendingBytes = 0;
        hold(0);
    }
}
