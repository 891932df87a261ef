package dev.natsbroker.broker.link;

import dev.natsbroker.broker.message.BatchedOutput;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.PerThreadSlots;
import dev.natsbroker.broker.runtime.BrokerClock;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The outbound side of a connection to a client or another server: the bytes that publishing threads have staged, the bytes pending for the
 * socket, and slow consumer handling. The owner defines what the bytes mean.
 *
 * <p>A message is sent as follows: {@link #staging} → {@link #hasSpace} → {@link #begin} → the owner writes it → {@link #flush} at the end of
 * the batch.
 *
 * <p>Owned by its event loop. Other threads that publish call the methods that take a {@link DeliveryBatch}; these touch only what belongs to
 * the calling thread.
 */
public final class OutboundLink implements BatchedOutput {
    /** Publisher stalls of at least this length are reported to operators. */
    public static final long LONG_STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final LoopContext loop;
    private final LinkOwner owner;
    private final OutboundQueue queue;
    private final Staging staged;
    private final PerThreadSlots<Staging> remote;
    private final Backlog backlog;
    private volatile LinkLimits limits;
    private @Nullable Announcements announcements;
    private @Nullable ChannelHandlerContext context;
    /** These stay in transit until they count as pending, or senders would see room on a full link while it writes. */
    private long takenBytes;

    private long messages;
    private long messageBytes;

    /** Creates a link on {@code loop}; it is unusable until {@link #attach} is called. */
    OutboundLink(LoopContext loop, LinkOwner owner, LinkLimits limits, BrokerClock clock) {
        this.loop = loop;
        this.owner = owner;
        this.limits = limits;
        this.queue = new OutboundQueue(this, loop);
        this.staged = new Staging(loop.spareChunks()::take, loop.currentRead());
        this.remote = new PerThreadSlots<>(loop::newStaging);
        this.backlog = new Backlog(this, owner, queue, clock);
    }

    /** Attaches the link once its owner has been added to the channel's pipeline. */
    void attach(ChannelHandlerContext added) {
        this.context = added;
    }

    /** The owner's context in the channel's pipeline. */
    public ChannelHandlerContext context() {
        ChannelHandlerContext added = context;
        if (added == null) {
            throw new IllegalStateException("The connection is not in a pipeline yet");
        }
        return added;
    }

    /** Replaces the limits. */
    public void limits(LinkLimits newLimits) {
        this.limits = newLimits;
    }

    /** The peer has logged in as a server, so it is not closed at {@code max_pending}. */
    public void leadToServer(LinkRole role) {
        backlog.leadToServer(role);
    }

    LinkLimits limits() {
        return limits;
    }

    /** The loop that owns the link. */
    public LoopContext loop() {
        return loop;
    }

    /** Registers {@code added}, whose lines are sent ahead of later messages. */
    public void announce(Announcements added) {
        this.announcements = added;
    }

    // ---- called by publishing threads ----

    /** The staging buffer of the thread of {@code batch} for this peer. */
    public Staging staging(DeliveryBatch batch) {
        return batch == loop.batch() ? staged : remote.at(batch.index());
    }

    /** Whether the peer can accept more; stalls the publisher if the peer is slow, and closes the connection if it is too slow. */
    public boolean hasSpace(Staging target, DeliveryBatch batch) {
        return backlog.hasSpace(target.bytes(), batch);
    }

    /** The size of the largest pack that leaves the peer far from being a slow consumer; a slow peer stalls the publisher as usual. */
    public int packSpace(DeliveryBatch batch) {
        Staging target = staging(batch);
        long space = Math.min(spaceBytes() - target.bytes(), Integer.MAX_VALUE);
        return space > 0 && hasSpace(target, batch) ? (int) space : 0;
    }

    /** See {@link dev.natsbroker.broker.message.MessageSink#room}. */
    public long roomForReader(DeliveryBatch batch, @Nullable Runnable onRoom) {
        return backlog.roomForReader(staging(batch).bytes(), onRoom);
    }

    /** Must be called before writing to {@code target}. */
    public void begin(Staging target, DeliveryBatch batch) {
        if (target.isEmpty()) {
            if (target == staged) {
                batch.touch(this);
            } else {
                batch.touchElsewhere(this);
            }
        }
    }

    /**
     * Handles an allocation failure for a message to this peer. The connection is closed, since the peer would otherwise miss the message
     * silently.
     */
    public void outOfMemory() {
        backlog.outOfMemory();
    }

    /** The same if the JVM has run out of memory, which the health check then reports. */
    public void outOfMemory(OutOfMemoryError error) {
        owner.caught(error);
        outOfMemory();
    }

    @Override
    public boolean keepsUp(DeliveryBatch batch) {
        return backlog.isShort(staging(batch).bytes());
    }

    @Override
    public void flush(DeliveryBatch batch) {
        if (batch != loop.batch()) {
            Staging ofThread = remote.at(batch.index());
            ofThread.countNow();
            loop.publishingThreads().crossLoop(batch.index()).add(this, ofThread, batch.gate());
            return;
        }
        enqueueAnnouncements();
        count(staged.messages(), staged.messageBytes());
        long bytes = staged.bytes();
        if (staged.hasGaps()) {
            queue.writeOrEnqueue(staged.takeChunks(), bytes, context());
        } else {
            queue.enqueue(staged.takeChunks(), bytes);
        }
        flushQueue();
    }

    /** Counts bytes that the calling thread has queued for the link's loop. */
    void expect(long bytes) {
        queue.addInTransit(bytes);
    }

    // ---- called by the loop ----

    /** The loop's own staging buffer for this peer. */
    public Staging staged() {
        begin(staged, loop.batch());
        return staged;
    }

    /** Accepts the chunks that another thread has staged; {@link #flushQueue} writes them. */
    void take(@Nullable Chunk chunks, long bytes, long takenMessages, long takenMessageBytes) {
        enqueueAnnouncements();
        count(takenMessages, takenMessageBytes);
        queue.enqueue(chunks, bytes);
        if (backlog.leadsToServer()) {
            takenBytes += bytes;
        } else {
            queue.addInTransit(-bytes);
        }
    }

    /** Sends the pending announcements, even if there is no message. */
    public void flushAnnouncements() {
        enqueueAnnouncements();
        flushQueue();
    }

    /** Creates a staging buffer for one thread's output to this peer. */
    public Staging newStaging() {
        return loop.newStaging();
    }

    private void enqueueAnnouncements() {
        Announcements waiting = announcements;
        if (waiting != null) {
            Staging lines = waiting.take();
            if (!lines.isEmpty()) {
                long bytes = lines.bytes();
                queue.enqueue(lines.takeChunks(), bytes);
            }
        }
    }

    private void count(long sent, long sentBytes) {
        messages += sent;
        messageBytes += sentBytes;
        loop.counters().outMessages += sent;
        loop.counters().outBytes += sentBytes;
    }

    /** Writes as much as the socket accepts. */
    public void flushQueue() {
        if (isClosed()) {
            queue.discard();
            return;
        }
        queue.flush(context());
        if (takenBytes > 0) {
            queue.addInTransit(-takenBytes);
            takenBytes = 0;
        }
        backlog.flushed();
    }

    /** Writes as much as the socket accepts; returns the number of bytes still pending, 0 for a closed connection. */
    long flushAndCountPending() {
        if (isClosed()) {
            return 0;
        }
        queue.flush(context());
        return queue.pendingBytes();
    }

    private boolean isClosed() {
        return !context().channel().isActive();
    }

    /** Bytes that the socket has sent over the connection's lifetime. */
    long sentBytes() {
        return queue.sentBytes(context().channel());
    }

    // ---- closing ----

    /** Sends the staged and pending bytes, then closes the socket. */
    public void closeAfterLast() {
        backlog.end();
        loop.crossLoop()
                .receive(); // publishers on other loops may already have a PONG for messages that are still queued
        flush(loop.batch());
        context().channel().config().setAutoRead(false);
        new LastFlush(context(), queue).start();
    }

    /** Discards the staged and pending bytes. */
    public void discard() {
        backlog.end();
        staged.discard();
        queue.discard();
    }

    // ---- statistics; any thread ----

    /** For how many seconds senders have been waiting for this link; 0 unless that is long. */
    public long pausedSeconds() {
        return backlog.leadsToServer() ? backlog.pause().seconds() : 0;
    }

    Backlog backlog() {
        return backlog;
    }

    /** The memory that the pending bytes occupy. */
    long heldBytes() {
        return queue.heldBytes();
    }

    /** The number of pending bytes. */
    public long pendingBytes() {
        return queue.pendingBytes();
    }

    /** Whether the socket accepts nothing more. Otherwise {@link #pendingBytes} may include bytes that it has sent since the last flush. */
    public boolean isBlocked() {
        return !context().channel().isWritable();
    }

    /** The bytes that have left the queue over the connection's lifetime; up to date while the link is blocked. */
    public long writtenBytes() {
        return queue.writtenBytes();
    }

    /** How many bytes a sender that can wait may add now; half of {@code max_pending} is reserved for senders that cannot. */
    public long spaceBytes() {
        return limits.maxPending() / 2 - queue.pendingBytes();
    }

    /** The number of messages sent. */
    public long messages() {
        return messages;
    }

    /** The bytes of headers and payload of these messages. */
    public long messageBytes() {
        return messageBytes;
    }

    /**
     * Closes a connection that may still have pending bytes: the socket is closed after the last byte, or when writing makes no progress for a
     * while. Owned by the connection's event loop.
     */
    private static final class LastFlush {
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
            Future<?> next =
                    channel.eventLoop().schedule(() -> closeUnlessMore(sent), TIMEOUT_SECONDS, TimeUnit.SECONDS);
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
}
