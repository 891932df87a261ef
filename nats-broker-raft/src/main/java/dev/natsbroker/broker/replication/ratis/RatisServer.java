package dev.natsbroker.broker.replication.ratis;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import javax.management.ObjectName;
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
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.StateMachine;
import org.jspecify.annotations.Nullable;

/** Wraps a Ratis server with one group, and all calls to its public API. Thread-safe. */
final class RatisServer {

    private final RaftPeerId self;
    private final RaftGroupId groupId;
    private final RaftServer server;
    private final RaftServer.Division division;
    private final RaftClientAsynchronousProtocol writes;
    private final ClientId client = ClientId.randomId();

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

    /** Without Ratis's MBean: starting the JVM's MBean server for it would delay the first election. */
    void start() throws IOException {
        nameMBean(ObjectName.WILDCARD);
        server.start();
    }

    void close() throws IOException {
        nameMBean(null);
        server.close();
    }

    private void nameMBean(@Nullable ObjectName name) {
        PrivateMember.MBEAN_NAME.set(PrivateMember.MBEAN.get(division), name);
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
        return Peers.idsOf(division.getRaftConf().getCurrentPeers());
    }

    /** The old members of a joint configuration; otherwise none. */
    List<RaftPeerId> previousMembers() {
        return Peers.idsOf(division.getRaftConf().getPreviousPeers());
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
    CompletableFuture<Void> changeMembers(List<RaftPeerId> members) throws IOException {
        List<RaftPeer> peers = members.stream().map(Peers::peerOf).toList();
        var request = new SetConfigurationRequest(client, self, groupId, CallId.getAndIncrement(), peers);
        return server.setConfigurationAsync(request).thenAccept(RatisServer::requireSuccess);
    }

    private static void requireSuccess(RaftClientReply reply) {
        if (!reply.isSuccess()) {
            throw new CompletionException(reply.getException());
        }
    }
}
