package dev.natsbroker.broker.replication;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One use of memory or disk by all groups of a server. Each group has its full allowance, but together they get only that of a few groups; once
 * that is used up, a group is sure only of an equal part. A group that holds nothing does not count. Thread-safe.
 */
public final class ServerBudget {

    /** The groups of a cluster of three servers, and the meta group. */
    public static final int USUAL_GROUPS = 4;

    private final int fullGroups;
    private final AtomicLong total = new AtomicLong();
    private final AtomicInteger holders = new AtomicInteger();

    /** Creates a budget of {@code fullGroups} allowances. */
    public ServerBudget(int fullGroups) {
        this.fullGroups = fullGroups;
    }

    /** Creates the part of one group, which has to hold 0 when the group ends. */
    public Part newPart() {
        return new Part();
    }

    /** What one group holds. The group enforces its limit itself. Thread-safe. */
    public final class Part {

        private final AtomicLong held = new AtomicLong();

        private Part() {}

        /** Sets how much the group holds now. A change writes to what all groups share, so this is not for each message. */
        public void hold(long bytes) {
            if (held.get() != bytes) {
                long before = held.getAndSet(bytes);
                total.addAndGet(bytes - before);
                if ((before == 0) != (bytes == 0)) {
                    holders.addAndGet(before == 0 ? 1 : -1);
                }
            }
        }

        /** Whether more groups use the budget than it has allowances, this one included. */
        public boolean isShared() {
            return users() > fullGroups;
        }

        /** How much of its {@code allowance} the group may hold now. */
        public long limit(long allowance) {
            return Math.min(allowance, room(allowance));
        }

        /** What the other groups leave to this one, which may be more than its {@code allowance}; unlimited unless the budget is shared. */
        public long room(long allowance) {
            int users = users();
            if (users <= fullGroups) {
                return Long.MAX_VALUE;
            }
            long budget = allowance * fullGroups;
            return Math.max(budget / users, budget - (total.get() - held.get()));
        }

        private int users() {
            return holders.get() + (held.get() == 0 ? 1 : 0);
        }
    }
}
