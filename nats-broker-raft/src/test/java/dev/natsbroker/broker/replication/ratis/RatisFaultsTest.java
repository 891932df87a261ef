package dev.natsbroker.broker.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.replication.LogPosition;
import dev.natsbroker.broker.replication.log.Entry;
import dev.natsbroker.broker.runtime.Await;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Shows the faults that {@link RatisFaults} gets round, on a Ratis with its own log and nothing of ours but a transport that carries nothing.
 * When one of these tests fails with a later Ratis, delete it and the workaround.
 */
@Tag("full")
class RatisFaultsTest implements PeerRpc.Sender {

    private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(1, 1));
    private static final RaftPeerId VOTER = RaftPeerId.valueOf("voter");
    private static final RaftPeerId LEADER = RaftPeerId.valueOf("leader");
    private static final RaftPeerId WORSE = RaftPeerId.valueOf("worse");
    private static final RaftPeerId BETTER = RaftPeerId.valueOf("better");
    private static final Duration LOYALTY = Duration.ofMillis(200);

    @TempDir
    Path directory;

    private RaftServer server;

    @AfterEach
    void close() throws IOException {
        if (server != null) {
            server.close();
        }
    }

    private void start(RaftPeerId... members) throws IOException {
        RatisLogging.quieten();
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, new PeerRpcType());
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        RaftServerConfigKeys.Rpc.setTimeoutMin(
                properties, TimeDuration.valueOf(LOYALTY.toMillis(), TimeUnit.MILLISECONDS));
        RaftServerConfigKeys.Rpc.setTimeoutMax(
                properties, TimeDuration.valueOf(20, TimeUnit.DAYS)); // it stays a follower
        server = RaftServer.newBuilder()
                .setServerId(VOTER)
                .setGroup(RaftGroup.valueOf(
                        GROUP, Stream.of(members).map(Peers::peerOf).toList()))
                .setStateMachine(new BaseStateMachine())
                .setProperties(properties)
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setParameters(PeerRpcType.parametersOf(new PeerRpc(this)))
                .build();
        server.start();
    }

    private static RaftRpcRequestProto from(RaftPeerId sender) {
        return RaftRpcRequestProto.newBuilder()
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(GROUP))
                .setRequestorId(sender.toByteString())
                .setReplyId(VOTER.toByteString())
                .build();
    }

    private boolean grantsPreVote(RaftPeerId candidate, long lastIndex) throws IOException {
        return server.requestVote(RequestVoteRequestProto.newBuilder()
                        .setServerRequest(from(candidate))
                        .setPreVote(true)
                        .setCandidateTerm(1)
                        .setCandidateLastEntry(Protos.of(new LogPosition(1, lastIndex)))
                        .build())
                .getServerReply()
                .getSuccess();
    }

    @Test
    void shouldUseNoOtherPrivateMembers() {
        assertThat(PrivateMember.values())
                .extracting(PrivateMember::describe)
                .containsExactly(
                        "RaftServerImpl.state",
                        "ServerState.log",
                        "ServerState.raftStorage",
                        "MemoizedBase.value",
                        "ServerState.setRaftConf",
                        "ServerState.truncate",
                        "RaftServerImpl.submitUpdateCommitEvent",
                        "RoleInfo.leaderState",
                        "LeaderStateImpl.checkReady",
                        "RaftServerImpl.startAsPeer",
                        "RaftServerImpl.role",
                        "RoleInfo.followerState",
                        "FollowerState.lastRpcTime");
    }

    @Test
    void shouldNotVoteWhileItIsBeingAdmitted() throws IOException {
        start();
        Entry joint = new Entry(
                1,
                0,
                Entry.MEMBERS,
                ByteBuffer.wrap(RaftConfigurationProto.newBuilder()
                        .addAllOldPeers(ProtoUtils.toRaftPeerProtos(
                                Stream.of(LEADER, BETTER).map(Peers::peerOf).toList()))
                        .addAllPeers(ProtoUtils.toRaftPeerProtos(Stream.of(LEADER, BETTER, VOTER)
                                .map(Peers::peerOf)
                                .toList()))
                        .build()
                        .toByteArray()));
        server.appendEntries(AppendEntriesRequestProto.newBuilder()
                .setServerRequest(from(LEADER))
                .setLeaderTerm(1)
                .setLeaderCommit(-1)
                .addEntries(Protos.of(joint))
                .build());
        server.close();

        start();

        assertThat(Peers.idsOf(server.getDivision(GROUP).getRaftConf().getCurrentPeers()))
                .contains(VOTER);
        assertThatThrownBy(() -> grantsPreVote(BETTER, 0)).isInstanceOf(ServerNotReadyException.class);
    }

    @Test
    void shouldTakeAPreVoteThatItGrantsForASignOfItsLeadersLife() throws IOException {
        start(VOTER, LEADER, WORSE, BETTER);
        server.appendEntries(AppendEntriesRequestProto.newBuilder()
                .setServerRequest(from(LEADER))
                .setLeaderTerm(1)
                .setLeaderCommit(-1)
                .build());

        // The first is granted only when the leader is missed. Without the fault the second one would be, too.
        Await.success(() -> "a better candidate that is rejected", () -> {
            if (!grantsPreVote(WORSE, 5) || grantsPreVote(BETTER, 9)) {
                throw new IOException("not yet");
            }
            return this;
        });
    }

    @Test
    void shouldRejectACandidateWhoseAdmissionItHasMissed() throws IOException {
        start(VOTER, LEADER, WORSE);

        assertThat(grantsPreVote(BETTER, 9)).isFalse();
        assertThat(grantsPreVote(WORSE, 5)).isTrue();
    }

    @Override
    public LogAppender newAppender(LeaderState leader, FollowerInfo follower) {
        throw new AssertionError("The voter leads");
    }

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        throw new IOException("Nobody answers");
    }

    @Override
    public void requestTakeOver(StartLeaderElectionRequestProto request) {
        throw new AssertionError("The voter leads");
    }
}
