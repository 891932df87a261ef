package dev.natsbroker.broker.link;

import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.runtime.Durations;

/** Closes a connection whose pending bytes have made no progress for {@code write_deadline}. Owned by the link's event loop. */
final class WriteDeadline {
    private final OutboundLink link;
    private final LinkOwner owner;
    private boolean armed;
    private long sentBytesWhenArmed;

    WriteDeadline(OutboundLink link, LinkOwner owner) {
        this.link = link;
        this.owner = owner;
    }

    /** Schedules a check at the deadline; called when bytes are pending. */
    void arm() {
        if (!armed) {
            armed = true;
            sentBytesWhenArmed = link.sentBytes();
            link.loop().timers().after(link.limits().writeDeadlineNanos(), this::check);
        }
    }

    private void check() {
        armed = false;
        LinkLimits limits = link.limits();
        long pending = link.flushAndCountPending();
        if (pending == 0) {
            return;
        }
        if (link.sentBytes() != sentBytesWhenArmed || !limits.closeAtWriteDeadline()) {
            arm();
            return;
        }
        owner.slowConsumer(
                CloseReason.SLOW_CONSUMER_WRITE_DEADLINE,
                "WriteDeadline of " + Durations.text(limits.writeDeadlineNanos()) + " exceeded with 1 chunks of "
                        + pending + " total bytes.");
    }
}
