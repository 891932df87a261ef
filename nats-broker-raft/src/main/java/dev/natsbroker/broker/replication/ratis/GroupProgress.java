package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.LogPosition;

/** A replica's view of the progress of its group. Written by the worker; any thread reads. */
final class GroupProgress {

    /** Counted in ticks, not time, so that a process that was paused reads its messages before it considers its leader lost. */
    private static final int LEADER_SILENT_TICKS = RatisSettings.ELECTION_TICKS_MAX + 1;

    private volatile long committedAtLeader = LogPosition.START.index();
    private volatile long oldestCheckpoint = -1;
    private volatile boolean hasHeardLeader;
    private volatile int silentTicks;

    void heard(AppendEntries fromLeader) {
        committedAtLeader = fromLeader.committed();
        oldestCheckpoint = fromLeader.oldestCheckpoint();
        silentTicks = 0;
        hasHeardLeader = true;
    }

    void tick() {
        int ticks = silentTicks;
        silentTicks = Math.min(ticks + 1, LEADER_SILENT_TICKS);
    }

    /** Whether any leader has made contact since the start. */
    boolean hasHeardLeader() {
        return hasHeardLeader;
    }

    boolean hearsLeader() {
        return hasHeardLeader && silentTicks < LEADER_SILENT_TICKS;
    }

    /** The latest commit index reported by a leader; that of a lagging follower is much lower. */
    long committedAtLeader() {
        return committedAtLeader;
    }

    /** The index of the oldest checkpoint among the members. */
    long oldestCheckpoint() {
        return oldestCheckpoint;
    }

    void oldestCheckpoint(long index) {
        oldestCheckpoint = index;
    }
}
