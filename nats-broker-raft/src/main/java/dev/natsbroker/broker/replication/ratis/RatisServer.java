package dev.natsbroker.broker.replication.ratis;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.LeaderElectionManagementRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.StateMachine;
import org.jspecify.annotations.Nullable;

/** Wraps a Ratis server with one group, and all calls to its public API. Thread-safe. */
final class RatisServer {

    /** The members of an immutable configuration, for which each commit and each tick asks. */
    private record Members(RaftConfiguration configuration, List<RaftPeerId> current, List<RaftPeerId> previous) {}

    private final RaftPeerId self;
    private final RaftGroupId groupId;
    private final RaftServer server;
    private final RaftServer.Division division;
    private final RaftClientAsynchronousProtocol writes;
    private final ClientId client = ClientId.randomId();
    private volatile @Nullable Members members;

    /** It knows no members before its log names them. */
    RatisServer(RaftPeerId self, RaftGroupId groupId, RaftProperties properties, StateMachine stateMachine, PeerRpc rpc)
            throws IOException {
        this.self = self;
        this.groupId = groupId;
        this.server = RaftServer.newBuilder()
                .setServerId(self)
                .setGroup(RaftGroup.valueOf(groupId))
                .setStateMachine(stateMachine)
                .setProperties(properties)
                .setParameters(PeerRpcType.parametersOf(rpc))
                .setThreadGroup(Thread.currentThread().getThreadGroup())
                .build();
        this.division = server.getDivision(groupId);
        // The server would hand each write to its only group on another thread, and wait for it.
        this.writes = division instanceof RaftClientAsynchronousProtocol direct ? direct : server;
    }

    void start() throws IOException {
        server.start();
    }

    void close() throws IOException {
        server.close();
    }

    RaftPeerId self() {
        return self;
    }

    RaftServer.Division division() {
        return division;
    }

    DivisionInfo info() {
        return division.getInfo();
    }

    /** The members of the latest configuration; of a joint one, the new ones. */
    List<RaftPeerId> members() {
        return latestMembers().current();
    }

    /** The old members of a joint configuration; otherwise none. */
    List<RaftPeerId> previousMembers() {
        return latestMembers().previous();
    }

    private Members latestMembers() {
        RaftConfiguration latest = division.getRaftConf();
        Members known = members;
        if (known == null || known.configuration() != latest) {
            known = new Members(latest, Peers.idsOf(latest.getCurrentPeers()), Peers.idsOf(latest.getPreviousPeers()));
            members = known;
        }
        return known;
    }

    boolean isMember() {
        return members().contains(self);
    }

    boolean isAlone() {
        return members().equals(List.of(self)) && previousMembers().isEmpty();
    }

    /** Returns when Ratis has appended the message to its log, or has rejected it. */
    CompletableFuture<RaftClientReply> write(long callId, Message message) throws IOException {
        return writes.submitClientRequestAsync(RaftClientRequest.newBuilder()
                .setClientId(client)
                .setServerId(self)
                .setGroupId(groupId)
                .setCallId(callId)
                .setType(RaftClientRequest.writeRequestType())
                .setMessage(message)
                .build());
    }

    CompletableFuture<AppendEntriesReplyProto> appendEntries(AppendEntriesRequestProto request) throws IOException {
        return server.appendEntriesAsync(request);
    }

    RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        return server.requestVote(request);
    }

    /** Starts an election without a pre-vote. */
    void startElection(StartLeaderElectionRequestProto request) throws IOException {
        server.startLeaderElection(request);
    }

    void pauseElections(boolean isPaused) throws IOException {
        long call = CallId.getAndIncrement();
        server.leaderElectionManagement(
                isPaused
                        ? LeaderElectionManagementRequest.newPause(client, self, groupId, call)
                        : LeaderElectionManagementRequest.newResume(client, self, groupId, call));
    }

    /**
     * Fails with the reason unless the leadership is transferred within the timeout.
     *
     * @param successor null to step down without one
     */
    CompletableFuture<Void> transferLeadership(@Nullable RaftPeerId successor, long timeoutNanos) throws IOException {
        long millis = TimeUnit.NANOSECONDS.toMillis(timeoutNanos);
        var request = new TransferLeadershipRequest(client, self, groupId, CallId.getAndIncrement(), successor, millis);
        return server.transferLeadershipAsync(request).thenAccept(RatisServer::requireSuccess);
    }

    /** Completes when the new configuration is committed. */
    CompletableFuture<Void> changeMembers(List<RaftPeerId> wanted) throws IOException {
        List<RaftPeer> peers = wanted.stream().map(Peers::peerOf).toList();
        var request = new SetConfigurationRequest(client, self, groupId, CallId.getAndIncrement(), peers);
        return server.setConfigurationAsync(request).thenAccept(RatisServer::requireSuccess);
    }

    private static void requireSuccess(RaftClientReply reply) {
        if (!reply.isSuccess()) {
            throw new CompletionException(reply.getException());
        }
    }
}
