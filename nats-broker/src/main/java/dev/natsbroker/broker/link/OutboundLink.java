package dev.natsbroker.broker.link;

import dev.natsbroker.broker.message.BatchedOutput;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.PerThreadSlots;
import io.netty.channel.ChannelHandlerContext;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The way out to one peer, a client or another server: what publishing threads have staged for it, what waits for its socket, and what
 * happens when it does not read. What the bytes mean is its owner's business.
 *
 * <p>A message goes out like this: {@link #staging} → {@link #hasSpace} → {@link #begin} → the owner writes it → {@link #flush} at the end of
 * the batch.
 *
 * <p>Owned by its event loop. Other threads that publish call the methods that take a {@link DeliveryBatch}; these touch only what belongs
 * to the calling thread.
 */
public final class OutboundLink implements BatchedOutput {
    /** Pauses of a publisher from this on are news for operators. */
    public static final long LONG_STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final LoopContext loop;
    private final OutboundQueue queue;
    private final Staging staged;
    private final PerThreadSlots<Staging> remote;
    private final Backlog backlog;
    private volatile LinkLimits limits;
    private @Nullable Announcements announcements;
    private @Nullable ChannelHandlerContext context;
    private long messages;
    private long messageBytes;

    /** A link on {@code loop}; of no use before {@link #attach}. */
    OutboundLink(LoopContext loop, LinkOwner owner, LinkLimits limits) {
        this.loop = loop;
        this.limits = limits;
        this.queue = new OutboundQueue(this, loop);
        this.staged = new Staging(loop.spareChunks()::take, loop.currentRead());
        this.remote = new PerThreadSlots<>(loop::newStaging);
        this.backlog = new Backlog(this, owner, queue);
    }

    /** The owner stands in the socket's pipeline now. */
    void attach(ChannelHandlerContext added) {
        this.context = added;
    }

    /** Where the owner stands in the socket's pipeline. */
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

    LinkLimits limits() {
        return limits;
    }

    /** The loop that owns the link. */
    public LoopContext loop() {
        return loop;
    }

    /** Has {@code added} sent before the messages that follow them. */
    public void announce(Announcements added) {
        this.announcements = added;
    }

    // ---- what publishing threads do ----

    /** Where the thread of {@code batch} puts what it has for the peer. */
    public Staging staging(DeliveryBatch batch) {
        return batch == loop.batch() ? staged : remote.at(batch.index());
    }

    /** Whether the peer may get more; asks the publisher to pause if the peer is slow, and ends the connection if it is too slow. */
    public boolean hasSpace(Staging target, DeliveryBatch batch) {
        return backlog.hasSpace(target.bytes(), batch);
    }

    /** Something is about to be written to {@code target}. */
    public void begin(Staging target, DeliveryBatch batch) {
        if (target.isEmpty()) {
            if (target == staged) {
                batch.touch(this);
            } else {
                batch.touchElsewhere(this);
            }
        }
    }

    /** There was no memory for a message to this peer. It would miss it without a word, so the connection ends. */
    public void outOfMemory() {
        backlog.outOfMemory();
    }

    @Override
    public boolean keepsUp(DeliveryBatch batch) {
        return backlog.isShort(staging(batch).bytes());
    }

    @Override
    public void flush(DeliveryBatch batch) {
        if (batch != loop.batch()) {
            loop.publishingThreads().crossLoop(batch.index()).add(this, remote.at(batch.index()));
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

    // ---- what the loop does ----

    /** Where the loop itself puts what it has for the peer. */
    public Staging staged() {
        begin(staged, loop.batch());
        return staged;
    }

    /** Takes what another thread has staged. */
    void take(@Nullable Chunk chunks, long bytes, long takenMessages, long takenMessageBytes) {
        enqueueAnnouncements();
        count(takenMessages, takenMessageBytes);
        queue.enqueue(chunks, bytes);
        flushQueue();
    }

    /** Sends what was announced, although there may be no message. */
    public void flushAnnouncements() {
        enqueueAnnouncements();
        flushQueue();
    }

    /** For what one thread has for the peer. */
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

    /** Writes what the socket takes. */
    public void flushQueue() {
        if (isClosed()) {
            queue.discard();
            return;
        }
        queue.flush(context());
        backlog.flushed();
    }

    /** Writes what the socket takes; returns how many bytes still wait, 0 for a closed connection. */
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

    /** Bytes that the socket has sent over the connection's life. */
    long sentBytes() {
        return queue.sentBytes(context().channel());
    }

    // ---- the end ----

    /** Sends what is staged and what waits, then closes the socket. */
    public void closeAfterLast() {
        flush(loop.batch());
        context().channel().config().setAutoRead(false);
        new LastFlush(context(), queue).start();
    }

    /** Drops what is staged and what waits. */
    public void discard() {
        staged.discard();
        queue.discard();
    }

    // ---- figures; any thread may ask ----

    Backlog backlog() {
        return backlog;
    }

    /** The memory in which bytes wait for the peer. */
    long heldBytes() {
        return queue.heldBytes();
    }

    /** Bytes that wait for the peer. */
    public long pendingBytes() {
        return queue.pendingBytes();
    }

    /** How much a sender that can wait may add now; the other half of {@code max_pending} is left to those that cannot. */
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
}
