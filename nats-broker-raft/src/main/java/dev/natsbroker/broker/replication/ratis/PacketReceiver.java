package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.PeerNetwork;
import dev.natsbroker.broker.replication.log.DamagedLogException;
import dev.natsbroker.broker.replication.log.LogBase;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;

/** Parses the packets of other members on the network's thread, and dispatches them to the worker. */
record PacketReceiver(
        GroupContext group,
        NodeTasks tasks,
        RatisServer ratis,
        RollbackDetector oldCopies,
        ElectionGate gate,
        AppendHandler appends,
        Followers followers,
        Voter voter,
        VoteRequests voteRequests,
        Candidacy candidacy,
        MembershipChanges changes)
        implements PeerNetwork.Receiver {

    @Override
    public void receive(String server, byte[] message) {
        try {
            Packet packet = Packet.read(message);
            if (!Peers.serverOf(packet.from()).equals(server)) {
                throw new IllegalArgumentException("it names another sender");
            }
            if (packet.kind() == Packet.Kind.JOIN || accept(packet)) {
                dispatch(packet.kind(), packet.from(), packet.body());
            }
        } catch (DamagedLogException e) {
            tasks.fail(e);
        } catch (IOException | RuntimeException e) {
            dropped(server, e);
        }
    }

    /** A vote request that arrives too early is dropped: the candidate retries. */
    private boolean accept(Packet packet) throws DamagedLogException {
        if (!packet.to().equals(ratis.self())) {
            return false;
        }
        oldCopies.received(packet.from(), packet.stamp());
        return !packet.kind().isBallot() || gate.mayVote();
    }

    private void dispatch(Packet.Kind kind, RaftPeerId from, ByteBuffer body) throws IOException {
        switch (kind) {
            case APPEND -> {
                AppendEntries request = AppendEntries.read(body);
                tasks.execute(() -> appends.isQuick(request), () -> append(from, request));
            }
            case APPENDED -> {
                AppendReply answer = AppendReply.read(body);
                tasks.execute(() -> answer.term() <= answer.leaderTerm(), () -> followers.answered(from, answer));
            }
            case VOTE -> {
                var request = RequestVoteRequestProto.parseFrom(body);
                passToRatis(from, () -> vote(from, request));
            }
            // Bypasses the worker, which may be waiting for the end of the election.
            case VOTED -> voteRequests.replied(RequestVoteReplyProto.parseFrom(body));
            case TAKE_OVER -> {
                var request = StartLeaderElectionRequestProto.parseFrom(body);
                passToRatis(from, () -> voter.takeOver(from, request));
            }
            case BASE -> {
                LogBase base = LogBase.read(body);
                tasks.execute(() -> appends.continueAfter(from, base));
            }
            case JOIN -> {
                oldCopies.tell(from); // a member that has just started waits for this stamp
                tasks.execute(() -> changes.asked(from));
            }
            case GENERATION -> {}
        }
    }

    private void vote(RaftPeerId candidate, RequestVoteRequestProto request) throws IOException {
        if (!request.getPreVote() || !candidacy.awaitsOutcome()) {
            voter.vote(candidate, request);
        }
    }

    private void append(RaftPeerId leader, AppendEntries request) throws IOException {
        appends.append(leader, request).exceptionally(failure -> {
            if (failure.getCause() instanceof IOException rejection) { // not if a later leader has dropped the entries
                dropped(Peers.serverOf(leader), rejection);
            }
            return null;
        });
    }

    /** A request that Ratis rejects must not stop the node. A disk failure has already done so. */
    private void passToRatis(RaftPeerId from, NodeTasks.Task request) {
        tasks.execute(() -> {
            try {
                request.run();
            } catch (IOException | RuntimeException e) {
                dropped(Peers.serverOf(from), e);
            }
        });
    }

    private void dropped(String server, Throwable e) {
        if (tasks.isRunning() && ratis.info().isAlive()) {
            group.warnRarely("dropped a message of server '" + server + "' (" + e
                    + "). Check that all servers run the same version");
        }
    }
}
