package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.log.LeaseFile;
import dev.natsbroker.broker.replication.log.LogStore;
import java.io.IOException;

/**
 * The leases that a replica may have granted just before it started, of which Ratis knows nothing.
 *
 * @param endNanos when they have ended
 * @param areLonger whether they stem from a longer election timeout than the present one
 */
record EarlierLeases(long endNanos, boolean areLonger) {

    /** Blocks on disk I/O: a lease that is longer than the default is recorded before the replica grants one. */
    static EarlierLeases open(GroupContext group, NodeTasks tasks, LogStore store) throws IOException {
        LeaseFile file = new LeaseFile(group.host.disk(), group.membership.directory());
        long recorded = file.read();
        long present = group.leaseNanos();
        long waitNanos = BootstrapEntry.isUntouched(store) ? 0 : withDrift(Math.max(recorded, present));
        if (recorded > present) {
            tasks.schedule(() -> file.write(present), waitNanos);
        } else if (present > Math.max(recorded, Tuning.DEFAULT.leaseNanos())) {
            file.write(present);
        }
        return new EarlierLeases(System.nanoTime() + waitNanos, recorded > present);
    }

    /** The leader measures the lease with its own clock. */
    private static long withDrift(long leaseNanos) {
        return leaseNanos + leaseNanos / RatisSettings.LEASE_TENTHS;
    }

    /** Whether a vote breaks none of them. Once it has heard from a leader, Ratis waits for the present election timeout by itself. */
    boolean allowVote(boolean hasHeardLeader) {
        return (hasHeardLeader && !areLonger) || System.nanoTime() - endNanos >= 0;
    }
}
