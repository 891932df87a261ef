package dev.natsbroker.broker.replication.ratis;

import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.AwaitForSignal;

/** What Ratis holds for each follower of a leader. It has no thread: its {@link Feed} runs on the worker. Thread-safe. */
final class Appender implements LogAppender {
    private final Engine engine;
    private final LeaderState leader;
    private final FollowerInfo follower;
    private final Feed feed;
    private volatile boolean isRunning = true;

    Appender(Engine engine, LeaderState leader, FollowerInfo follower) {
        this.engine = engine;
        this.leader = leader;
        this.follower = follower;
        this.feed = new Feed(engine, this);
    }

    @Override
    public void start() {
        engine.leadership.add(feed);
        engine.execute(feed::start);
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    @Override
    public CompletableFuture<?> stopAsync() {
        isRunning = false;
        engine.leadership.remove(feed);
        return CompletableFuture.completedFuture(this);
    }

    @Override
    public void notifyLogAppender() {
        engine.leadership.tellSoon();
    }

    @Override
    public void triggerHeartbeat() {
        notifyLogAppender();
    }

    @Override
    public RaftServer.Division getServer() {
        return engine.division;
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
