package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.LogMark;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.LifeCycle;

/**
 * Gets round three faults with which Ratis 3.3.0 elects no leader although a majority runs. Each only lets Ratis consider a request for a vote;
 * it still compares terms and logs, and gives one vote a term. {@code RatisFaultsTest} shows them, and fails once Ratis has mended one.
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

    /** A follower takes a pre-vote that it grants for a sign of its leader's life, and rejects a better candidate while a worse one tries. */
    void forgetLeaderAfterPreVote() {
        if (ratis.info().isFollower()) {
            PrivateMember.SET_LEADER.call(PrivateMember.STATE.get(ratis.division()), null, "pre-vote");
        }
    }

    /**
     * A voter rejects a candidate whose admission it has missed, which Raft says it must not. This adds the candidate to its members, in memory.
     * The voter must not ask for votes before {@link #forgetCandidate}: it would count them by these members.
     */
    void acceptCandidate(RaftPeerId candidate) {
        List<RaftPeerId> members = new ArrayList<>(ratis.members());
        members.add(candidate);
        plug.addConfiguration(Protos.membersEntry(new LogMark(0, PROVISIONAL_INDEX), members));
    }

    void forgetCandidate() {
        plug.dropConfigurations(PROVISIONAL_INDEX);
    }
}
