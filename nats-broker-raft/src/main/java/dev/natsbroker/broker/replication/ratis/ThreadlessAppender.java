package dev.natsbroker.broker.replication.ratis;

import java.util.Comparator;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.AwaitForSignal;

/** A log appender that needs no thread of its own, and so none of the methods by which Ratis's appenders drive themselves. Thread-safe. */
abstract class ThreadlessAppender implements LogAppender {

    private final RaftServer.Division division;
    private final LeaderState leader;
    private final FollowerInfo follower;

    ThreadlessAppender(RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
        this.division = division;
        this.leader = leader;
        this.follower = follower;
    }

    @Override
    public void triggerHeartbeat() {
        notifyLogAppender();
    }

    @Override
    public RaftServer.Division getServer() {
        return division;
    }

    @Override
    public LeaderState getLeaderState() {
        return leader;
    }

    @Override
    public FollowerInfo getFollower() {
        return follower;
    }

    @Override
    public long getCallId() {
        throw unused();
    }

    @Override
    public Comparator<Long> getCallIdComparator() {
        throw unused();
    }

    @Override
    public AppendEntriesRequestProto newAppendEntriesRequest(long call, boolean isHeartbeat) {
        throw unused();
    }

    @Override
    public InstallSnapshotRequestProto newInstallSnapshotNotificationRequest(TermIndex first) {
        throw unused();
    }

    @Override
    public Iterable<InstallSnapshotRequestProto> newInstallSnapshotRequests(String id, SnapshotInfo snapshot) {
        throw unused();
    }

    @Override
    public AwaitForSignal getEventAwaitForSignal() {
        throw unused();
    }

    @Override
    public void run() {
        throw unused();
    }

    private static UnsupportedOperationException unused() {
        return new UnsupportedOperationException("Only for Ratis's own appenders and its reads");
    }
}
