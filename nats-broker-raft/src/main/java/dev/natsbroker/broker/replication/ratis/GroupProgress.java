package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.LogPosition;

/** A replica's view of the progress of its group. Written by the worker; any thread reads. */
final class GroupProgress {

    /** Counted in ticks, not time, so that a process that was paused reads its messages before it considers its leader lost. */
    private static final int LEADER_SILENT_TENTHS = RatisSettings.ELECTION_TENTHS_MAX + 1;

    private final long silentTicksMax;
    private volatile long committedAtLeader = LogPosition.START.index();
    private volatile long oldestCheckpoint = -1;
    private volatile boolean hasHeardLeader;
    private volatile long silentTicks;

    GroupProgress(Tuning tuning) {
        this.silentTicksMax = tuning.timeoutTicks(LEADER_SILENT_TENTHS);
    }

    void heard(AppendEntries fromLeader) {
        committedAtLeader = fromLeader.committed();
        oldestCheckpoint = fromLeader.oldestCheckpoint();
        silentTicks = 0;
        hasHeardLeader = true;
    }

    void tick() {
        long ticks = silentTicks;
        silentTicks = ticks + 1;
    }

    /** Whether any leader has made contact since the start. */
    boolean hasHeardLeader() {
        return hasHeardLeader;
    }

    /** The number of ticks since a leader has made contact. */
    long silentTicks() {
        return silentTicks;
    }

    boolean hearsLeader() {
        return hasHeardLeader && silentTicks < silentTicksMax;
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
