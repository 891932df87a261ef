package dev.natsbroker.broker.replication.ratis;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/** The transport interfaces that Ratis requires. Entries and checkpoints are handled by each {@link PipelinedAppender}. Thread-safe. */
final class PeerRpc implements ServerFactory, RaftServerRpc {

    /** Sends to the other members. Called by the threads of Ratis, once it is started. */
    interface Sender {

        LogAppender newAppender(LeaderState leader, FollowerInfo follower);

        RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException;

        void requestTakeOver(StartLeaderElectionRequestProto request);
    }

    private final Sender sender;

    PeerRpc(Sender sender) {
        this.sender = sender;
    }

    @Override
    public RpcType getRpcType() {
        return new PeerRpcType();
    }

    @Override
    public RaftServerRpc newRaftServerRpc(RaftServer server) {
        return this;
    }

    @Override
    public LogAppender newLogAppender(RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
        return sender.newAppender(leader, follower);
    }

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        return sender.requestVote(request);
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) {
        throw new UnsupportedOperationException("Appenders send entries without waiting");
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) {
        throw new UnsupportedOperationException("The owners of logs copy checkpoints");
    }

    /** The request has no reply on the wire: Ratis only logs that, and judges the transfer by who leads next. */
    @Override
    public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request) {
        sender.requestTakeOver(request);
        return StartLeaderElectionReplyProto.getDefaultInstance();
    }

    /** Only displayed, never bound or dialed. */
    @Override
    public InetSocketAddress getInetSocketAddress() {
        return new InetSocketAddress(0);
    }

    @Override
    public void addRaftPeers(Collection<RaftPeer> peers) {}

    @Override
    public void handleException(RaftPeerId peer, Exception failure, boolean reconnect) {}

    @Override
    public void start() {}

    @Override
    public void close() {}
}
