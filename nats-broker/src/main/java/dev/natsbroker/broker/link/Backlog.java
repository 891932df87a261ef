package dev.natsbroker.broker.link;

import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.runtime.Durations;
import java.util.concurrent.TimeUnit;

/**
 * Monitors the pending bytes of one peer: publishers are stalled as they grow, and the connection is closed beyond {@code max_pending}, when
 * they make no progress for {@code write_deadline}, or when memory runs low. Owned by the link's event loop, except for
 * {@link #hasSpace} and {@link #outOfMemory}.
 */
final class Backlog {
    /** A peer with more pending bytes than this stalls its publishers briefly, so that queues stay in the CPU cache. */
    static final long SOFT_PENDING = 4L << 20;

    private static final long AMPLE_MAX_PENDING = 32L * ReadSize.BYTES_MAX;
    private static final long SOFT_STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final OutboundLink link;
    private final LinkOwner owner;
    private final OutboundQueue queue;
    private final OutboundMemory memory;
    private boolean isDeadlineArmed;
    private long sentBytesWhenArmed;

    Backlog(OutboundLink link, LinkOwner owner, OutboundQueue queue) {
        this.link = link;
        this.owner = owner;
        this.queue = queue;
        this.memory = link.loop().outboundMemory();
    }

    /**
     * Whether a publisher may add more to {@code stagedBytes}; on the publisher's thread. Bytes that wait for a busy loop slow the publisher down too,
     * but do not make the peer a slow consumer.
     */
    boolean hasSpace(long stagedBytes, DeliveryBatch batch) {
        long pending = queue.pendingBytes() + stagedBytes;
        long expected = pending + queue.inTransitBytes();
        LinkLimits limits = link.limits();
        if (expected < SOFT_PENDING && expected <= limits.maxPending()) {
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

    /** Whether the peer is so far from its limits that the largest reads of many publishers cannot reach them. */
    boolean isShort(long stagedBytes) {
        return queue.pendingBytes() + queue.inTransitBytes() + stagedBytes < SOFT_PENDING / 2
                && link.limits().maxPending() >= AMPLE_MAX_PENDING;
    }

    /** Checks the backlog after a flush. */
    void flushed() {
        long pending = queue.pendingBytes();
        if (pending > link.limits().maxPending()) {
            cutOff(); // responses count too: a client may send PINGs without reading
        } else if (pending > 0) {
            armDeadline();
            if (memory.isScarce()) {
                memory.relieve();
            }
        }
    }

    /** Schedules a check at the deadline; called when bytes are pending. */
    private void armDeadline() {
        if (!isDeadlineArmed) {
            isDeadlineArmed = true;
            sentBytesWhenArmed = link.sentBytes();
            link.loop().timers().after(link.limits().writeDeadlineNanos(), this::checkDeadline);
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
            armDeadline();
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
                queue.pendingBytes() + " bytes are pending, and the outbound memory for all clients is exhausted");
    }
}
