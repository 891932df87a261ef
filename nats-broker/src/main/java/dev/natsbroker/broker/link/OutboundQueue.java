package dev.natsbroker.broker.link;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * The pending bytes of one client: the chunks queued here, and a bounded amount that was already passed to the socket's buffer. Owned by the
 * connection's event loop; {@link #pendingBytes()} and {@link #heldBytes()} may be read by any thread.
 */
final class OutboundQueue {
    private static final AtomicLongFieldUpdater<OutboundQueue> IN_TRANSIT =
            AtomicLongFieldUpdater.newUpdater(OutboundQueue.class, "inTransitBytes");

    private @Nullable Chunk first;
    private @Nullable Chunk last;
    private long queuedBytes;
    /** The bytes passed to the socket over the connection's lifetime, for the write deadline. */
    private long handedBytes;

    private volatile long pendingBytes;
    /** The memory that all pending bytes occupy; chunks need not be full. */
    private volatile long heldBytes;

    private volatile long inTransitBytes;
    private volatile long writtenBytes;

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
            tail.append(chunks); // many small chunks would occupy many times their content
            loop.spareChunks().takeBack(chunks);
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

    /** Writes or appends chunks with {@linkplain Gaps gaps}: only the bytes that the socket does not accept immediately are copied and queued. */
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

    /** Returns the chunks after the first {@code sent} bytes. */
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

    /** Writes as much as the socket accepts. */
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
     * Writes everything, whether or not the socket's buffer has space, for a connection that is closed afterward.
     *
     * <p>The writes must not be interrupted. Once a client has closed its side, a pause between two writes leaves the socket nothing to wait
     * for; Netty 4.2.17 then removes it from epoll permanently, and the next write that has to wait fails.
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
            writtenBytes = handedBytes;
            pendingBytes = pending;
            hold(queuedCapacity + inSocket);
        }
    }

    private void hold(long bytes) {
        long before = heldBytes;
        heldBytes = bytes;
        loop.outboundMemory().changed(link, before, bytes);
    }

    /** The memory that the pending bytes occupy. Any thread; other threads may see a slightly stale value. */
    long heldBytes() {
        return heldBytes;
    }

    private static long socketPendingBytes(Channel channel) {
        ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
        return buffer == null ? 0 : buffer.totalPendingWriteBytes();
    }

    /** Whether the socket has sent everything. */
    boolean isDrained(Channel channel) {
        return first == null && socketPendingBytes(channel) == 0;
    }

    /** The bytes that the socket has actually sent over the connection's lifetime. */
    long sentBytes(Channel channel) {
        return handedBytes - socketPendingBytes(channel);
    }

    /** The bytes pending here and in the socket's buffer. Any thread; other threads may see a slightly stale value. */
    long pendingBytes() {
        return pendingBytes;
    }

    /** The bytes that were passed to the socket when the pending bytes last changed. Any thread. */
    long writtenBytes() {
        return writtenBytes;
    }

    /** The bytes that other threads have flushed, and that the loop has not taken yet. Any thread. */
    long inTransitBytes() {
        return inTransitBytes;
    }

    /** Any thread. */
    void addInTransit(long bytes) {
        IN_TRANSIT.addAndGet(this, bytes);
    }

    /** Discards all queued chunks. */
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
