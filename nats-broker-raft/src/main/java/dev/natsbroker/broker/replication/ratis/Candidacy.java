package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.log.LogStore;
import dev.natsbroker.broker.replication.log.Vote;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Writes votes, and lets an election take as long as the disks need. Thread-safe.
 *
 * <p>Design note: Ratis ends a round after one election timeout, and the next has a higher term, for which all must write again. With slower
 * disks nobody would ever win. But the round begins only when the candidate's own vote is written. So the candidate sends its requests before that
 * write, and waits here until a majority has replied. These replies are not counted: Ratis asks again, and the voters then have nothing to write.
 */
final class Candidacy {
    /** Without a majority's replies no round can be won, so this only limits how long the candidate answers no pre-votes. */
    private static final int WAIT_TENTHS_MAX = 600;

    private final GroupContext group;
    private final RatisServer ratis;
    private final LogStore store;
    private final PacketSender wire;
    private final VoteRequests requests;
    private volatile boolean isWriting;
    private volatile long outcomeDueNanos = System.nanoTime();

    Candidacy(GroupContext group, RatisServer ratis, LogStore store, PacketSender wire, VoteRequests requests) {
        this.group = group;
        this.ratis = ratis;
        this.store = store;
        this.wire = wire;
        this.requests = requests;
    }

    /**
     * Whether this replica gives an election the time to end, and so answers no pre-vote. A quick voter has timed out long before the slow ones have
     * written, and would otherwise depose each winner. A majority that is quicker than the candidate can still begin another election.
     */
    boolean awaitsOutcome() {
        return isWriting || System.nanoTime() - outcomeDueNanos < 0;
    }

    void write(Vote vote) throws IOException {
        if (vote.candidate().equals(ratis.self().toString()) && ratis.info().isCandidate()) {
            stand(vote);
            return;
        }
        boolean isNewVote = !vote.candidate().isEmpty() && !vote.equals(store.vote());
        store.vote(vote);
        if (isNewVote) {
            awaitOutcome();
        }
    }

    private void awaitOutcome() {
        outcomeDueNanos = System.nanoTime() + group.timeoutNanos(VoteRequests.VOTE_TENTHS);
    }

    private void stand(Vote vote) throws IOException {
        isWriting = true;
        try (VoteRequests.Round round = requests.begin(requestsFor(vote.term()))) {
            long start = System.nanoTime();
            store.vote(vote);
            // In a leadership transfer Ratis holds its lock, so that nothing could end the candidacy.
            long patience = Thread.holdsLock(ratis.division())
                    ? System.nanoTime() - start
                    : group.timeoutNanos(WAIT_TENTHS_MAX);
            round.await(this::areMajority, patience);
            awaitOutcome();
        } finally {
            isWriting = false;
        }
    }

    private List<RequestVoteRequestProto> requestsFor(long term) {
        return Stream.concat(ratis.members().stream(), ratis.previousMembers().stream())
                .distinct()
                .filter(member -> !member.equals(ratis.self()))
                .map(voter -> RequestVoteRequestProto.newBuilder()
                        .setServerRequest(wire.address(ratis.self(), voter))
                        .setCandidateTerm(term)
                        .setCandidateLastEntry(Protos.of(store.logIndex().last()))
                        .build())
                .toList();
    }

    private boolean areMajority(Set<RaftPeerId> replied) {
        return areMajority(replied, ratis.members()) && areMajority(replied, ratis.previousMembers());
    }

    private boolean areMajority(Set<RaftPeerId> replied, List<RaftPeerId> members) {
        long count = members.stream()
                .filter(member -> replied.contains(member) || member.equals(ratis.self()))
                .count();
        return members.isEmpty() || 2 * count > members.size();
    }
}
