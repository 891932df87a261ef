package dev.natsbroker.broker.link;

import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.LinkBacklog;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.Durations;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * Monitors the pending bytes of one peer: publishers are stalled as they grow, and the connection is closed beyond {@code max_pending}, when
 * they make no progress for {@code write_deadline}, or when memory runs low. A link to another server is not closed at {@code max_pending},
 * because it carries the messages of many clients: {@link WaitRule} decides who waits for it.
 *
 * <p>Owned by the link's event loop, except for {@link #hasSpace}, {@link #roomForReader}, {@link #outOfMemory} and what {@link WaitRule} reads.
 */
final class Backlog implements LinkBacklog {
    /** A peer with more pending bytes than this stalls its publishers briefly, so that queues stay in the CPU cache. */
    static final long SOFT_PENDING = 4L << 20;

    /** With fewer bytes than this, a link to a server is not worth a look at the memory. */
    private static final long HEALTHY_PENDING = 64L << 10;

    private static final long AMPLE_MAX_PENDING = 32L * ReadSize.BYTES_MAX;
    static final long SOFT_STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final AtomicReferenceFieldUpdater<Backlog, @Nullable WaitingReaders> READERS =
            AtomicReferenceFieldUpdater.newUpdater(Backlog.class, WaitingReaders.class, "readers");

    private final OutboundLink link;
    private final LinkOwner owner;
    private final OutboundQueue queue;
    private final OutboundMemory memory;
    private final BrokerClock clock;
    private volatile LinkRole role = LinkRole.CLIENT;
    private volatile @Nullable PauseWatch pause;
    private volatile boolean hasEnded;

    /** Null until a reader of a stream waits, which it never does for most connections. */
    private volatile @Nullable WaitingReaders readers;

    private long sentBytesAtProgress;
    private long progressNanos;
    private boolean isDeadlineArmed;
    private long sentBytesWhenArmed;

    Backlog(OutboundLink link, LinkOwner owner, OutboundQueue queue, BrokerClock clock) {
        this.link = link;
        this.owner = owner;
        this.queue = queue;
        this.memory = link.loop().outboundMemory();
        this.clock = clock;
    }

    /** The peer has logged in as a server. Until then it has the limits of a client. */
    void leadToServer(LinkRole serverRole) {
        long held = queue.heldBytes();
        memory.changed(link, held, 0);
        pause = new PauseWatch(this, link.loop(), owner, clock);
        role = serverRole;
        memory.changed(link, 0, held);
    }

    boolean leadsToServer() {
        return role != LinkRole.CLIENT;
    }

    /** The connection accepts no more messages, so nobody has to wait for it. */
    void end() {
        hasEnded = true;
        wakeReaders();
    }

    boolean hasEnded() {
        return hasEnded;
    }

    LinkRole role() {
        return role;
    }

    /** Only a link to a server has one. */
    PauseWatch pause() {
        return Objects.requireNonNull(pause);
    }

    OutboundMemory memory() {
        return memory;
    }

    boolean isBlocked() {
        return link.isBlocked();
    }

    long pendingBytes() {
        return queue.pendingBytes();
    }

    long inTransitBytes() {
        return queue.inTransitBytes();
    }

    long heldBytes() {
        return queue.heldBytes();
    }

    long maxPending() {
        return link.limits().maxPending();
    }

    @Override
    public boolean isFull() {
        return WaitRule.isFull(this, 0);
    }

    @Override
    public boolean isOverfull() {
        return WaitRule.isOverfull(this);
    }

    /**
     * Whether a publisher may add more to {@code stagedBytes}; on the publisher's thread. Bytes that wait for a busy loop slow the publisher down too,
     * but do not make the peer a slow consumer.
     */
    boolean hasSpace(long stagedBytes, DeliveryBatch batch) {
        long pending = queue.pendingBytes() + stagedBytes;
        long expected = pending + queue.inTransitBytes();
        LinkLimits limits = link.limits();
        if (expected >= HEALTHY_PENDING && leadsToServer()) {
            return WaitRule.admits(this, stagedBytes, batch);
        }
        if (expected < SOFT_PENDING && (expected <= limits.maxPending() || leadsToServer())) {
            return true;
        }
        if (pending > limits.maxPending()) {
            link.loop().run(this::cutOff);
            return false;
        }
        long nearlyFull = limits.maxPending() / 4 * 3;
        if (!limits.stallFastProducers()) {
            return pending < SOFT_PENDING || pending <= nearlyFull;
        }
        batch.askToStall(expected > nearlyFull ? OutboundLink.LONG_STALL_NANOS : SOFT_STALL_NANOS);
        return true;
    }

    /** See {@link OutboundLink#roomForReader}; on the reader's thread. */
    long roomForReader(long stagedBytes, @Nullable Runnable onRoom) {
        if (onRoom != null && WaitRule.roomForReader(this, stagedBytes) <= 0) {
            waitingReaders().add(onRoom);
        }
        // Read again after the registration: a flush in between has woken nobody.
        return WaitRule.roomForReader(this, stagedBytes);
    }

    private WaitingReaders waitingReaders() {
        if (readers == null) {
            READERS.compareAndSet(this, null, new WaitingReaders());
        }
        return Objects.requireNonNull(readers);
    }

    private void wakeReaders() {
        WaitingReaders waiting = readers;
        if (waiting != null) {
            waiting.wakeIfDue(this);
        }
    }

    /** See {@link WaitingReaders#bytesOfOthers}. */
    long bytesOfOthers() {
        WaitingReaders waiting = readers;
        return waiting == null ? 0 : waiting.bytesOfOthers();
    }

    /** On the event loop. */
    long sentBytes() {
        return link.sentBytes();
    }

    /** Whether the peer is so far from its limits that the largest reads of many publishers cannot reach them. */
    boolean isShort(long stagedBytes) {
        return queue.pendingBytes() + queue.inTransitBytes() + stagedBytes < SOFT_PENDING / 2
                && link.limits().maxPending() >= AMPLE_MAX_PENDING;
    }

    /** Checks the backlog after a flush. */
    void flushed() {
        wakeReaders();
        long pending = queue.pendingBytes();
        if (pending > link.limits().maxPending() && !leadsToServer()) {
            cutOff(); // responses count too: a client may send PINGs without reading
        } else if (pending > 0) {
            noteProgress();
            armDeadline(link.limits().writeDeadlineNanos());
            if (memory.isScarce()) {
                memory.relieve();
            }
        }
    }

    private void noteProgress() {
        if (leadsToServer() && link.sentBytes() != sentBytesAtProgress) {
            sentBytesAtProgress = link.sentBytes();
            progressNanos = clock.nanoTime();
        }
    }

    /** Schedules a check at the deadline; called when bytes are pending. */
    private void armDeadline(long delayNanos) {
        if (!isDeadlineArmed) {
            isDeadlineArmed = true;
            sentBytesWhenArmed = link.sentBytes();
            link.loop().timers().after(delayNanos, this::checkDeadline);
        }
    }

    private void checkDeadline() {
        isDeadlineArmed = false;
        LinkLimits limits = link.limits();
        long pending = link.flushAndCountPending();
        if (pending == 0) {
            return;
        }
        if (link.sentBytes() != sentBytesWhenArmed || !limits.closeAtWriteDeadline()) {
            noteProgress();
            // Senders wait for a full link, so its deadline runs from its last progress, not from this check.
            long idleNanos = leadsToServer() && isFull() ? clock.nanoTime() - progressNanos : 0;
            armDeadline(Math.max(0, limits.writeDeadlineNanos() - idleNanos));
            return;
        }
        owner.slowConsumer(
                CloseReason.SLOW_CONSUMER_WRITE_DEADLINE,
                "WriteDeadline of " + Durations.text(limits.writeDeadlineNanos()) + " exceeded with 1 chunks of "
                        + pending + " total bytes.");
    }

    /** Handles an allocation failure for a message to this peer. Any thread. */
    void outOfMemory() {
        memory.relieve();
        link.loop().tryExecute(this::cutOffForMemory);
    }

    private void cutOff() {
        owner.slowConsumer(
                CloseReason.SLOW_CONSUMER_PENDING_BYTES,
                "MaxPending of " + link.limits().maxPending() + " Exceeded");
    }

    void cutOffForMemory() {
        owner.slowConsumer(
                CloseReason.SLOW_CONSUMER_PENDING_BYTES,
                queue.pendingBytes() + " bytes are pending, and the outbound memory for all "
                        + (leadsToServer() ? "connections" : "clients") + " is exhausted");
    }
}
