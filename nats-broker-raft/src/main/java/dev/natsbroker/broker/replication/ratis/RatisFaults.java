package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.LogPosition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.LifeCycle;

/**
 * Works around three bugs that keep Ratis 3.3.1 from electing a leader although a majority is running. No workaround decides a vote: Ratis
 * still compares terms and logs, and grants one vote per term. {@code RatisFaultsTest} reproduces the bugs, and fails once Ratis has fixed
 * one.
 */
final class RatisFaults {

    /** After all real entries, so that this configuration is the latest, and the next entry of a leader replaces it. */
    private static final long PROVISIONAL_INDEX = Long.MAX_VALUE;

    private final RatisServer ratis;
    private final LogPlug plug;

    RatisFaults(RatisServer ratis, LogPlug plug) {
        this.ratis = ratis;
        this.plug = plug;
    }

    /** A server that starts before its admission is complete waits for a leader, whose election may need its vote. */
    void voteWhileBeingAdmitted() {
        if (ratis.info().getLifeCycleState() == LifeCycle.State.STARTING) {
            PrivateMember.START_AS_PEER.call(ratis.division(), RaftPeerRole.FOLLOWER);
        }
    }

    /**
     * A follower treats a pre-vote that it grants as a sign that its leader is alive. While a candidate that cannot win keeps trying, the
     * follower then rejects a better one and does not stand itself. This restores its election timer.
     */
    RequestVoteReplyProto requestPreVote(RequestVoteRequestProto request) throws IOException {
        Object role = PrivateMember.ROLE.get(ratis.division());
        Object follower = ((AtomicReference<?>) PrivateMember.FOLLOWER_STATE.get(role)).get();
        if (follower == null) {
            return ratis.requestVote(request);
        }
        Object lastHeard = PrivateMember.LAST_HEARD.get(follower);
        RequestVoteReplyProto reply = ratis.requestVote(request);
        if (reply.getServerReply().getSuccess()) {
            PrivateMember.LAST_HEARD.set(follower, lastHeard);
        }
        return reply;
    }

    /**
     * A voter rejects a candidate whose admission it has missed, which Raft says it must not. This adds the candidate to its members, in
     * memory. The voter must not request votes before {@link #forgetCandidate}: it would count them by these members.
     */
    void acceptCandidate(RaftPeerId candidate) {
        List<RaftPeerId> members = new ArrayList<>(ratis.members());
        members.add(candidate);
        plug.addConfiguration(Protos.membersEntry(new LogPosition(0, PROVISIONAL_INDEX), members));
    }

    void forgetCandidate() {
        plug.dropConfigurations(PROVISIONAL_INDEX);
    }
}
