package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.LogPosition;
import dev.natsbroker.broker.replication.log.LogStore;
import java.io.IOException;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeerId;

/** Passes other members' election requests to Ratis. Owned by the worker. */
final class Voter {

    private final RatisServer ratis;
    private final RatisFaults faults;
    private final LogStore store;
    private final PacketSender wire;
    private final ElectionGate gate;
    private final GroupProgress progress;
    private final LeaderChanges changes;

    Voter(
            RatisServer ratis,
            RatisFaults faults,
            LogStore store,
            PacketSender wire,
            ElectionGate gate,
            GroupProgress progress,
            LeaderChanges changes) {
        this.ratis = ratis;
        this.faults = faults;
        this.store = store;
        this.wire = wire;
        this.gate = gate;
        this.progress = progress;
        this.changes = changes;
    }

    void vote(RaftPeerId candidate, RequestVoteRequestProto request) throws IOException {
        if (!hasMissedAdmission(candidate, request)) {
            reply(candidate, request);
            return;
        }
        gate.suspend(true);
        if (cannotWin()) { // otherwise this is checked again on the candidate's next request
            faults.acceptCandidate(candidate);
            try {
                reply(candidate, request);
            } finally {
                faults.forgetCandidate();
            }
        }
    }

    private void reply(RaftPeerId candidate, RequestVoteRequestProto request) throws IOException {
        RequestVoteReplyProto reply =
                request.getPreVote() ? faults.requestPreVote(request) : ratis.requestVote(request);
        wire.send(Packet.Kind.VOTED, candidate, reply.toByteArray());
    }

    /** A replica that needs no vote but its own has missed nothing. */
    private boolean hasMissedAdmission(RaftPeerId candidate, RequestVoteRequestProto request) {
        LogPosition own = store.logIndex().last();
        TermIndexProto other = request.getCandidateLastEntry();
        boolean isBehind =
                other.getTerm() == own.term() ? other.getIndex() > own.index() : other.getTerm() > own.term();
        List<RaftPeerId> alone = List.of(ratis.self());
        return isBehind
                && !ratis.members().contains(candidate)
                && !ratis.members().equals(alone)
                && !ratis.previousMembers().equals(alone)
                && !ratis.info().isLeader()
                && !progress.hearsLeader();
    }

    /** While the gate is suspended: whether this replica has no election in progress that has votes or may still get some. */
    private boolean cannotWin() {
        return ratis.info().isFollower() || !ratis.isMember();
    }

    /** An election that may have begun with a provisional member has to be over before this replica requests votes again. */
    void tick() {
        if (gate.isSuspended() && !(ratis.info().isCandidate() && ratis.isMember())) {
            gate.suspend(false);
        }
    }

    /** Handles a leadership transfer to this replica. */
    void takeOver(RaftPeerId leader, StartLeaderElectionRequestProto request) throws IOException {
        if (gate.mayAskForVotes()
                && ratis.isMember()
                && leader.equals(ratis.info().getLeaderId())) {
            changes.handedOver(leader, ratis.info().getCurrentTerm());
            ratis.startElection(request);
        }
    }
}
