package dev.natsbroker.broker.replication.ratis;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;

/** Sends a candidate's vote requests, each of which blocks a Ratis thread, and returns the replies unchanged. Thread-safe. */
final class VoteRequests {

    /** Ratis waits for the end of an election before it follows a leader, so that end has to be noticed soon. */
    private static final int POLLS_A_TICK = 10;

    /**
     * Shorter than any election round. Ratis repeats a round that has timed out, and for a transfer it does so without a pre-vote: a
     * partitioned candidate would raise its term again and again, and depose the leader on its return. After a failed round, it becomes a
     * follower.
     */
    static final int VOTE_TENTHS = RatisSettings.FIRST_ELECTION_TENTHS - 1;

    /** Each granted request restarts the voter's timer, so a candidate that hears no replies must leave it the time to expire. */
    private static final int LATE_REPEAT_TENTHS = 3 * RatisSettings.ELECTION_TENTHS_MAX;

    private final GroupContext group;
    private final RatisServer ratis;
    private final PacketSender wire;
    private final ElectionGate gate;
    private final Map<Long, BlockingQueue<RequestVoteReplyProto>> open = new ConcurrentHashMap<>();

    /** Ratis counts from 0 in each process, so that a late reply could be mistaken for a new one. */
    private final AtomicLong calls = new AtomicLong(ThreadLocalRandom.current().nextLong());

    private volatile boolean wasToldToShutDown;

    VoteRequests(GroupContext group, RatisServer ratis, PacketSender wire, ElectionGate gate) {
        this.group = group;
        this.ratis = ratis;
        this.wire = wire;
        this.gate = gate;
    }

    /** Waits until the voter replies or the round ends. */
    RequestVoteReplyProto ask(RequestVoteRequestProto request) throws IOException {
        try (Round round = begin(List.of(request))) {
            round.await(
                    replied -> !replied.isEmpty(),
                    request.getPreVote() ? Long.MAX_VALUE : group.timeoutNanos(VOTE_TENTHS));
            RequestVoteReplyProto reply = round.replies.get(voterOf(request));
            if (reply == null) {
                throw new IOException("No vote from " + voterOf(request));
            }
            if (reply.getShouldShutdown()) {
                wasToldToShutDown = true;
                group.isRemoved = true;
            }
            return reply;
        }
    }

    /** Sends the requests without waiting. */
    Round begin(List<RequestVoteRequestProto> requests) {
        Round round = new Round(requests);
        open.put(round.call, round.arrivals);
        round.sendIfDue();
        return round;
    }

    private static RaftPeerId voterOf(RequestVoteRequestProto request) {
        return RaftPeerId.valueOf(request.getServerRequest().getReplyId());
    }

    /** Requests to different voters, and their replies. Owned by the thread that has begun it. */
    final class Round implements AutoCloseable {
        private final long call = calls.incrementAndGet();
        private final List<RequestVoteRequestProto> requests;
        private final boolean isPreVote;
        private final BlockingQueue<RequestVoteReplyProto> arrivals = new LinkedBlockingQueue<>();
        private final Map<RaftPeerId, RequestVoteReplyProto> replies = new HashMap<>();
        private int polls;

        private Round(List<RequestVoteRequestProto> requests) {
            this.requests = requests;
            this.isPreVote = requests.stream().anyMatch(RequestVoteRequestProto::getPreVote);
        }

        /** Returns when enough voters have replied, the time is over, or the election is. */
        void await(Predicate<Set<RaftPeerId>> areEnough, long nanos) {
            long start = System.nanoTime();
            try {
                while (!areEnough.test(replies.keySet()) && isRunning() && System.nanoTime() - start < nanos) {
                    RequestVoteReplyProto reply = arrivals.poll(group.nanos(1) / POLLS_A_TICK, TimeUnit.NANOSECONDS);
                    if (reply == null) {
                        sendIfDue();
                    } else {
                        replies.put(RaftPeerId.valueOf(reply.getServerReply().getReplyId()), reply);
                    }
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        /** A pre-vote waits for the gate to open. */
        private boolean isRunning() {
            return isCandidate() && (isPreVote || gate.mayLead());
        }

        /** Retries with backoff, because a voter may just be starting. */
        private void sendIfDue() {
            boolean mayAsk = isCandidate() && (isPreVote ? gate.mayAskForVotes() : gate.mayLead());
            if (mayAsk && isDue()) {
                requests.stream()
                        .filter(request -> !replies.containsKey(voterOf(request)))
                        .forEach(this::send);
            }
            polls = mayAsk ? polls + 1 : 0;
        }

        private boolean isDue() {
            if (isPreVote || polls <= POLLS_A_TICK * group.timeoutTicks(VOTE_TENTHS)) {
                return polls % POLLS_A_TICK == 0 || Integer.bitCount(polls) == 1;
            }
            return polls % (POLLS_A_TICK * group.timeoutTicks(LATE_REPEAT_TENTHS)) == 0;
        }

        private void send(RequestVoteRequestProto request) {
            var numbered = request.getServerRequest().toBuilder().setCallId(call);
            wire.send(
                    Packet.Kind.VOTE,
                    voterOf(request),
                    request.toBuilder().setServerRequest(numbered).build().toByteArray());
        }

        @Override
        public void close() {
            open.remove(call);
        }
    }

    private boolean isCandidate() {
        return ratis.info().isAlive() && ratis.info().isCandidate() && !gate.isSuspended();
    }

    /** Whether a leader has replied that this replica is not a member, which makes Ratis shut down. */
    boolean wasToldToShutDown() {
        return wasToldToShutDown;
    }

    void replied(RequestVoteReplyProto reply) {
        Queue<RequestVoteReplyProto> waiting = open.get(reply.getServerReply().getCallId());
        if (waiting != null) {
            waiting.add(reply);
        }
    }
}
